/** The meanings of the names in a divergence. Those of the rules are in spec/rules.json. */
import { ACTION_WORDS, ACTIONS } from "../../../src/trace/protocol/index.ts";
import { OUTCOME_PROPERTIES } from "../../violations/invariants/violation.ts";
import { DESCRIBED_RULES } from "./rules/index.ts";

/** What a name means: a sentence, and where the paper says it. */
export interface Meaning {
  readonly sentence: string;
  /** The section of the Raft paper. Empty if the paper does not have it. */
  readonly section: string;
  /** Where the spec defines it: "spec/Raft.tla:182"; absent for a guard without a name. */
  readonly place?: string;
  /** For a rule: what a server does if it lacks the rule. */
  readonly forgotten?: string;
}

/** The meanings of all names in a divergence, including actions and rules. */
export type Words = ReadonlyMap<string, Meaning>;

/** The properties of `spec/RaftProperties.tla` and of the modules on top, and `TypeOK`. */
const PROPERTIES = {
  TypeOK: ["", "Every variable has a value of its type."],
  ElectionSafety: ["5.2", "At most one leader can be elected in a given term."],
  LeaderAppendOnly: [
    "5.3",
    "A leader never overwrites or deletes entries in its log; it only appends.",
  ],
  LogMatching: [
    "5.3",
    "If two logs contain an entry with the same index and term, they are identical up to it.",
  ],
  LeaderCompleteness: [
    "5.4",
    "A committed entry is in the logs of the leaders of all later terms.",
  ],
  StateMachineSafety: [
    "5.4.3",
    "No two servers have different committed entries at the same index.",
  ],
  AppliedEntriesAgree: [
    "5.4.3",
    "Servers that have applied an entry at an index hold the same entry there.",
  ],
  OneVoteATerm: ["5.2", "A server votes for at most one candidate in a term."],
  TermGrows: ["5.1", "The current term never goes down."],
  TermsBeginWithElections: ["5.1", "Terms are consecutive, and each begins with an election."],
  CommittedOnMajority: ["5.3", "A committed entry stays on a majority of the servers."],
  OnlyOwnTermIsCounted: [
    "5.4.2",
    "Only entries of the leader's own term are committed by counting replicas.",
  ],
  CommitIndexGrows: ["5 (Figure 2)", "The commit index never goes down, except at a restart."],
  LastAppliedGrows: ["5 (Figure 2)", "lastApplied never goes down, except at a restart."],
  AppliedIsCommitted: ["5.3", "Entries are applied only once committed."],
  CommitIndexWithinLog: ["5.3", "The commit index is never past the end of the log."],
  MatchIndexIsTrue: ["5 (Figure 2)", "A server has every entry that its leader counts there."],
  MatchIndexGrows: ["5 (Figure 2)", "matchIndex never goes down while its leader leads."],
  NextIndexAboveMatchIndex: [
    "5 (Figure 2)",
    "nextIndex is above matchIndex and at most one past the end of the log.",
  ],
  SnapshotIsApplied: ["7", "A snapshot includes only what is applied."],
  SnapshotIsCommitted: ["7", "A snapshot includes only what is committed."],
  CompactedEntriesAgree: [
    "7",
    "A leader's entries agree with those that their receiver has compacted.",
  ],
  SnapshotIndexGrows: ["7", "A snapshot never has fewer entries than an earlier one."],
  ReadsSeeWhatWasCommitted: ["8", "A read sees all that was committed before it was asked."],
  OnlyLeadersHaveReads: ["8", "Reads wait at a leader, while it leads."],
  CommittedIsDurable: [
    "6",
    "A server that lacks a committed entry can never be elected, whoever the members are.",
  ],
  OneChangeAtATime: ["6", "At most one change of the members is under way."],
  SuccessiveMajoritiesMeet: [
    "6",
    "Majorities of one configuration and of the next have a server in common.",
  ],
};

const OUTCOMES = { ...OUTCOME_PROPERTIES, applied: OUTCOME_PROPERTIES.AppliedInOrder };

function meaningOf(name: string, { section, sentence }: Meaning): readonly [string, Meaning] {
  return [name, { section, sentence }];
}

/** The meanings of all names, except the rules of spec/rules.json. */
export const MEANINGS: readonly (readonly [string, Meaning])[] = [
  ...Object.entries(DESCRIBED_RULES).map(([name, rule]) => meaningOf(name, rule)),
  ...Object.entries({ ...PROPERTIES, ...OUTCOMES }).map(([name, [section = "", sentence = ""]]) =>
    meaningOf(name, { section, sentence }),
  ),
  ...ACTIONS.map((name) => meaningOf(name, ACTION_WORDS[name])),
];

/** The names of the rules among the words. */
export function rulesIn(words: Words): readonly string[] {
  return [...words].filter(([, { forgotten }]) => forgotten !== undefined).map(([name]) => name);
}
