// Generated from the spec by the build. Change that, not this.
// biome-ignore-all format: generated
// biome-ignore-all lint: generated
// biome-ignore-all assist: generated
/** The protocol, as spec/Raft.tla and the modules on top of it define it. Imports nothing. */

/** The names of the actions, in the spec's order. */
export const ACTIONS = [
  "Timeout",
  "HandleRequestVoteRequest",
  "HandleRequestVoteResponse",
  "BecomeLeader",
  "ClientRequest",
  "AppendNoOp",
  "SendAppendEntries",
  "HandleAppendEntriesRequest",
  "HandleAppendEntriesResponse",
  "AdvanceCommitIndex",
  "Apply",
  "Restart",
  "CompactLog",
  "SendInstallSnapshot",
  "HandleInstallSnapshotRequest",
  "ReadRequest",
  "ConfirmLeadership",
  "HandleConfirmLeadershipRequest",
  "HandleConfirmLeadershipResponse",
  "AnswerRead",
  "SendTimeoutNow",
  "HandleTimeoutNow",
  "StepDown",
  "ChangeConfiguration",
] as const;

/** The types of messages. */
export const MESSAGES = [
  "RequestVoteRequest",
  "RequestVoteResponse",
  "AppendEntriesRequest",
  "AppendEntriesResponse",
  "InstallSnapshotRequest",
  "ConfirmLeadershipRequest",
  "ConfirmLeadershipResponse",
  "TimeoutNow",
] as const;

/** The variables that each server has. */
export const VARIABLES = [
  "currentTerm",
  "votedFor",
  "log",
  "role",
  "commitIndex",
  "lastApplied",
  "votesGranted",
  "nextIndex",
  "matchIndex",
  "snapshotIndex",
  "round",
  "confirmedRound",
  "reads",
] as const;

/** Those that a trace logs: all but the reads that wait, of which the actions on them tell. */
export const LOGGED_VARIABLES = [
  "currentTerm",
  "votedFor",
  "log",
  "role",
  "commitIndex",
  "lastApplied",
  "votesGranted",
  "nextIndex",
  "matchIndex",
  "snapshotIndex",
  "round",
  "confirmedRound",
] as const;

/** The rules: what a server must not forget. */
export const RULES = [
  "TermIsLarger",
  "RoleInLargerTerm",
  "VoteInLargerTerm",
  "TermIsStale",
  "TermOfElection",
  "VoteIsFree",
  "VoteIsOfThisTerm",
  "VoteIsGranted",
  "IsMajority",
  "RoleUnderLeader",
  "TakesCommands",
  "MayBeOverwritten",
  "PreviousEntryExists",
  "PreviousTermMatches",
  "EntriesAgree",
  "LogBeforeConflict",
  "AcknowledgedIndex",
  "ResponseIsOfThisTerm",
  "IsAcknowledgement",
  "MatchIndexAfter",
  "NextIndexChoices",
  "HoldersOf",
  "EntryIsOfThisTerm",
  "CommitIndexWithin",
  "CommitIndexAfter",
  "MayApply",
  "LastTermsDiffer",
  "LogIsAtLeastAsLong",
  "LogIsUpToDate",
  "RecoveredCurrentTerm",
  "RecoveredVotedFor",
  "RecoveredLog",
  "MayCompact",
  "SnapshotIsNews",
  "SnapshotMatchesLog",
  "RecoveredSnapshotIndex",
  "HasCommittedInTerm",
  "RoundOfRead",
  "IndexOfRead",
  "ConfirmationIsOfThisTerm",
  "ConfirmersOf",
  "MayAnswer",
  "ConfigurationOf",
  "VoterSets",
  "CountsPeer",
  "CountsItself",
  "LatestChangeIsCommitted",
  "IsOneVoterApart",
  "OwnTermIsCommitted",
] as const;

/** The rules that `RuleAnswers` lacks, so that no count can say whether a trace has used them. */
export const UNCOUNTED_RULES: readonly string[] = [];

