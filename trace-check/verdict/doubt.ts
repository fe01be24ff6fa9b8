/**
 * Decides whether an accusation is in doubt. Each rule names the values that it reads, and each
 * unknown names the values that it puts in doubt. Neither names the other.
 */

/** What a rule can read. Two values are apart if some unknown puts only one of them in doubt. */
export type Value =
  // The trace as a whole.
  /** That a server without an initial state begins empty. */
  | "start"
  /** The state that all earlier lines lead to. Each broken rule reads it, and no harm does. */
  | "history"
  /** That no line sends a message. */
  | "sending"
  /** The content of a message, at both its ends. */
  | "message"
  /** The request that a reply answers. */
  | "request"
  // Elections.
  /** The term of a server, and whether a line shows it as a leader. */
  | "term"
  /** The vote that a server has given. */
  | "vote"
  /** The votes that a candidate has received. */
  | "receivedVotes"
  /** The voters of an election, of a read, or of a change of members. */
  | "voters"
  /** That the log of a candidate ends where its request says. */
  | "logEnd"
  /** That a candidate has the entry that its request names. */
  | "claimedEntry"
  // Logs.
  /** The entries of a server, and how far they are committed. */
  | "log"
  /** The same, if only requests show them. */
  | "sentLog"
  /** The index that a request gives to each entry. */
  | "entryIndex"
  /** How far a request reaches. */
  | "requestEnd"
  /** The entries that a follower has received. */
  | "receivedEntries"
  /** The entries that a server has appended as a leader. */
  | "ownEntries"
  /** The acknowledgements that a leader has received, and whether they are a quorum. */
  | "acknowledgements"
  /** The commit index that a follower has received. */
  | "receivedCommit"
  // State machines and clients.
  /** How far a state machine was before this line. */
  | "lastApplied"
  /** The index of an applied command, as an index of the log. */
  | "appliedIndex"
  /** Which commands a state machine has got, one after the other. */
  | "appliedOrder"
  /** An applied command, as the content of an entry. */
  | "appliedCommand"
  /** Two applied commands, each logged with its index. */
  | "appliedPair"
  /** The digest of a state machine, with its index. */
  | "digest"
  /** A requested command, and the index in its answer. */
  | "answer"
  /** All attempts of a request. */
  | "attempts";

/** A rule, or one case in which it is broken. */
export interface Reader {
  readonly reads: readonly Value[];
}

/** For an unknown that can change the meaning of any line. */
export const ALL_VALUES = "all";

export type Doubted = readonly Value[] | typeof ALL_VALUES;

/** Something that a trace may leave open. */
export interface Doubt<Accused, Asked> {
  readonly doubts: Doubted;
  /** It gets only what reads one of those values. Null if the trace shows them at that place. */
  askAbout(accused: Accused): Asked | null;
}

/** Whether it reads any of these values. */
export function readsAny({ reads }: Reader, values: Doubted): boolean {
  return values === ALL_VALUES || reads.some((value) => values.includes(value));
}

/** The question of the first unknown that an accusation rests on. Null if it rests on none. */
export function findQuestion<Accused extends Reader, Asked>(
  accused: Accused,
  unknowns: readonly Doubt<Accused, Asked>[],
): Asked | null {
  for (const unknown of unknowns) {
    const question = readsAny(accused, unknown.doubts) ? unknown.askAbout(accused) : null;
    if (question !== null) return question;
  }
  return null;
}
