/**
 * An applied value such as `{"index":2,"command":"b"}` stands for a whole entry. A logger may write
 * one for each command of a batch, and the state machine then seems to get too many entries.
 */
import type { Call } from "../read/handlers/call.ts";
import { batchOf } from "../read/handlers/entries.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import { withoutApplied } from "../violations/invariants/known-values.ts";

export class WrappedParts implements Unknown {
  readonly doubts: Doubted = ["appliedOrder", "appliedIndex", "appliedCommand"];
  readonly keepKnown = withoutApplied;
  /** The commands inside batches, and those that are an entry by themselves. */
  readonly #parts = new Set<string>();
  readonly #whole = new Set<string | undefined>();
  #first: Call | undefined;

  get isAny(): boolean {
    return this.#first !== undefined;
  }

  take(call: Call): void {
    const { state, received, sent, applied = [] } = call;
    for (const entry of [state.log, received, ...sent].flatMap((it) => it?.entries ?? [])) {
      this.#whole.add(entry.command);
      for (const json of batchOf(entry)?.keys() ?? []) this.#parts.add(json);
    }

    const isOnlyPart = (json = "") => this.#parts.has(json) && !this.#whole.has(json);
    if (applied.some(({ json, entry }) => !this.#parts.has(json) && isOnlyPart(entry?.command)))
      this.#first ??= call;
  }

  askAbout(): Question | null {
    if (this.#first === undefined) return null;
    return new Question(this.#first, {
      field: "applied",
      problem: "a value has the form of an entry, but only one command of that entry's batch",
      remedy: "List the commands alone, or each batch as one value",
    });
  }
}
