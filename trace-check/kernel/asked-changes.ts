/**
 * A leader may lose its term before it has sent a change of the voters, and then campaign with that
 * change. No message carries it. But a candidate asks its voters, so its requests log the new ones.
 */
import { type Context, configurationOf, indexOf, votersOf } from "./entries.ts";
import { isSame } from "./json.ts";
import type { Value } from "./spec.ts";

export class AskedChanges {
  /** By the entry of a change: each candidate whose latest change it was, and all whom they asked. */
  readonly #asked = new Map<Value, Set<number>>();
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
  }

  /** A step sends a RequestVote. */
  ask(candidate: number, to: number): void {
    const { spec } = this.#context;
    const last = spec.lastIndex(candidate);
    const index = last && indexOf(configurationOf(spec.entry(candidate, last)));
    if (index === 0) return;

    const change = spec.entry(candidate, index);
    const asked = this.#asked.get(change) ?? new Set();
    this.#asked.set(change, asked.add(candidate).add(to));
  }

  /** A change counts as logged if exactly its voters were asked. */
  finish(): void {
    for (const [change, asked] of this.#asked) {
      const shown = { voters: [...asked].sort((a, b) => a - b), newVoters: [] };
      if (isSame(shown, votersOf(configurationOf(change))))
        this.#context.entries.contentOf(change).isUnloggedChange = false;
    }
  }
}
