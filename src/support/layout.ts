/**
 * Lays out all text for people. Code that makes such text writes each paragraph on one line. This
 * module breaks a line that is too wide, and continues it below its last column.
 */
import { withoutMarks } from "./keep-whole.ts";

/** The width of text in a pipe or a file. */
export const PIPE_COLUMNS = 100;
/** Longer lines are hard to read, also in a wide terminal. */
const MAX_COLUMNS = 120;
const MIN_COLUMNS = 40;

/** A further line never begins in the first column, where scripts look for the verdict. */
const MIN_INDENT = 2;
/** Where the text after a label begins. */
const LABEL_COLUMNS = 13;

// biome-ignore lint/suspicious/noControlCharactersInRegex: a color begins with the escape character
const COLOR = /\u001b\[[\d;]*m/g;
/** A tick and a cross are escaped. Otherwise V8 needs two bytes for each letter of the bundle. */
const LIST_MARK = /^(?:[-*\u2713\u2717]|\d+[.:]) /;

/**
 * The width for a stream.
 *
 * @param setting the variable LOCKSTEP_COLUMNS. With 0, no line is broken.
 * @param ofTerminal undefined for a pipe, and 0 for a terminal that does not know its size
 */
export function chooseColumns(setting: string | undefined, ofTerminal: number | undefined): number {
  if (setting === "0") return Number.POSITIVE_INFINITY;
  if (/^\d+$/.test(setting ?? "")) return Math.max(MIN_COLUMNS, Number(setting));
  return Math.max(MIN_COLUMNS, Math.min(MAX_COLUMNS, ofTerminal || PIPE_COLUMNS));
}

/**
 * The text in lines of at most `columns` characters, and without its marks. Only a word or a text of
 * `keepWhole` is wider.
 */
export function layOut(text: string, columns = PIPE_COLUMNS): string {
  if (text.length <= columns) return withoutMarks(text);
  return withoutMarks(mapLines(text, (line) => breakLine(line, columns, MIN_INDENT)));
}

/**
 * A paragraph of a page, or a row of its table. It may be written in lines that fit a pipe. In a
 * narrower terminal, each of these line breaks is a blank.
 */
export type Paragraph = string;

/** The same for a page of help. An empty paragraph is an empty line. */
export function layOutPage(page: readonly Paragraph[], columns: number): string {
  const flow = (paragraph: Paragraph) =>
    columns >= PIPE_COLUMNS && paragraph.includes("\n")
      ? paragraph
      : breakLine(paragraph.replace(/\n */g, " "), Math.min(columns, PIPE_COLUMNS), 0);
  return withoutMarks(page.map((paragraph) => `${flow(paragraph)}\n`).join(""));
}

/** Paragraphs after a label of at most nine letters. Each paragraph is one line. */
export function withLabel(label: string, paragraphs: readonly string[]): readonly string[] {
  return paragraphs.map(
    (text, position) => (position === 0 ? `  ${label} ` : "").padEnd(LABEL_COLUMNS) + text,
  );
}

/** Breaks plain prose at any blank, for a picture. A longer word gets a line of its own. */
export function breakWords(text: string, columns: number): readonly string[] {
  return fillLines(text.split(" "), columns, 0);
}

function mapLines(text: string, change: (line: string) => string): string {
  return text.split("\n").map(change).join("\n");
}

function withoutColors(text: string): string {
  return text.replace(COLOR, "");
}

function breakLine(line: string, columns: number, minIndent: number): string {
  const shown = withoutColors(line);
  if (shown.length <= columns) return line;

  const indent = findIndent(withoutMarks(shown), columns) || minIndent;
  return fillLines(line.split(" "), columns, indent).join("\n");
}

/** Where the last column of the left half begins. Two blanks part columns. */
function findIndent(line: string, columns: number): number {
  const gaps = [...line.slice(0, columns / 2 + 1).matchAll(/ {2,}(?=\S)/g)];
  const gap = gaps.at(-1);
  const column = gap === undefined ? 0 : gap.index + gap[0].length;
  return column + (LIST_MARK.exec(line.slice(column))?.[0].length ?? 0);
}

function fillLines(units: readonly string[], columns: number, indent: number): readonly string[] {
  const lines: string[] = [];
  let [line = ""] = units;
  let length = withoutColors(line).length;
  for (const unit of units.slice(1)) {
    const width = withoutColors(unit).length;
    // A break would not help a unit that already begins at the indent.
    const staysOnLine = unit === "" || length < indent || length + 1 + width <= columns;
    if (!staysOnLine) lines.push(line.trimEnd());
    line = staysOnLine ? `${line} ${unit}` : " ".repeat(indent) + unit;
    length = (staysOnLine ? length + 1 : indent) + width;
  }
  return [...lines, line];
}
