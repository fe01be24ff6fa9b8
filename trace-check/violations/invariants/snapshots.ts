/** The snapshots that one server's state machine may start from. */
import type { Call } from "../../read/handlers/call.ts";
import { entryJson } from "../../read/handlers/entries.ts";
import { type KnownLog, nextCommand } from "./applied-list.ts";
import { Violation, valueText } from "./violation.ts";

/** A state machine may load any of the last snapshots that its server received, up to this many. */
const MAX_RECEIVED = 8;

/** A snapshot that the server made itself, at an index that its state machine had not reached. */
interface Incomplete {
  readonly index: number;
  readonly applied: number;
  readonly line: number;
}

export class Snapshots {
  /** The last snapshotIndex that a line showed. */
  own = 0;
  /** The indexes of the last whole snapshots that it received, the oldest first. */
  received: readonly number[] = [];
  /** Null unless its own last snapshot covers a command that it had not applied. */
  incomplete: Incomplete | null = null;
  /**
   * The lowest snapshot that it received since a line last showed where its state machine is.
   * Infinity if there is none, and 0 if the index of one is not logged.
   */
  lowestUnseen = Number.POSITIVE_INFINITY;
  /** Whether a line has logged snapshotIndex since the last start. */
  #isLogged = true;
  /** The snapshotIndex at its last start: the first that a line has logged since, if any has. */
  #atStart = 0;
  /** Whether it received a snapshot without a logged index, and no state has had that index yet. */
  #isAwaiting = false;

  /** Where a state machine that is not on disk may begin after a start. */
  startsOf({ state }: Call): number[] {
    const indexes = this.#isLogged
      ? [this.#atStart]
      : [state.snapshotIndex ?? this.own, this.#atStart];
    // Without lastApplied, a snapshot is the only sign of commands that were applied and not
    // listed.
    if (state.lastApplied === undefined) indexes.push(this.own);
    return indexes.filter((index) => index !== this.incomplete?.index);
  }

  /**
   * Records a snapshot that the line receives. If its index is not logged, the next new lastApplied
   * or snapshotIndex stands for it. Call it first for each line.
   *
   * @param lastApplied as earlier lines showed it
   */
  receive({ received, state, applied }: Call, lastApplied: number): void {
    if (received?.type === "InstallSnapshotRequest" && received.done !== false) {
      if (received.lastIncludedIndex === undefined) this.#isAwaiting = true;
      else this.#add(received.lastIncludedIndex);
      this.lowestUnseen = Math.min(this.lowestUnseen, received.lastIncludedIndex ?? 0);
    }
    if (!this.#isAwaiting) return;
    const { snapshotIndex = 0, lastApplied: now = lastApplied } = state;
    // A lastApplied that moves without a list may be the snapshot's index. It may also be unlisted
    // progress, so only a new snapshotIndex ends the wait.
    if (now !== lastApplied && !applied?.length) this.#add(now);
    if (snapshotIndex <= this.own) return;
    this.#add(snapshotIndex);
    this.#isAwaiting = false;
  }

  /**
   * The server starts or restarts. An incomplete snapshot no longer matters if the state machine
   * has reached it.
   *
   * @param applied how far the state machine had come before the start
   */
  start({ state }: Call, applied: number): void {
    this.#atStart = state.snapshotIndex ?? this.own;
    this.#isLogged = false;
    const index = this.incomplete?.index ?? 0;
    if (index <= applied || this.covers(index)) this.incomplete = null;
  }

  /**
   * A state machine that restarts from its own snapshot has only what was applied before that.
   *
   * @param reach how far the state machine had come before the restart
   * @throws Violation
   */
  requireComplete(log: KnownLog, call: Call, lastApplied: number, reach: number): void {
    const snapshot = this.incomplete;
    if (snapshot === null) return;
    const index = nextCommand(log, reach, Math.min(lastApplied, snapshot.index));
    if (index === null) return;
    const expected = entryJson(log.at(index));
    const facts = `On line ${snapshot.line}, ${call.server} compacted its log up to index ${snapshot.index}, and had applied up to index ${snapshot.applied}. Now it restarts with lastApplied ${lastApplied}. It has never applied entry ${index}, ${valueText(expected)}.`;
    throw new Violation("AppliedInOrder", call, facts, [expected, null]);
  }

  /** Whether a received snapshot includes this index. */
  covers(index: number): boolean {
    return this.received.some((each) => each >= index);
  }

  /**
   * Sets `own` to the line's snapshotIndex. Call it last for each line. Returns whether the line
   * shows a new snapshot that the server made itself.
   */
  takeSnapshotIndex({ state: { snapshotIndex } }: Call): boolean {
    if (snapshotIndex === undefined) return false;
    // A snapshot that is first logged after a start may be from a call that was not logged.
    const isNew = this.#isLogged && snapshotIndex > this.own;
    if (snapshotIndex !== this.own) this.incomplete = null;
    if (!this.#isLogged) this.#atStart = snapshotIndex;
    this.own = snapshotIndex;
    this.#isLogged = true;
    return isNew && !this.received.includes(snapshotIndex);
  }

  #add(index: number): void {
    if (this.received.includes(index)) return;
    this.received = [...this.received.slice(1 - MAX_RECEIVED), index];
  }
}