/** The actions by which an entry becomes committed. */
export const COMMITTING_ACTIONS: readonly ActionName[] = ["AdvanceCommitIndex"];

/** The actions by which a server wins a term. */
export const ELECTING_ACTIONS: readonly ActionName[] = ["BecomeLeader"];

/** The parameters that actions have, by the names of the spec. */
export const PARAMETERS = [
  "m",
  "command",
  "p",
  "prevLogIndex",
  "count",
  "index",
  "read",
  "next",
] as const;

/** What each module defines. */
export const MODULE = {
  Raft: {
    actions: ["Timeout", "HandleRequestVoteRequest", "HandleRequestVoteResponse", "BecomeLeader", "ClientRequest", "AppendNoOp", "SendAppendEntries", "HandleAppendEntriesRequest", "HandleAppendEntriesResponse", "AdvanceCommitIndex", "Apply", "Restart"],
    messages: ["RequestVoteRequest", "RequestVoteResponse", "AppendEntriesRequest", "AppendEntriesResponse"],
    variables: ["currentTerm", "votedFor", "log", "role", "commitIndex", "lastApplied", "votesGranted", "nextIndex", "matchIndex"],
    loggedVariables: ["currentTerm", "votedFor", "log", "role", "commitIndex", "lastApplied", "votesGranted", "nextIndex", "matchIndex"],
    rules: ["TermIsLarger", "RoleInLargerTerm", "VoteInLargerTerm", "TermIsStale", "TermOfElection", "VoteIsFree", "VoteIsOfThisTerm", "VoteIsGranted", "IsMajority", "RoleUnderLeader", "TakesCommands", "MayBeOverwritten", "PreviousEntryExists", "PreviousTermMatches", "EntriesAgree", "LogBeforeConflict", "AcknowledgedIndex", "ResponseIsOfThisTerm", "IsAcknowledgement", "MatchIndexAfter", "NextIndexChoices", "HoldersOf", "EntryIsOfThisTerm", "CommitIndexWithin", "CommitIndexAfter", "MayApply", "LastTermsDiffer", "LogIsAtLeastAsLong", "LogIsUpToDate", "RecoveredCurrentTerm", "RecoveredVotedFor", "RecoveredLog"],
  },
  RaftSnapshots: {
    actions: ["CompactLog", "SendInstallSnapshot", "HandleInstallSnapshotRequest"],
    messages: ["InstallSnapshotRequest"],
    variables: ["snapshotIndex"],
    loggedVariables: ["snapshotIndex"],
    rules: ["MayCompact", "SnapshotIsNews", "SnapshotMatchesLog", "RecoveredSnapshotIndex"],
  },
  RaftReads: {
    actions: ["ReadRequest", "ConfirmLeadership", "HandleConfirmLeadershipRequest", "HandleConfirmLeadershipResponse", "AnswerRead"],
    messages: ["ConfirmLeadershipRequest", "ConfirmLeadershipResponse"],
    variables: ["round", "confirmedRound", "reads"],
    loggedVariables: ["round", "confirmedRound"],
    rules: ["HasCommittedInTerm", "RoundOfRead", "IndexOfRead", "ConfirmationIsOfThisTerm", "ConfirmersOf", "MayAnswer"],
  },
  RaftLeadership: {
    actions: ["SendTimeoutNow", "HandleTimeoutNow", "StepDown"],
    messages: ["TimeoutNow"],
    variables: [],
    loggedVariables: [],
    rules: [],
  },
  RaftMembership: {
    actions: ["ChangeConfiguration"],
    messages: [],
    variables: [],
    loggedVariables: [],
    rules: ["ConfigurationOf", "VoterSets", "CountsPeer", "CountsItself", "LatestChangeIsCommitted", "IsOneVoterApart", "OwnTermIsCommitted"],
  },
} as const;

