/** What each rule reads in a handler trace. `violations/wire/rules.ts` has that for a wire trace. */
import type { Value } from "./doubt.ts";

/**
 * A test demands a row for each rule and each property. An applied command stands for an entry that
 * no line has shown yet, so each property that compares entries reads it.
 */
export const READS_OF_CALLS: Readonly<Record<string, readonly Value[]>> = {
  // Terms and roles. A message about the log can change them too.
  TermGrows: ["term"],
  OneLeaderPerTerm: ["term"],
  KeepsShownTerm: ["term", "log"],
  RecoveredCurrentTerm: ["term", "log"],
  TermIsLarger: ["term", "log"],
  TermIsStale: ["term", "log"],
  RoleInLargerTerm: ["term", "log"],
  RoleUnderLeader: ["term", "log"],
  RequestIsOfThisTerm: ["term", "log"],
  ResponseIsOfThisTerm: ["term", "log"],
  IsLeader: ["term", "log"],
  LedThisTerm: ["term", "log"],
  FollowersIssueNoRequests: ["term", "log"],
  CampaignsOnce: ["term", "log"],

  // Elections.
  VoteIsFree: ["vote"],
  VoteInLargerTerm: ["vote"],
  VoteIsOfThisTerm: ["vote"],
  VoteIsGranted: ["vote"],
  VoteIsRecorded: ["vote"],
  LeaderVotedForItself: ["vote"],
  RecoveredVotedFor: ["vote"],
  TermOfElection: ["vote"],
  IsCandidate: ["log", "logChange"],
  LogIsUpToDate: ["vote", "logEnd"],
  LastTermsDiffer: ["log", "logEnd"],
  LogIsAtLeastAsLong: ["log", "logEnd"],
  ClaimsOwnLog: ["log", "claimedEntry"],
  IsMajority: ["receivedVotes", "voters"],
  MayElect: ["log", "receivedVotes", "voters"],

  // Replication.
  TakesCommands: ["log", "logChange", "role"],
  AcknowledgedIndex: ["log"],
  CommandIsStored: ["log"],
  Conflicts: ["log"],
  ContinuesStart: ["log"],
  EntriesAgree: ["log"],
  ExtendsLog: ["log"],
  HasWholeLog: ["log"],
  IsAcknowledgement: ["log"],
  KeepsPromise: ["log"],
  LeaderAppendOnly: ["log"],
  LogBeforeConflict: ["log"],
  LogMatching: ["log"],
  MatchIndexAfter: ["log"],
  MatchIndexIsTrue: ["log"],
  Matches: ["log"],
  MayBeOverwritten: ["log"],
  NextIndexChoices: ["log"],
  PreviousEntryExists: ["log"],
  PreviousTermMatches: ["log"],
  RecoveredLog: ["log"],
  StoresCommands: ["log"],

  // Commits and state machines.
  MayCommit: ["log", "acknowledgements"],
  IsCommitted: ["log", "acknowledgements", "snapshotIndex"],
  AllServersHold: ["log"],
  CommitIndexAfter: ["log"],
  CommitIndexWithin: ["log"],
  CommitIsNotAhead: ["log"],
  EntryIsOfThisTerm: ["log"],
  HoldersOf: ["log"],
  WasCommittedBy: ["log"],
  OneEntryPerIndex: ["log", "appliedCommand"],
  MayApply: ["log", "acknowledgements", "receivedCommit", "lastApplied", "appliedIndex"],
  LastAppliedGrows: ["log", "lastApplied"],
  AppliedInOrder: ["log", "appliedOrder", "appliedCommand"],
  OneStatePerIndex: ["digest"],

  // Snapshots.
  MayCompact: ["log"],
  MaySendSnapshot: ["log"],
  RecoveredSnapshotIndex: ["log"],
  SnapshotIsComplete: ["log"],
  SnapshotIsNews: ["log"],
  SnapshotMatchesLog: ["log"],

  // Members.
  VoterSets: ["log", "voters"],
  IsOneVoterApart: ["log", "voters"],
  BeginsJointPhase: ["log", "voters"],
  EndsJointPhase: ["log", "voters"],
  MayFollow: ["log", "voters"],
  MayGoBack: ["log", "voters"],
  MayGoOn: ["log", "voters"],
  ConfigurationOf: ["log", "voters"],
  CountsItself: ["log", "voters"],
  CountsPeer: ["log", "voters"],
  UsesMajorities: ["log", "voters"],
  LatestChangeIsCommitted: ["log", "acknowledgements"],
  OwnTermIsCommitted: ["log", "acknowledgements"],

  // Clients.
  AnswerHoldsCommand: ["log", "answer"],
  AcknowledgedIsCommitted: ["log", "answer", "appliedCommand"],
  AnswerIsCommitted: ["log", "acknowledgements"],
  ReadHasLeader: ["log", "role"],
  LeaderIsConfirmed: ["log", "voters"],
  RefusedNeverRuns: ["log", "attempts"],
  ReadsAreFresh: ["log", "attempts"],
  AcknowledgedIsKept: ["log"],
  ReadsAreApplied: ["log", "appliedIndex"],
  ConfirmationIsOfThisTerm: ["log"],
  ConfirmersOf: ["log"],
  EarlierTermsEndAt: ["log"],
  HasCommittedInTerm: ["log"],
  IndexOfRead: ["log"],
  MayAnswer: ["log"],
  ReadEntryIsCommitted: ["log"],
  ReadSeesCommitIndex: ["log"],
  ReadSeesEarlierTerms: ["log"],
  RefusedCannotCommit: ["log"],
  RefusedStaysOut: ["log"],
  RoundOfRead: ["log"],

  // A logged field that differs from the spec's is reported under its own name.
  sent: ["log", "request"],
  lastLogIndex: ["log", "logEnd"],
  lastLogTerm: ["log", "logEnd"],
  lastIncludedTerm: ["log", "snapshotIndex"],

  // A receipt without its sending.
  notSent: ["log", "sending", "snapshotIndex"],
};

/** Any other field, a guard without a name and a difference from the paper count as about the log. */
export function listReads(name: string): readonly Value[] {
  return READS_OF_CALLS[name] ?? ["log"];
}
