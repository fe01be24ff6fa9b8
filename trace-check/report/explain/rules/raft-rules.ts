/** The rules of Raft.tla and of the modules on top. Their sentences are in spec/rules.json. */
import type { RuleName } from "../../../../src/trace/protocol/index.ts";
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

/** The names come from the spec, so the compiler asks for the record of a new rule. */
export const RAFT_RULES: Readonly<Record<RuleName, Rule>> = {
  TermIsLarger: { form: "forbids", facts: facts.terms },
  RoleInLargerTerm: { form: "value", facts: facts.terms },
  VoteInLargerTerm: { form: "value", facts: facts.terms },
  TermIsStale: { form: "forbids", facts: facts.terms },
  TermOfElection: { form: "value", facts: null },
  VoteIsFree: {
    form: "requires",
    facts: facts.vote,
    safeDesign: [
      "takes back a vote",
      "the first candidate can no longer count that vote. If one term may have several leaders, log term and server as one number instead",
    ],
  },
  VoteIsOfThisTerm: { form: "requires", facts: facts.terms },
  VoteIsGranted: { form: "requires", facts: facts.voteReply },
  IsMajority: {
    form: "requires",
    facts: facts.majority,
    isAmbiguous: true,
    safeDesign: OTHER_QUORUMS,
  },
  RoleUnderLeader: { form: "value", facts: null },
  TakesCommands: { form: "requires", facts: facts.role },
  MayBeOverwritten: { form: "requires", facts: null },
  PreviousEntryExists: { form: "requires", facts: facts.request },
  PreviousTermMatches: { form: "requires", facts: facts.request },
  EntriesAgree: { form: "forbids", facts: facts.request },
  LogBeforeConflict: { form: "value", facts: facts.request },
  AcknowledgedIndex: { form: "requires", facts: facts.request, isAmbiguous: true },
  ResponseIsOfThisTerm: { form: "requires", facts: facts.terms },
  IsAcknowledgement: { form: "requires", facts: null },
  MatchIndexAfter: { form: "value", facts: null },
  NextIndexChoices: { form: "value", facts: null },
  HoldersOf: { form: "value", facts: facts.majority },
  EntryIsOfThisTerm: {
    form: "requires",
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
  CommitIndexAfter: { form: "value", facts: facts.commitIndexes },
  MayApply: { form: "requires", facts: facts.applied },
  LastTermsDiffer: { form: "forbids", facts: facts.logEnds },
  LogIsAtLeastAsLong: { form: "requires", facts: facts.logEnds },
  LogIsUpToDate: {
    form: "requires",
    facts: facts.logEnds,
    safeDesign: [
      "elects a server whose log is behind",
      "that server fetches all committed entries before it appends any",
    ],
  },
  RecoveredCurrentTerm: {
    form: "value",
    facts: facts.beforeCrash,
    recovers: "currentTerm",
    isAmbiguous: true,
    safeDesign: LOSES_DISK,
  },
  RecoveredVotedFor: {
    form: "value",
    facts: facts.beforeCrash,
    recovers: "votedFor",
    isAmbiguous: true,
    safeDesign: LOSES_DISK,
  },
  RecoveredLog: {
    form: "value",
    facts: facts.beforeCrash,
    recovers: "log",
    isAmbiguous: true,
    safeDesign: LOSES_DISK,
  },
  MayCompact: { form: "requires", facts: facts.compacted },
  SnapshotIsNews: { form: "requires", facts: facts.snapshot },
  SnapshotMatchesLog: { form: "forbids", facts: facts.snapshot },
  RecoveredSnapshotIndex: {
    form: "value",
    facts: null,
    recovers: "snapshotIndex",
    isAmbiguous: true,
  },
  HasCommittedInTerm: { form: "requires", facts: facts.lastCommitted },
  RoundOfRead: { form: "value", facts: null },
  IndexOfRead: { form: "value", facts: null },
  ConfirmationIsOfThisTerm: { form: "requires", facts: null },
  ConfirmersOf: { form: "value", facts: facts.majority },
  MayAnswer: { form: "requires", facts: facts.readIndex },
  ConfigurationOf: { form: "value", facts: null },
  VoterSets: { form: "requires", facts: null, isAmbiguous: true, safeDesign: OTHER_QUORUMS },
  CountsPeer: { form: "requires", facts: null, safeDesign: OTHER_QUORUMS },
  CountsItself: { form: "requires", facts: null, safeDesign: OTHER_QUORUMS },
  LatestChangeIsCommitted: { form: "requires", facts: null, safeDesign: OTHER_CHANGES },
  IsOneVoterApart: { form: "requires", facts: null, safeDesign: OTHER_CHANGES },
  OwnTermIsCommitted: { form: "requires", facts: null, safeDesign: OTHER_CHANGES },
};
