/** The items in random order, so that the position of an answer gives no hint. */
export function shuffled<T>(items: readonly T[]): readonly T[] {
  const order = [...items];
  for (const [last] of items.entries()) {
    const other = Math.floor(Math.random() * (last + 1));
    const moved = order[last] as T;
    order[last] = order[other] as T;
    order[other] = moved;
  }
  return order;
}
