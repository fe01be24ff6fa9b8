import type { Entry, Index, Role, ServerId, Term } from "../../../../core/index.ts";
import type { Verdict } from "../../../moves/violation.ts";
import type { StepRecord } from "../step-record.ts";

/** The variables of a server as of its last persisted step. */
export interface ServerView {
  currentTerm: Term;
  votedFor: ServerId | null;
  role: Role;
  commitIndex: Index;
  lastApplied: Index;
  lastIndex: Index;
  snapshotIndex: Index;
}

/**
 * The whole cluster, for the invariants. While a step is checked, `servers` has the state before
 * it. `logs` are the disks themselves, so they have the state after it.
 */
export interface ClusterView {
  readonly names: readonly ServerId[];
  readonly servers: readonly ServerView[];
  readonly logs: readonly (readonly Entry[])[];
  /** The first voters; null if the members never change. */
  readonly firstVoters: readonly ServerId[] | null;
  /** History: who won the election of a term. */
  readonly leaders: Map<Term, number>;
  /** History: for each committed index, from 1, its entry and the lowest term that committed it. */
  readonly committed: { readonly entry: Entry; term: Term }[];
  /** matchIndex of a leader (row) for a peer (column). */
  readonly matchIndex: Int32Array;
  /** The highest term of any server. */
  highestTerm: Term;
  readonly verdict: Verdict;
}

/** The cluster before its first step. */
export function createClusterView(
  names: readonly ServerId[],
  logs: readonly (readonly Entry[])[],
  firstVoters: readonly ServerId[] | null,
  verdict: Verdict,
): ClusterView {
  return {
    names,
    servers: names.map(() => ({
      currentTerm: 0,
      votedFor: null,
      role: "Follower",
      commitIndex: 0,
      lastApplied: 0,
      lastIndex: 0,
      snapshotIndex: 0,
    })),
    logs,
    firstVoters,
    leaders: new Map(),
    committed: [],
    matchIndex: new Int32Array(names.length * names.length),
    highestTerm: 0,
    verdict,
  };
}

/** Updates the view of a server after its step was checked. */
export function updateView(view: ClusterView, before: ServerView, after: StepRecord): void {
  before.currentTerm = after.currentTerm;
  before.votedFor = after.votedFor;
  before.role = after.role;
  before.commitIndex = after.commitIndex;
  before.lastApplied = after.lastApplied;
  before.lastIndex = after.lastIndex;
  before.snapshotIndex = after.snapshotIndex;
  if (after.currentTerm > view.highestTerm) view.highestTerm = after.currentTerm;
}

/** Whether two entries are equal. In one process they are usually the same object. */
export function isSameEntry(a: Entry | undefined, b: Entry | undefined): boolean {
  if (a === b) return true;
  return a !== undefined && b !== undefined && a.term === b.term && a.command === b.command;
}

/** An entry in words. */
export function entryText(entry: Entry | undefined): string {
  if (entry === undefined) return "no entry";
  return `${entry.command === null ? "an empty entry" : entry.command} of term ${entry.term}`;
}
