/** A message that a step of the spec has sent. */
import { fieldOf, itemsOf, lengthOf, termOf, type Value } from "./spec.ts";

export interface SpecMessage {
  readonly value: Value;
  /**
   * Ask is RequestVote, and Vote is a granted vote. Entries is AppendEntries, and Ack acknowledges
   * it. Commit announces a commit, and is InstallSnapshot if it has entries. Log is a stored log.
   */
  readonly type: "Ask" | "Vote" | "Entries" | "Ack" | "Commit" | "Log";
  readonly from: number;
  readonly to: number;
  readonly term: number;
  /** Its lastLogIndex, prevLogIndex, matchIndex or committed index, and the term at that index. */
  readonly index: number;
  readonly indexTerm: number;
  readonly leaderCommit: number;
  readonly entries: Value | undefined;
  readonly count: number;
  /** For a snapshot or a part of one: the entry at `index`. */
  lastEntry: Value | undefined;
  /** The step that sent it, and how often its sender had restarted by then. */
  readonly step: number;
  readonly incarnation: number;
  /** Whether a line has logged it as sent, and whether one has logged it as received. */
  isLogged: boolean;
  isReceived: boolean;
  /** The id with which it was sent. Undefined if it has none, or was logged more than once. */
  id: unknown;
  /** Its sender's vector clock when it was first logged. */
  clock: Value | undefined;
}

const typeOf = fieldOf<SpecMessage["type"]>("type");
const fromOf = fieldOf("from");
const toOf = fieldOf("to");
export const entriesOf = fieldOf<Value>("entries");
const leaderCommitOf = fieldOf("leaderCommit");
const none = () => 0;

/** For each type, how to read the index that a message names, and the term there. */
export const POSITIONS = {
  Ask: { index: fieldOf("lastLogIndex"), term: fieldOf("lastLogTerm") },
  Entries: { index: fieldOf("prevLogIndex"), term: fieldOf("prevLogTerm") },
  Commit: { index: fieldOf("commit"), term: fieldOf("commitTerm") },
  Ack: { index: fieldOf("matchIndex"), term: none },
  Vote: { index: none, term: none },
  Log: { index: none, term: none },
};

export function specMessage(value: Value, step: number, incarnation: number): SpecMessage {
  const type = typeOf(value);
  const entries = type === "Entries" || type === "Commit" ? entriesOf(value) : undefined;
  return {
    value,
    type,
    from: fromOf(value),
    to: toOf(value),
    term: termOf(value),
    index: POSITIONS[type].index(value),
    indexTerm: POSITIONS[type].term(value),
    leaderCommit: type === "Entries" ? leaderCommitOf(value) : 0,
    entries,
    count: entries === undefined ? 0 : lengthOf(entries),
    lastEntry: undefined,
    step,
    incarnation,
    isLogged: false,
    isReceived: false,
    id: undefined,
    clock: undefined,
  };
}

/** The term of the last entry that a request carries or names. */
export function findEndTerm({ type, entries, count, indexTerm }: SpecMessage): number {
  return type === "Entries" && count > 0 ? termOf(itemsOf(entries)[count - 1] as Value) : indexTerm;
}
