/** The meanings of the names in a divergence. Those of the rules are in spec/data/rules.json. */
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
  TypeOK: ["", "Every variable must have a value of its type."],
  ElectionSafety: ["5.2", "A term must have at most one leader."],
  LeaderAppendOnly: ["5.3", "A leader must never overwrite or delete entries in its log."],
  LogMatching: [
    "5.3",
    "If two logs contain an entry with the same index and term, they must be identical up to it.",
  ],
  LeaderCompleteness: [
    "5.4",
    "A committed entry must be in the logs of the leaders of all later terms.",
  ],
  StateMachineSafety: [
    "5.4.3",
    "Two servers must not have different committed entries at the same index.",
  ],
  AppliedEntriesAgree: [
    "5.4.3",
    "Servers that have applied an index must hold the same entry there.",
  ],
  OneVoteATerm: ["5.2", "A server must vote for at most one candidate in a term."],
  TermGrows: ["5.1", "currentTerm must never go down."],
  TermsBeginWithElections: [
    "5.1",
    "Terms must be consecutive, and each must begin with an election.",
  ],
  CommittedOnMajority: ["5.3", "A committed entry must stay on a majority of the servers."],
  OnlyOwnTermIsCounted: [
    "5.4.2",
    "A leader must not commit an entry of an earlier term by counting its replicas.",
  ],
  CommitIndexGrows: ["5 (Figure 2)", "commitIndex must not go down, except at a restart."],
  LastAppliedGrows: ["5 (Figure 2)", "lastApplied must not go down, except at a restart."],
  AppliedIsCommitted: ["5.3", "lastApplied must not be above commitIndex."],
  CommitIndexWithinLog: ["5.3", "commitIndex must not be past the end of the log."],
  MatchIndexIsTrue: [
    "5 (Figure 2)",
    "A leader's matchIndex for a follower must not exceed what that follower has of its log.",
  ],
  MatchIndexGrows: ["5 (Figure 2)", "A leader should not lower matchIndex during its term."],
  NextIndexAboveMatchIndex: [
    "5 (Figure 2)",
    "nextIndex should be above matchIndex, and at most one past the end of the log.",
  ],
  SnapshotIsApplied: ["7", "A snapshot must include only applied entries."],
  SnapshotIsCommitted: ["7", "A snapshot must include only committed entries."],
  CompactedEntriesAgree: [
    "7",
    "A leader's entries must agree with those that their receiver has compacted.",
  ],
  SnapshotIndexGrows: [
    "7",
    "A server's snapshot must not have fewer entries than its earlier one.",
  ],
  ReadsSeeWhatWasCommitted: ["8", "A read must see all that was committed before it began."],
  OnlyLeadersHaveReads: ["8", "A leader must drop its waiting reads when it steps down."],
  CommittedIsDurable: [
    "6",
    "A server that lacks a committed entry must be unable to win an election, whoever the members are.",
  ],
  OneChangeAtATime: ["6", "Two changes of the members must not be under way at once."],
  SuccessiveMajoritiesMeet: [
    "6",
    "Majorities of one configuration and of the next must have a server in common.",
  ],
};

const OUTCOMES = { ...OUTCOME_PROPERTIES, applied: OUTCOME_PROPERTIES.AppliedInOrder };

function meaningOf(name: string, { section, sentence }: Meaning): readonly [string, Meaning] {
  return [name, { section, sentence }];
}

/** The meanings of all names, except the rules of spec/data/rules.json. */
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