export type ModuleName = keyof typeof MODULE;
/** The name of an action of the spec. */
export type ActionName = (typeof ACTIONS)[number];
/** The type of a message. */
export type MessageName = (typeof MESSAGES)[number];
export type VariableName = (typeof VARIABLES)[number];
/** The name of a variable that a trace logs. */
export type LoggedVariable = (typeof LOGGED_VARIABLES)[number];
export type RuleName = (typeof RULES)[number];
export type ParameterName = (typeof PARAMETERS)[number];

/** What the spec says of an action, in the form that it has with snapshots and reads. */
export interface ActionFacts {
  /** Where it is defined. */
  readonly module: ModuleName;
  readonly line: number;
  /** Its parameters besides the server that takes it. */
  readonly parameters: readonly ParameterName[];
  /** The type of message that it handles. */
  readonly receives: MessageName | null;
  /** The types of messages that it may send. */
  readonly sends: readonly MessageName[];
  /** The variables on which it depends what the action does. */
  readonly reads: readonly VariableName[];
  /** The variables that it may change. */
  readonly writes: readonly VariableName[];
  /** The rules that it asks, those that other rules ask included. */
  readonly rules: readonly RuleName[];
}

export const ACTION: Readonly<Record<ActionName, ActionFacts>> = {
  Timeout: {
    module: "Raft",
    line: 341,
    parameters: [],
    receives: null,
    sends: ["RequestVoteRequest"],
    reads: ["currentTerm", "log", "role"],
    writes: ["currentTerm", "votedFor", "role", "votesGranted", "round", "confirmedRound", "reads"],
    rules: ["TermOfElection"],
  },
  HandleRequestVoteRequest: {
    module: "Raft",
    line: 356,
    parameters: ["m"],
    receives: "RequestVoteRequest",
    sends: ["RequestVoteResponse"],
    reads: ["currentTerm", "votedFor", "log"],
    writes: ["currentTerm", "votedFor", "role", "votesGranted", "nextIndex", "matchIndex", "round", "confirmedRound", "reads"],
    rules: ["TermIsLarger", "RoleInLargerTerm", "VoteInLargerTerm", "TermIsStale", "VoteIsFree", "LastTermsDiffer", "LogIsAtLeastAsLong", "LogIsUpToDate"],
  },
  HandleRequestVoteResponse: {
    module: "Raft",
    line: 375,
    parameters: ["m"],
    receives: "RequestVoteResponse",
    sends: [],
    reads: ["currentTerm", "role", "votesGranted"],
    writes: ["currentTerm", "votedFor", "role", "votesGranted", "nextIndex", "matchIndex", "round", "confirmedRound", "reads"],
    rules: ["TermIsLarger", "RoleInLargerTerm", "VoteInLargerTerm", "VoteIsOfThisTerm", "VoteIsGranted"],
  },
  BecomeLeader: {
    module: "Raft",
    line: 399,
    parameters: [],
    receives: null,
    sends: [],
    reads: ["currentTerm", "log", "role", "lastApplied", "votesGranted"],
    writes: ["role", "votesGranted", "nextIndex", "matchIndex", "round", "confirmedRound", "reads"],
    rules: ["IsMajority", "ConfigurationOf", "VoterSets", "CountsPeer", "CountsItself"],
  },
  ClientRequest: {
    module: "Raft",
    line: 416,
    parameters: ["command"],
    receives: null,
    sends: [],
    reads: ["currentTerm", "log", "role"],
    writes: ["log"],
    rules: ["TakesCommands"],
  },
  AppendNoOp: {
    module: "Raft",
    line: 421,
    parameters: [],
    receives: null,
    sends: [],
    reads: ["currentTerm", "log", "role"],
    writes: ["log"],
    rules: [],
  },
  SendAppendEntries: {
    module: "Raft",
    line: 429,
    parameters: ["p", "prevLogIndex", "count"],
    receives: null,
    sends: ["AppendEntriesRequest"],
    reads: ["currentTerm", "log", "role", "commitIndex", "matchIndex", "snapshotIndex"],
    writes: ["nextIndex"],
    rules: ["NextIndexChoices"],
  },
  HandleAppendEntriesRequest: {
    module: "Raft",
    line: 452,
    parameters: ["m"],
    receives: "AppendEntriesRequest",
    sends: ["AppendEntriesResponse"],
    reads: ["currentTerm", "log", "role", "commitIndex"],
    writes: ["currentTerm", "votedFor", "log", "role", "commitIndex", "votesGranted", "nextIndex", "matchIndex", "round", "confirmedRound", "reads"],
    rules: ["TermIsLarger", "VoteInLargerTerm", "TermIsStale", "RoleUnderLeader", "MayBeOverwritten", "PreviousEntryExists", "PreviousTermMatches", "EntriesAgree", "LogBeforeConflict", "AcknowledgedIndex", "CommitIndexWithin", "CommitIndexAfter"],
  },
  HandleAppendEntriesResponse: {
    module: "Raft",
    line: 483,
    parameters: ["m"],
    receives: "AppendEntriesResponse",
    sends: [],
    reads: ["currentTerm", "log", "role", "matchIndex"],
    writes: ["currentTerm", "votedFor", "role", "votesGranted", "nextIndex", "matchIndex", "round", "confirmedRound", "reads"],
    rules: ["TermIsLarger", "RoleInLargerTerm", "VoteInLargerTerm", "ResponseIsOfThisTerm", "IsAcknowledgement", "MatchIndexAfter", "NextIndexChoices"],
  },
  AdvanceCommitIndex: {
    module: "Raft",
    line: 521,
    parameters: ["index"],
    receives: null,
    sends: [],
    reads: ["currentTerm", "log", "role", "commitIndex", "lastApplied", "matchIndex"],
    writes: ["commitIndex"],
    rules: ["IsMajority", "HoldersOf", "EntryIsOfThisTerm", "ConfigurationOf", "VoterSets", "CountsPeer", "CountsItself"],
  },
  Apply: {
    module: "Raft",
    line: 529,
    parameters: ["index"],
    receives: null,
    sends: [],
    reads: ["log", "commitIndex", "lastApplied"],
    writes: ["lastApplied"],
    rules: ["MayApply"],
  },
  Restart: {
    module: "Raft",
    line: 544,
    parameters: [],
    receives: null,
    sends: [],
    reads: ["currentTerm", "votedFor", "log", "snapshotIndex"],
    writes: ["currentTerm", "votedFor", "log", "role", "commitIndex", "lastApplied", "votesGranted", "nextIndex", "matchIndex", "snapshotIndex", "round", "confirmedRound", "reads"],
    rules: ["RecoveredCurrentTerm", "RecoveredVotedFor", "RecoveredLog", "RecoveredSnapshotIndex"],
  },
  CompactLog: {
    module: "RaftSnapshots",
    line: 68,
    parameters: ["index"],
    receives: null,
    sends: [],
    reads: ["log", "lastApplied", "snapshotIndex"],
    writes: ["snapshotIndex"],
    rules: ["MayCompact"],
  },
  SendInstallSnapshot: {
    module: "RaftSnapshots",
    line: 89,
    parameters: ["p"],
    receives: null,
    sends: ["InstallSnapshotRequest"],
    reads: ["currentTerm", "log", "role", "matchIndex", "snapshotIndex"],
    writes: ["nextIndex"],
    rules: ["NextIndexChoices"],
  },
  HandleInstallSnapshotRequest: {
    module: "RaftSnapshots",
    line: 108,
    parameters: ["m"],
    receives: "InstallSnapshotRequest",
    sends: ["AppendEntriesResponse"],
    reads: ["currentTerm", "log", "role", "commitIndex"],
    writes: ["currentTerm", "votedFor", "log", "role", "commitIndex", "lastApplied", "votesGranted", "nextIndex", "matchIndex", "snapshotIndex", "round", "confirmedRound", "reads"],
    rules: ["TermIsLarger", "VoteInLargerTerm", "TermIsStale", "RoleUnderLeader", "MayBeOverwritten", "SnapshotIsNews", "SnapshotMatchesLog"],
  },
  ReadRequest: {
    module: "RaftReads",
    line: 106,
    parameters: [],
    receives: null,
    sends: [],
    reads: ["currentTerm", "log", "role", "commitIndex", "round", "reads"],
    writes: ["reads"],
    rules: ["HasCommittedInTerm", "RoundOfRead", "IndexOfRead"],
  },
  ConfirmLeadership: {
    module: "RaftReads",
    line: 117,
    parameters: [],
    receives: null,
    sends: ["ConfirmLeadershipRequest"],
    reads: ["currentTerm", "role", "round"],
    writes: ["round"],
    rules: [],
  },
  HandleConfirmLeadershipRequest: {
    module: "RaftReads",
    line: 134,
    parameters: ["m"],
    receives: "ConfirmLeadershipRequest",
    sends: ["ConfirmLeadershipResponse"],
    reads: ["currentTerm", "role"],
    writes: ["currentTerm", "votedFor", "role", "votesGranted", "nextIndex", "matchIndex", "round", "confirmedRound", "reads"],
    rules: ["TermIsLarger", "VoteInLargerTerm", "TermIsStale", "RoleUnderLeader", "MayBeOverwritten"],
  },
  HandleConfirmLeadershipResponse: {
    module: "RaftReads",
    line: 149,
    parameters: ["m"],
    receives: "ConfirmLeadershipResponse",
    sends: [],
    reads: ["currentTerm", "role", "confirmedRound"],
    writes: ["currentTerm", "votedFor", "role", "votesGranted", "nextIndex", "matchIndex", "round", "confirmedRound", "reads"],
    rules: ["TermIsLarger", "RoleInLargerTerm", "VoteInLargerTerm", "ConfirmationIsOfThisTerm"],
  },
  AnswerRead: {
    module: "RaftReads",
    line: 173,
    parameters: ["read"],
    receives: null,
    sends: [],
    reads: ["log", "role", "lastApplied", "confirmedRound", "reads"],
    writes: ["reads"],
    rules: ["IsMajority", "ConfirmersOf", "MayAnswer", "ConfigurationOf", "VoterSets", "CountsPeer", "CountsItself"],
  },
  SendTimeoutNow: {
    module: "RaftLeadership",
    line: 31,
    parameters: ["p"],
    receives: null,
    sends: ["TimeoutNow"],
    reads: ["currentTerm", "role"],
    writes: [],
    rules: [],
  },
  HandleTimeoutNow: {
    module: "RaftLeadership",
    line: 38,
    parameters: ["m"],
    receives: "TimeoutNow",
    sends: ["RequestVoteRequest"],
    reads: ["currentTerm", "log", "role"],
    writes: ["currentTerm", "votedFor", "role", "votesGranted", "round", "confirmedRound", "reads"],
    rules: ["TermOfElection"],
  },
  StepDown: {
    module: "RaftLeadership",
    line: 45,
    parameters: [],
    receives: null,
    sends: [],
    reads: ["role"],
    writes: ["role", "votesGranted", "nextIndex", "matchIndex", "round", "confirmedRound", "reads"],
    rules: [],
  },
  ChangeConfiguration: {
    module: "RaftMembership",
    line: 177,
    parameters: ["next"],
    receives: null,
    sends: [],
    reads: ["currentTerm", "log", "role", "commitIndex", "lastApplied"],
    writes: ["log"],
    rules: ["ConfigurationOf", "LatestChangeIsCommitted", "IsOneVoterApart", "OwnTermIsCommitted"],
  },
};

