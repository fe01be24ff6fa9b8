/** The tables of the HTML report. */
import { withCommas } from "../../../src/support/counted.ts";
import { escapeXml as text } from "../../../src/support/xml.ts";

/** An entry of a log, as a reader sees it. `logsHtml` also compares entries by these values. */
export type ShownEntry = {
  /** UNKNOWN_TERM if no line shows it. */
  readonly term: number;
  /** Null if the logged command is null. UNKNOWN_COMMAND if no line shows it. */
  readonly command: string | null;
};

/** These two are printed as they are. In a comparison they agree with any term or command. */
export const UNKNOWN_TERM = 0;
export const UNKNOWN_COMMAND = "?";

type Row = readonly (string | number)[];

/**
 * A table that scrolls sideways. Cells are HTML or numbers. In each row, the first cell that is not
 * a number is the row header.
 *
 * @param heads HTML. An empty one leaves its column without a header.
 * @param name what a screen reader calls it, or NO_REGION
 */
export function table(
  caption: string,
  heads: readonly string[],
  rows: readonly Row[],
  name = caption,
): string {
  const head = heads.map((each, position) => {
    const align = typeof rows[0]?.[position] === "number" ? ' class="number"' : "";
    return each === "" ? "<td></td>" : `<th scope="col"${align}>${each}</th>`;
  });
  const cellOf = (cell: Row[number], position: number, row: Row) => {
    if (typeof cell === "number") return `<td class="number">${withCommas(cell)}</td>`;
    const isHead = position === row.findIndex((each) => typeof each === "string");
    return isHead ? `<th scope="row">${cell}</th>` : `<td>${cell}</td>`;
  };
  const body = rows.map((row) => `<tr>${row.map(cellOf).join("")}</tr>`);
  const region = name && ` role="region" aria-label="${text(name)}"`;
  return `<div class="scroll" tabindex="0"${region}><table><caption>${text(caption)}</caption><thead><tr>${head.join("")}</tr></thead><tbody>${body.join("")}</tbody></table></div>`;
}

/** In place of a table's name: it is no region of its own for a screen reader. */
const NO_REGION = "";

/** This many entries are shown before and after the first index at which logs differ. */
const AROUND = 3;

/**
 * A table of logs around their first difference. Null if they agree.
 *
 * @param mayLag whether a log that is a prefix of another counts as agreeing
 */
export function logsHtml(
  logs: readonly (readonly [name: string, log: readonly ShownEntry[]])[],
  { mayLag }: { mayLag: boolean },
): string | null {
  const differ = (position: number) => {
    const entries = logs.flatMap(([, log]) => log[position] ?? []);
    const terms = new Set(entries.map(({ term }) => term).filter((term) => term > UNKNOWN_TERM));
    const commands = new Set(
      entries.map(({ command }) => command).filter((each) => each !== UNKNOWN_COMMAND),
    );
    // With fewer entries than logs, some log has ended before this position.
    return terms.size > 1 || commands.size > 1 || (!mayLag && entries.length < logs.length);
  };
  // A snapshot is a long run of one entry. If no log changes, the last comparison still holds.
  // `entriesOf` in recording.ts uses one object for such a run, so `===` finds it.
  const repeats = (position: number) =>
    logs.every(([, log]) => log[position] === log[position - 1]);
  const length = Math.max(0, ...logs.map(([, log]) => log.length));
  let first = 0;
  while (first < length && (repeats(first) || !differ(first))) first++;
  if (first === length) return null;
  const around = Array.from({ length: 2 * AROUND + 1 }, (_, step) => first - AROUND + step);
  const positions = around.filter((position) => position >= 0 && position < length);
  const cell = (entry: ShownEntry | undefined, position: number) => {
    const words = entry ? `term ${entry.term} <code>${text(String(entry.command))}</code>` : "none";
    return differ(position) ? `<mark>${words}</mark>` : words;
  };
  const heads = positions.map((position) => `${position + 1}${differ(position) ? " ✗" : ""}`);
  const rows = logs.map(([name, log]) => [text(name), ...positions.map((at) => cell(log[at], at))]);
  return table(`The logs first differ at index ${first + 1}`, ["Index", ...heads], rows, NO_REGION);
}
