/**
 * Removes as many items from a list as possible while `fails` stays true.
 *
 * This is Zeller and Hildebrandt's ddmin ("Simplifying and isolating failure-inducing input",
 * 2002), reduced to complements. It removes large pieces first, then smaller ones, until no single
 * item can be removed. One call of a judge may be expensive, so `batchSize` candidates are judged
 * together. It then tries to combine the successful removals.
 *
 * @param fails says for each candidate whether it still fails; it must be true of `items`
 */
export async function deltaDebug<Item>(
  items: readonly Item[],
  fails: (candidates: readonly (readonly Item[])[]) => Promise<readonly boolean[]>,
  batchSize: number,
): Promise<readonly Item[]> {
  let kept = items;
  let size = Math.max(1, Math.ceil(kept.length / 2));
  for (;;) {
    const before = kept.length;
    kept = await removePieces(kept, size, fails, batchSize);
    if (size > 1) size = Math.min(Math.floor(size / 2), Math.max(1, Math.ceil(kept.length / 2)));
    else if (kept.length === before) return kept;
  }
}

/**
 * Tries to remove each piece of `size` items. It begins at the end, because causes tend to come
 * early.
 */
async function removePieces<Item>(
  items: readonly Item[],
  size: number,
  fails: (candidates: readonly (readonly Item[])[]) => Promise<readonly boolean[]>,
  batchSize: number,
): Promise<readonly Item[]> {
  const pieces: (readonly Item[])[] = [];
  for (let start = 0; start < items.length; start += size) {
    pieces.push(items.slice(start, start + size));
  }
  const isKept = pieces.map(() => true);
  const without = (indexes: readonly number[]): readonly Item[] =>
    pieces.filter((_, index) => isKept[index] === true && !indexes.includes(index)).flat();
  for (let end = pieces.length; end > 0; end -= batchSize) {
    const indexes: number[] = [];
    for (let index = end - 1; index >= Math.max(0, end - batchSize); index--) indexes.push(index);
    const verdicts = await fails(indexes.map((index) => without([index])));
    const removable = indexes.filter((_, position) => verdicts[position] === true);
    const together = await removableTogether(removable, without, fails);
    for (const index of together) isKept[index] = false;
  }
  return without([]);
}

/**
 * Each of these pieces can be removed alone. Returns the longest prefix that can be removed
 * together.
 */
async function removableTogether<Item>(
  removable: readonly number[],
  without: (indexes: readonly number[]) => readonly Item[],
  fails: (candidates: readonly (readonly Item[])[]) => Promise<readonly boolean[]>,
): Promise<readonly number[]> {
  if (removable.length <= 1) return removable;
  const prefixes: (readonly number[])[] = [];
  for (let length = 2; length <= removable.length; length++)
    prefixes.push(removable.slice(0, length));
  const verdicts = await fails(prefixes.map(without));
  const longest = prefixes.findLast((_, position) => verdicts[position] === true);
  return longest ?? removable.slice(0, 1);
}
