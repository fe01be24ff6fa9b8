/**
 * Counts the entries that a state machine may have skipped, although no line fails. That changes no
 * verdict. If the kernel certifies the trace, the report counts them as assumed.
 */
import type { AppliedValue, LoggedEntry } from "../../read/handlers/call.ts";
import { carries, hasNoContent, maySkip } from "../../read/handlers/entries.ts";
import { type KnownLog, LOOKAHEAD } from "./applied-list.ts";
import type { Committed } from "./committed.ts";

export class UndecidedEntries {
  /** Whether any list has had a command. */
  hasListed = false;
  /** Whether any line has had a lastApplied above 0. */
  hasCounted = false;
  readonly #committed: Committed;
  /** By index, the entries that a state machine did not get, since they seem to have no command. */
  readonly #leftOut = new Map<number, LoggedEntry>();
  /** The indexes that a list passed before any line had logged their commands. */
  readonly #unlogged = new Set<number>();
  readonly #unlisted = new Set<number>();
  readonly #notInSnapshot = new Set<number>();
  /** The highest index behind which a list began after a restart, by a guess. 0 if none did. */
  #resumedAt = 0;

  constructor(committed: Committed) {
    this.#committed = committed;
  }

  /** Whether a list has passed an entry whose command no line logs. */
  get hasUnlogged(): boolean {
    return [...this.#unlogged].some((index) => !this.#committed.isLogged(index));
  }

  /** Whether a list has passed an entry whose command only a later line logs. */
  get hasLoggedLater(): boolean {
    return [...this.#unlogged].some((index) => this.#committed.isLogged(index));
  }

  /** How many entries a state machine may have skipped. */
  get count(): number {
    const indexes = new Set([
      ...this.#doubtful,
      ...this.#loggedLate,
      ...this.#unlistedGaps,
      ...this.#snapshotGaps,
    ]);
    return this.#resumedAt + [...indexes].filter((index) => index > this.#resumedAt).length;
  }

  /**
   * After a restart, a list begins behind this index. No line proves that it had to begin there.
   */
  noteResumed(index: number): void {
    this.#resumedAt = Math.max(this.#resumedAt, index);
  }

  /**
   * lastApplied has passed this command, and no later list can show that it was applied.
   *
   * @param index null if it has passed no command
   */
  noteUnlisted(index: number | null): void {
    if (index !== null) this.#unlisted.add(index);
  }

  /**
   * A server has made a snapshot with this command, before any of its lines had applied it.
   *
   * @param index null if the snapshot has no such command
   */
  noteNotInSnapshot(index: number | null): void {
    if (index !== null) this.#notInSnapshot.add(index);
  }

  noteUnlogged(index: number): void {
    this.#unlogged.add(index);
  }

  /** Notes the entries in (after, last] that these values may leave out. */
  noteLeftOut(log: KnownLog, after: number, last: number, values: readonly AppliedValue[]): void {
    // A lastApplied may be far past every log.
    const end = Math.min(last, Math.max(after, log.lastCommand) + LOOKAHEAD);
    // A value stands for one entry only. A client's null may be missing beside a leader's null.
    let used = 0;
    for (let index = after + 1; index <= end; index++) {
      const entry = log.at(index);
      const value = values[used];
      if (hasNoContent(entry)) this.noteUnlogged(index);
      else if (value !== undefined && carries(entry, value)) used++;
      else if (maySkip(entry)) this.#leftOut.set(index, entry);
    }
  }

  /** A trace without any list claims nothing about the applied commands. */
  get #unlistedGaps(): readonly number[] {
    return this.hasListed ? [...this.#unlisted] : [];
  }

  /** If no line logs applying, each snapshot would seem to be ahead of its state machine. */
  get #snapshotGaps(): readonly number[] {
    return this.hasListed || this.hasCounted ? [...this.#notInSnapshot] : [];
  }

  /** The entries that a list left out, and that may be commands all the same. */
  get #doubtful(): readonly number[] {
    return [...this.#leftOut].flatMap(([index, entry]) =>
      this.#committed.isDoubtful(index, entry) ? index : [],
    );
  }

  /** The entries that a list passed unseen, and that a later line shows to be doubtful. */
  get #loggedLate(): readonly number[] {
    const committed = this.#committed;
    return [...this.#unlogged].filter(
      (index) =>
        committed.isLogged(index) && maySkip(committed.at(index)) && committed.isDoubtful(index),
    );
  }
}
