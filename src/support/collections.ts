/** Small helpers for maps and sorted lists. */

/** The pairs of a map, by rising key. */
export function byKey<Value>(map: ReadonlyMap<number, Value>): [number, Value][] {
  return [...map].sort(([a], [b]) => a - b);
}

/**
 * The position of the first item that passes a test which all later items pass too; else the
 * length.
 */
export function firstPosition<Item>(items: readonly Item[], passes: (item: Item) => boolean) {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(items[middle] as Item)) high = middle;
    else low = middle + 1;
  }
  return low;
}
