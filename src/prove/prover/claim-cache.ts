/** Most actions change nothing that a claim reads. Its formula is then the one of the state before. */
import type { State } from "./states.ts";
import type { Term } from "./terms.ts";
import type { Value } from "./values.ts";

/** A state that notes which variables are read. */
class WatchedState extends Map<string, Value> {
  readonly read = new Set<string>();

  override get(name: string): Value | undefined {
    this.read.add(name);
    return super.get(name);
  }
}

type Translate = (claim: string, state: State) => Term;

/**
 * `translate` for the states after a step from `now`. It reports no needs. It is sound, because a
 * formula depends only on the values that its translation has read.
 */
export function reuseUnchanged(now: State, translate: Translate): Translate {
  const before = new Map<string, { formula: Term; read: readonly string[] }>();
  return (claim, next) => {
    const { formula, read } = before.getOrInsertComputed(claim, () => {
      const watched = new WatchedState(now);
      return { formula: translate(claim, watched), read: [...watched.read] };
    });
    const isUnchanged = read.every((name) => next.get(name) === now.get(name));
    return isUnchanged ? formula : translate(claim, next);
  };
}