/**
 * Of each type of message the action that handles it, and the forms that it has: the fields of
 * each, with what they may be (`natural` from 0, `positive` from 1).
 */
export const MESSAGE = {
  RequestVoteRequest: {
    module: "Raft",
    line: 40,
    handler: "HandleRequestVoteRequest",
    forms: [{ from: "server", to: "server", term: "natural", lastLogIndex: "natural", lastLogTerm: "natural" }],
  },
  RequestVoteResponse: {
    module: "Raft",
    line: 41,
    handler: "HandleRequestVoteResponse",
    forms: [{ from: "server", to: "server", term: "natural", voteGranted: "boolean" }],
  },
  AppendEntriesRequest: {
    module: "Raft",
    line: 42,
    handler: "HandleAppendEntriesRequest",
    forms: [{ from: "server", to: "server", term: "natural", prevLogIndex: "natural", prevLogTerm: "natural", entries: "entries", leaderCommit: "natural" }],
  },
  AppendEntriesResponse: {
    module: "Raft",
    line: 43,
    handler: "HandleAppendEntriesResponse",
    forms: [{ from: "server", to: "server", term: "natural", success: "true", matchIndex: "natural" }, { from: "server", to: "server", term: "natural", success: "false", prevLogIndex: "natural", lastLogIndex: "natural" }],
  },
  InstallSnapshotRequest: {
    module: "RaftSnapshots",
    line: 25,
    handler: "HandleInstallSnapshotRequest",
    forms: [{ from: "server", to: "server", term: "natural", lastIncludedIndex: "positive", lastIncludedTerm: "natural" }],
  },
  ConfirmLeadershipRequest: {
    module: "RaftReads",
    line: 23,
    handler: "HandleConfirmLeadershipRequest",
    forms: [{ from: "server", to: "server", term: "natural", round: "positive" }],
  },
  ConfirmLeadershipResponse: {
    module: "RaftReads",
    line: 24,
    handler: "HandleConfirmLeadershipResponse",
    forms: [{ from: "server", to: "server", term: "natural", round: "natural" }],
  },
  TimeoutNow: {
    module: "RaftLeadership",
    line: 25,
    handler: "HandleTimeoutNow",
    forms: [{ from: "server", to: "server", term: "natural" }],
  },
} as const;

