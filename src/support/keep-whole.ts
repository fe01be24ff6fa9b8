/**
 * A reader copies a path or a command, so it must stay on one line. The code that writes it knows
 * what it is, and marks it. The mark is kept beside the text. So an error, a JSON report or a file
 * has the text as it was written, and only `layOut` asks for the marks.
 */
import { obtain } from "./collections.ts";

/** A long process forgets its marks after so many. */
const MAX_MARKS = 200_000;

const marked = new Set<string>();
/** By the first word of a marked text: its possible lengths. */
const lengths = new Map<string, Set<number>>();

/** Marks a text that no line break may part, and returns it unchanged. */
export function keepWhole<Text extends string>(text: Text): Text {
  const whole = text.trim();
  const blank = whole.indexOf(" ");
  if (blank < 0) return text;

  if (marked.size >= MAX_MARKS) {
    marked.clear();
    lengths.clear();
  }
  marked.add(whole);
  obtain(lengths, whole.slice(0, blank), () => new Set()).add(whole.length);
  return text;
}

/** The pieces between which a line may break. Each further blank gives an empty piece. */
export function splitAtFreeBlanks(line: string): readonly string[] {
  const pieces: string[] = [];
  let [pieceStart, wordStart, markEnd] = [0, 0, 0];
  for (const { index: blank } of line.matchAll(/ /g)) {
    markEnd = Math.max(markEnd, findMarkEnd(line, wordStart, blank));
    wordStart = blank + 1;
    if (blank < markEnd) continue;
    pieces.push(line.slice(pieceStart, blank));
    pieceStart = blank + 1;
  }
  return [...pieces, line.slice(pieceStart)];
}

/** A marked text may begin inside a word, after a bracket or a color. So far back it is sought. */
const MAX_FIRST_WORD = 4096;

/** The end of the longest marked text that begins in this word. 0 if none does. */
function findMarkEnd(line: string, wordStart: number, blank: number): number {
  let end = 0;
  for (let start = Math.max(wordStart, blank - MAX_FIRST_WORD); start < blank; start++)
    for (const length of lengths.get(line.slice(start, blank)) ?? [])
      if (marked.has(line.slice(start, start + length))) end = Math.max(end, start + length);
  return end;
}
