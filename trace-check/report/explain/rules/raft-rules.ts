/** The rules of Raft.tla and of the modules on top. Their sentences are in spec/data/rules.json. */
import { RULE, RULES, type RuleName } from "../../../../src/trace/protocol/index.ts";
import * as facts from "../facts.ts";
import { COMMITS_ITSELF, OTHER_CHANGES, type Rule, type SafeDesign } from "./rule.ts";

const OTHER_QUORUMS: SafeDesign = [
  "uses weighted or other quorums",
  "every election quorum meets every other one, and every commit quorum",
];

const LOSES_DISK: SafeDesign = [
  "lets a server lose its disk",
  "such a server is not counted in any election or commit until it has caught up, and never votes twice in a term. A new name for the server is the safer way",
];

/** What a report says beyond a rule's sentence. A new rule needs no entry. */
const DETAILS: Partial<Record<RuleName, Partial<Rule>>> = {
  TermIsLarger: { facts: facts.terms },
  RoleInLargerTerm: { facts: facts.terms },
  VoteInLargerTerm: { facts: facts.terms },
  TermIsStale: { facts: facts.terms },
  VoteIsFree: {
    facts: facts.vote,
    safeDesign: [
      "takes back a vote",
      "the first candidate can no longer count that vote. If one term may have several leaders, log term and server as one number instead",
    ],
  },
  VoteIsOfThisTerm: { facts: facts.terms },
  VoteIsGranted: { facts: facts.voteReply },
  IsMajority: {
    form: "requires",
    facts: facts.majority,
    isAmbiguous: true,
    safeDesign: OTHER_QUORUMS,
  },
  TakesCommands: { facts: facts.role },
  PreviousEntryExists: { facts: facts.request },
  PreviousTermMatches: { facts: facts.request },
  EntriesAgree: { facts: facts.request },
  LogBeforeConflict: { facts: facts.request },
  AcknowledgedIndex: { form: "requires", facts: facts.request, isAmbiguous: true },
  ResponseIsOfThisTerm: { facts: facts.terms },
  HoldersOf: { facts: facts.majority },
  EntryIsOfThisTerm: {
    facts: facts.entryTerm,
    safeDesign: [
      "commits an entry of an earlier term by counting",
      "no server that lacks the entry can be elected later. Figure 8 of the paper shows how a majority is not enough",
    ],
  },
  CommitIndexWithin: {
    form: "requires",
    facts: facts.commitIndexes,
    isAmbiguous: true,
    safeDesign: COMMITS_ITSELF,
  },
  CommitIndexAfter: { facts: facts.commitIndexes },
  MayApply: { facts: facts.applied },
  LastTermsDiffer: { facts: facts.logEnds },
  LogIsAtLeastAsLong: { facts: facts.logEnds },
  LogIsUpToDate: {
    facts: facts.logEnds,
    safeDesign: [
      "elects a server whose log is behind",
      "that server fetches all committed entries before it appends any",
    ],
  },
  RecoveredCurrentTerm: {
    facts: facts.beforeCrash,
    recovers: "currentTerm",
    isAmbiguous: true,
    safeDesign: LOSES_DISK,
  },
  RecoveredVotedFor: {
    facts: facts.beforeCrash,
    recovers: "votedFor",
    isAmbiguous: true,
    safeDesign: LOSES_DISK,
  },
  RecoveredLog: {
    facts: facts.beforeCrash,
    recovers: "log",
    isAmbiguous: true,
    safeDesign: LOSES_DISK,
  },
  MayCompact: { facts: facts.compacted },
  SnapshotIsNews: { facts: facts.snapshot },
  SnapshotMatchesLog: { facts: facts.snapshot },
  RecoveredSnapshotIndex: {
    recovers: "snapshotIndex",
    isAmbiguous: true,
  },
  HasCommittedInTerm: { facts: facts.lastCommitted },
  ConfirmersOf: { facts: facts.majority },
  MayAnswer: { facts: facts.readIndex },
  VoterSets: { form: "requires", isAmbiguous: true, safeDesign: OTHER_QUORUMS },
  CountsPeer: { form: "requires", safeDesign: OTHER_QUORUMS },
  CountsItself: { safeDesign: OTHER_QUORUMS },
  LatestChangeIsCommitted: { safeDesign: OTHER_CHANGES },
  IsOneVoterApart: { safeDesign: OTHER_CHANGES },
  OwnTermIsCommitted: { safeDesign: OTHER_CHANGES },
};

/** The record of each rule. Its forgotten form shows whether it requires, forbids or computes. */
export const RAFT_RULES = Object.fromEntries(
  RULES.map((name): [RuleName, Rule] => {
    const { without } = RULE[name];
    const condition = without ? "requires" : "forbids";
    return [name, { form: without === null ? "value" : condition, facts: null, ...DETAILS[name] }];
  }),
);