/** The type invariant that declares the fields of each type of message. */
export const MESSAGE_INVARIANT = {
  RequestVoteRequest: { name: "MessageTypeOK", line: 105 },
  RequestVoteResponse: { name: "MessageTypeOK", line: 105 },
  AppendEntriesRequest: { name: "MessageTypeOK", line: 105 },
  AppendEntriesResponse: { name: "MessageTypeOK", line: 105 },
  InstallSnapshotRequest: { name: "SnapshotMessageTypeOK", line: 35 },
  ConfirmLeadershipRequest: { name: "ReadMessageTypeOK", line: 51 },
  ConfirmLeadershipResponse: { name: "ReadMessageTypeOK", line: 51 },
  TimeoutNow: { name: "LeadershipMessageTypeOK", line: 27 },
} as const;

/** Of each variable what it may be, and whether it has such a value for each other server. */
export const VARIABLE = {
  currentTerm: { module: "Raft", line: 53, domain: "natural", isByPeer: false, role: null },
  votedFor: { module: "Raft", line: 54, domain: "vote", isByPeer: false, role: null },
  log: { module: "Raft", line: 55, domain: "entries", isByPeer: false, role: null },
  role: { module: "Raft", line: 61, domain: "role", isByPeer: false, role: null },
  commitIndex: { module: "Raft", line: 62, domain: "natural", isByPeer: false, role: null },
  lastApplied: { module: "Raft", line: 63, domain: "natural", isByPeer: false, role: null },
  votesGranted: { module: "Raft", line: 67, domain: "servers", isByPeer: false, role: "Candidate" },
  nextIndex: { module: "Raft", line: 71, domain: "positive", isByPeer: true, role: "Leader" },
  matchIndex: { module: "Raft", line: 72, domain: "natural", isByPeer: true, role: "Leader" },
  snapshotIndex: { module: "RaftSnapshots", line: 29, domain: "natural", isByPeer: false, role: null },
  round: { module: "RaftReads", line: 28, domain: "natural", isByPeer: false, role: "Leader" },
  confirmedRound: { module: "RaftReads", line: 29, domain: "natural", isByPeer: true, role: "Leader" },
  reads: { module: "RaftReads", line: 30, domain: "records", isByPeer: false, role: "Leader" },
} as const;

