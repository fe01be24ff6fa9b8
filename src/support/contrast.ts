/** Shortens two texts that a report calls different, so that the difference stays visible. */
import { truncate } from "./text.ts";

/** So many characters of one text's beginning are looked for in the other. */
const ANCHOR_LENGTH = 16;

/**
 * Both texts, each of at most `maxLength` characters. If their first difference is far from the
 * start, an ellipsis replaces most of what is before it.
 */
export function contrast(one: string, other: string, maxLength: number): [string, string] {
  if (one === other || Math.max(one.length, other.length) <= maxLength)
    return [truncate(one, maxLength), truncate(other, maxLength)];

  const differences = findDifference(one, other);
  const isFar = Math.max(...differences) > (maxLength * 2) / 3;
  const cut = (text: string, difference: number) => {
    const start = isFar ? difference - Math.floor(maxLength / 2) : 0;
    return truncate(start > 1 ? `…${text.slice(start)}` : text, maxLength);
  };
  return [cut(one, differences[0]), cut(other, differences[1])];
}

/** The position of the difference in each text. One may wrap the other, as an entry does a command. */
function findDifference(one: string, other: string): [number, number] {
  const locate = (part: string, whole: string) =>
    Math.max(0, whole.indexOf(part.slice(0, ANCHOR_LENGTH)));
  const inOne = locate(other, one);
  const inOther = inOne > 0 ? 0 : locate(one, other);

  let common = 0;
  while (inOne + common < one.length && one[inOne + common] === other[inOther + common]) common++;
  return [inOne + common, inOther + common];
}
