/**
 * Removes as many items from a list as possible while `fails` stays true.
 *
 * This is Zeller and Hildebrandt's ddmin ("Simplifying and isolating failure-inducing input",
 * 2002), reduced to complements. It removes large pieces first, then smaller ones, until no single
 * item can be removed. It begins at the end, because causes tend to come early.
 *
 * @param fails must be true of `items`
 */
export async function deltaDebug<Item>(
  items: readonly Item[],
  fails: (candidate: readonly Item[]) => Promise<boolean>,
): Promise<readonly Item[]> {
  let kept = items;
  let size = Math.max(1, Math.ceil(kept.length / 2));
  for (;;) {
    const before = kept.length;
    for (let piece = Math.ceil(before / size) - 1; piece >= 0; piece--) {
      const fewer = kept.toSpliced(piece * size, size);
      if (await fails(fewer)) kept = fewer;
    }
    if (size > 1) size = Math.min(Math.floor(size / 2), Math.max(1, Math.ceil(kept.length / 2)));
    else if (kept.length === before) return kept;
  }
}
