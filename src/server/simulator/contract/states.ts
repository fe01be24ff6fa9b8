/** What a server had to store after each of its steps, and how much of that its disk has. */
import type { Entry, Index, PersistentState, Server, Term } from "../../../core/index.ts";
import { textOfMembers } from "./arguments.ts";

/** An entry, with those before it. States share them. */
interface Link extends Entry {
  readonly index: Index;
  readonly previous: Link | null;
}

/** What distinguishes the states of one server. */
export interface Summary {
  readonly currentTerm: Term;
  readonly votedFor: string | null;
  readonly snapshotIndex: Index;
  readonly snapshotTerm: Term;
  readonly lastIndex: Index;
  /** Null if it is not known. */
  readonly lastTerm: Term | null;
}

interface State extends Summary {
  readonly snapshotMembers: string;
  readonly last: Link | null;
}

/** The states of a server from its start to its end, by their numbers from 0. */
export class States {
  readonly #all: State[] = [];
  /** The last state that had to be durable for something that the host has done. */
  reliedOn = 0;
  /** The last state whose commit the host has executed before that state was durable. */
  executedFrom = 0;

  /** The number of the present state. */
  get now(): number {
    return this.#all.length - 1;
  }

  /**
   * Notes the server after a step, if the step has changed what must be stored.
   *
   * @param logChangedFrom the first index that the step has written or removed; 0 for none
   */
  note({ currentTerm, votedFor, log }: Server, logChangedFrom: Index): void {
    const { snapshotIndex, snapshotTerm, lastIndex } = log;
    const before = this.#all.at(-1);
    // These are the stored values that can change while `logChangedFrom` is 0.
    const isSame =
      before?.currentTerm === currentTerm &&
      before.votedFor === votedFor &&
      before.snapshotIndex === snapshotIndex;
    if (isSame && logChangedFrom === 0) return;
    // The new state shares the entries before `from` with the state before it.
    const from = logChangedFrom === 0 ? lastIndex + 1 : logChangedFrom;
    let last = before?.last ?? null;
    while (last !== null && last.index >= from) last = last.previous;
    for (let index = Math.max(from, snapshotIndex + 1); index <= lastIndex; index++) {
      const { term, command } = log.entryAt(index);
      last = { index, term, command, previous: last };
    }
    this.#all.push({
      currentTerm,
      votedFor,
      snapshotIndex,
      snapshotTerm,
      lastIndex,
      last,
      lastTerm: log.lastTerm,
      snapshotMembers: textOfMembers(log.snapshotConfiguration),
    });
  }

  /** The last state with this summary; -1 for none. */
  lastLike(summary: Summary): number {
    return this.#all.findLastIndex((state) => isLike(state, summary));
  }

  /** The last state that is exactly what was stored; -1 for none. */
  lastEqualTo(stored: PersistentState): number {
    const summary = summaryOf(stored);
    return this.#all.findLastIndex((state) => {
      if (!isLike(state, summary)) return false;
      let link = state.last;
      for (const { term, command } of stored.log.toReversed()) {
        if (link?.term !== term || link.command !== command) return false;
        link = link.previous;
      }
      return state.snapshotMembers === textOfMembers(stored.snapshot?.configuration);
    });
  }

  /** The first state of the same term as the state `number`, from which on the log reaches `index`. */
  firstReaching(number: number, index: Index): number {
    const term = this.#all[number]?.currentTerm;
    const reaches = (state?: State) =>
      state?.currentTerm === term && index <= (state?.lastIndex ?? 0);
    let first = number;
    while (first > 0 && reaches(this.#all[first - 1])) first--;
    return first;
  }

  /** A state in words. */
  describe(number: number): string {
    const state = this.#all[number];
    return state === undefined ? "none of its states" : describe(state);
  }
}

function isLike(state: State, summary: Summary): boolean {
  return (
    state.lastIndex === summary.lastIndex &&
    state.currentTerm === summary.currentTerm &&
    state.votedFor === summary.votedFor &&
    state.snapshotIndex === summary.snapshotIndex &&
    state.snapshotTerm === summary.snapshotTerm &&
    // A summary that does not know its last term fits any.
    state.lastTerm === (summary.lastTerm ?? state.lastTerm)
  );
}

/** The summary of what `restart` gets. */
export function summaryOf({ currentTerm, votedFor, snapshot, log }: PersistentState): Summary {
  const { lastIncludedIndex: snapshotIndex = 0, lastIncludedTerm: snapshotTerm = 0 } =
    snapshot ?? {};
  const lastTerm = log.at(-1)?.term ?? snapshotTerm;
  const lastIndex = snapshotIndex + log.length;
  return { currentTerm, votedFor, snapshotIndex, snapshotTerm, lastIndex, lastTerm };
}

/** A summary in words. */
export function describe({ currentTerm, votedFor, snapshotIndex, lastIndex }: Summary): string {
  const vote = votedFor === null ? "no vote" : `a vote for ${votedFor}`;
  return `term ${currentTerm}, ${vote}, a snapshot up to ${snapshotIndex} and a log up to ${lastIndex}`;
}
