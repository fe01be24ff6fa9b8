/** The rows of values: the first word gives the kind. That of a function is its domain's number. */
import type { RowList } from "./rows.ts";

// These kinds, and functions, are followed by the numbers of their parts.
export const SET = -1;
export const DOMAIN = -2;
/** A set that TLC keeps symbolic, with its elements as TLC enumerates them: see ../values.ts. */
export const LAZY_SET = -3;
// These are followed by plain integers.
export const INTERVAL = -4;
export const INTEGER = -5;
export const BOOLEAN = -6;
export const STRING = -7;
export const MODEL_VALUE = -8;
/** A lazy function, or a set that cannot be listed. The row only says which object it is. */
export const OBJECT = -9;

/** Whether the words that follow this first word are numbers of values. */
export function hasParts(kind: number): boolean {
  return kind >= LAZY_SET;
}

/**
 * Calls `finish` for a row, and before that for each of its parts that is not done, at any depth.
 * It does not recurse, because a value may grow deeper with each step of a behavior.
 */
export function partsFirst(
  { words, starts }: RowList,
  root: number,
  isDone: (number: number) => boolean,
  finish: (number: number) => void,
): void {
  const open = [root];
  while (open.length > 0) {
    const waiting = open.length;
    const number = open[waiting - 1] as number;
    const start = starts[number] as number;
    const kind = words[start] as number;
    const end = hasParts(kind) ? (starts[number + 1] as number) : start;
    for (let at = kind > 0 ? start : start + 1; at < end; at++)
      if (!isDone(words[at] as number)) open.push(words[at] as number);
    if (open.length > waiting) continue;
    open.pop();
    if (!isDone(number)) finish(number);
  }
}
