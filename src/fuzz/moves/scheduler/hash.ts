/** Small hashes, by which the search names what it has seen. */

/** One hash of two integers. */
export function combine(hash: number, value: number): number {
  const mixed = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b) + value + 1;
  return Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
}

/** The hash of a name. */
export function hashOf(text: string): number {
  let hash = 0;
  for (let index = 0; index < text.length; index++) hash = combine(hash, text.charCodeAt(index));
  return hash;
}

/** One integer with a bit for each flag. */
export function bits(...flags: readonly boolean[]): number {
  let number = 0;
  for (const flag of flags) number = 2 * number + (flag ? 1 : 0);
  return number;
}