/** Where each rule is defined, and its forgotten form if that is TRUE or FALSE. */
export const RULE = {
  TermIsLarger: { module: "Raft", line: 173, without: false },
  RoleInLargerTerm: { module: "Raft", line: 176, without: null },
  VoteInLargerTerm: { module: "Raft", line: 179, without: null },
  TermIsStale: { module: "Raft", line: 182, without: false },
  TermOfElection: { module: "Raft", line: 187, without: null },
  VoteIsFree: { module: "Raft", line: 190, without: true },
  VoteIsOfThisTerm: { module: "Raft", line: 193, without: true },
  VoteIsGranted: { module: "Raft", line: 196, without: true },
  IsMajority: { module: "Raft", line: 199, without: null },
  RoleUnderLeader: { module: "Raft", line: 202, without: null },
  TakesCommands: { module: "Raft", line: 207, without: true },
  MayBeOverwritten: { module: "Raft", line: 210, without: true },
  PreviousEntryExists: { module: "Raft", line: 213, without: true },
  PreviousTermMatches: { module: "Raft", line: 216, without: true },
  EntriesAgree: { module: "Raft", line: 221, without: false },
  LogBeforeConflict: { module: "Raft", line: 227, without: null },
  AcknowledgedIndex: { module: "Raft", line: 230, without: null },
  ResponseIsOfThisTerm: { module: "Raft", line: 233, without: true },
  IsAcknowledgement: { module: "Raft", line: 236, without: true },
  MatchIndexAfter: { module: "Raft", line: 239, without: null },
  NextIndexChoices: { module: "Raft", line: 242, without: null },
  HoldersOf: { module: "Raft", line: 247, without: null },
  EntryIsOfThisTerm: { module: "Raft", line: 250, without: true },
  CommitIndexWithin: { module: "Raft", line: 253, without: null },
  CommitIndexAfter: { module: "Raft", line: 256, without: null },
  MayApply: { module: "Raft", line: 259, without: true },
  LastTermsDiffer: { module: "Raft", line: 264, without: false },
  LogIsAtLeastAsLong: { module: "Raft", line: 267, without: true },
  LogIsUpToDate: { module: "Raft", line: 270, without: true },
  RecoveredCurrentTerm: { module: "Raft", line: 276, without: null },
  RecoveredVotedFor: { module: "Raft", line: 277, without: null },
  RecoveredLog: { module: "Raft", line: 278, without: null },
  MayCompact: { module: "RaftSnapshots", line: 45, without: true },
  SnapshotIsNews: { module: "RaftSnapshots", line: 49, without: true },
  SnapshotMatchesLog: { module: "RaftSnapshots", line: 53, without: false },
  RecoveredSnapshotIndex: { module: "RaftSnapshots", line: 58, without: null },
  HasCommittedInTerm: { module: "RaftReads", line: 62, without: true },
  RoundOfRead: { module: "RaftReads", line: 65, without: null },
  IndexOfRead: { module: "RaftReads", line: 68, without: null },
  ConfirmationIsOfThisTerm: { module: "RaftReads", line: 71, without: true },
  ConfirmersOf: { module: "RaftReads", line: 74, without: null },
  MayAnswer: { module: "RaftReads", line: 77, without: true },
  ConfigurationOf: { module: "RaftMembership", line: 106, without: null },
  VoterSets: { module: "RaftMembership", line: 109, without: null },
  CountsPeer: { module: "RaftMembership", line: 114, without: null },
  CountsItself: { module: "RaftMembership", line: 117, without: true },
  LatestChangeIsCommitted: { module: "RaftMembership", line: 120, without: true },
  IsOneVoterApart: { module: "RaftMembership", line: 123, without: true },
  OwnTermIsCommitted: { module: "RaftMembership", line: 129, without: true },
} as const;
