/** What the names that a divergence can carry mean, but for the rules: spec/rules.json has those. */
import { ACTION_WORDS, ACTIONS } from "../../src/protocol/index.ts";

/** What a name means: a sentence, and where the paper says it. */
export interface Meaning {
  readonly sentence: string;
  /** Of the Raft paper; empty for what is not of the paper. */
  readonly section: string;
  /** Where the spec defines it: "spec/Raft.tla:182"; absent for a guard without a name. */
  readonly place?: string;
  /** Of a rule: what a server does that forgets it. */
  readonly forgotten?: string;
}

/** The meanings of all names that a divergence can carry, the actions and the rules among them. */
export type Words = ReadonlyMap<string, Meaning>;

/** The properties of `spec/RaftProperties.tla` and of the modules on top, and `TypeOK`. */
const PROPERTIES: Readonly<Record<string, Meaning>> = {
  TypeOK: { section: "", sentence: "Every variable has a value of its type." },
  ElectionSafety: {
    section: "5.2",
    sentence: "At most one leader can be elected in a given term.",
  },
  LeaderAppendOnly: {
    section: "5.3",
    sentence: "A leader never overwrites or deletes entries in its log; it only appends.",
  },
  LogMatching: {
    section: "5.3",
    sentence:
      "If two logs contain an entry with the same index and term, they are identical up to it.",
  },
  LeaderCompleteness: {
    section: "5.4",
    sentence: "A committed entry is in the logs of the leaders of all later terms.",
  },
  StateMachineSafety: {
    section: "5.4.3",
    sentence: "No two servers have different committed entries at the same index.",
  },
  AppliedEntriesAgree: {
    section: "5.4.3",
    sentence: "Servers that have applied an entry at an index hold the same entry there.",
  },
  OneVoteATerm: {
    section: "5.2",
    sentence: "A server votes for at most one candidate in a term.",
  },
  TermGrows: { section: "5.1", sentence: "The current term never goes down." },
  TermsBeginWithElections: {
    section: "5.1",
    sentence: "Terms are consecutive, and each begins with an election.",
  },
  LeaderVotedForItself: {
    section: "5.2",
    sentence: "A candidate and a leader have voted for themselves.",
  },
  FollowersIssueNoRequests: { section: "5.1", sentence: "Followers issue no requests." },
  CommittedOnMajority: {
    section: "5.3",
    sentence: "A committed entry stays on a majority of the servers.",
  },
  OnlyOwnTermIsCounted: {
    section: "5.4.2",
    sentence: "Only entries of the leader's own term are committed by counting replicas.",
  },
  CommitIndexGrows: {
    section: "5 (Figure 2)",
    sentence: "The commit index never goes down, except at a restart.",
  },
  LastAppliedGrows: {
    section: "5 (Figure 2)",
    sentence: "lastApplied never goes down, except at a restart.",
  },
  AppliedIsCommitted: { section: "5.3", sentence: "Entries are applied only once committed." },
  CommitIndexWithinLog: {
    section: "5.3",
    sentence: "The commit index is never past the end of the log.",
  },
  MatchIndexIsTrue: {
    section: "5 (Figure 2)",
    sentence: "A server has every entry that its leader counts there.",
  },
  MatchIndexGrows: {
    section: "5 (Figure 2)",
    sentence: "matchIndex never goes down while its leader leads.",
  },
  NextIndexAboveMatchIndex: {
    section: "5 (Figure 2)",
    sentence: "nextIndex is above matchIndex and at most one past the end of the log.",
  },
  SnapshotIsApplied: { section: "7", sentence: "A snapshot includes only what is applied." },
  SnapshotIsCommitted: { section: "7", sentence: "A snapshot includes only what is committed." },
  CompactedEntriesAgree: {
    section: "7",
    sentence: "A leader's entries agree with those that their receiver has compacted.",
  },
  SnapshotIndexGrows: {
    section: "7",
    sentence: "A snapshot never has fewer entries than an earlier one.",
  },
  ReadsSeeWhatWasCommitted: {
    section: "8",
    sentence: "A read sees all that was committed before it was asked.",
  },
  OnlyLeadersHaveReads: { section: "8", sentence: "Reads wait at a leader, while it leads." },
  CommittedIsDurable: {
    section: "6",
    sentence:
      "A server that lacks a committed entry can never be elected, whoever the members are.",
  },
  OneChangeAtATime: { section: "6", sentence: "At most one change of the members is under way." },
  SuccessiveMajoritiesMeet: {
    section: "6",
    sentence: "Majorities of one configuration and of the next have a server in common.",
  },
};

/** The guards of `spec/Raft.tla` that are no rules; see `Guards` in `spec/TraceRaft.tla`. */
const GUARDS: Readonly<Record<string, Meaning>> = {
  role: { section: "5.1", sentence: "The action belongs to another role." },
  index: {
    section: "5.3",
    sentence: "The index must be in the log and above the current one.",
  },
  CanReceive: { section: "5.1", sentence: "Only a message that was sent can be received." },
  type: { section: "5.1", sentence: "Each action handles messages of one type." },
  to: { section: "5.1", sentence: "A message goes from one server to another of the cluster." },
  LastTerm: {
    section: "8",
    sentence: "The empty entry begins the leader's term: the log has no entry of the term yet.",
  },
  prevLogIndex: {
    section: "5.3",
    sentence: "A leader sends only entries that its log holds.",
  },
  snapshotIndex: {
    section: "7",
    sentence: "A leader sends its snapshot, if it has one, instead of compacted entries.",
  },
  reads: { section: "8", sentence: "Only a read that was asked, and waits, can be answered." },
  read: { section: "8", sentence: "A read waits for the next round, and what is committed now." },
  AtMostOneChangeIsUnapplied: {
    section: "6",
    sentence:
      "A server that uses its applied configuration must not lead while its log has two later ones.",
  },
  EveryChangeIsApplied: {
    section: "6",
    sentence:
      "A leader that uses its applied configuration applies a change before it appends the next.",
  },
  MayFollow: {
    section: "6",
    sentence:
      "A joint configuration begins with the present voters, and the new ones alone follow it.",
  },
  received: { section: "5.1", sentence: "Only a message that was sent can be received." },
};

/** The meanings of all names but the rules. */
export const MEANINGS: readonly (readonly [string, Meaning])[] = [
  ...Object.entries(GUARDS),
  ...Object.entries(PROPERTIES),
  ...ACTIONS.map((action): [string, Meaning] => {
    const { section, sentence } = ACTION_WORDS[action];
    return [action, { section, sentence }];
  }),
];

/** The names of the rules among the words. */
export function rulesIn(words: Words): readonly string[] {
  return [...words].filter(([, { forgotten }]) => forgotten !== undefined).map(([name]) => name);
}
