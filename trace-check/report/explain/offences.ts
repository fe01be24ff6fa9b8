/**
 * What a server has done wrong, in a few words after its name. A report begins with them. They
 * must be true of each step that breaks the rule, so they leave the details to the lines below.
 */
import { LACK_RULES } from "../../violations/wire/obligation-rules.ts";

/** By rule or property. The words for three more rules depend on the step. */
const OF_RULE: Readonly<Record<string, string>> = {
  // Terms and elections.
  TermIsLarger: "did not adopt a larger term",
  RoleInLargerTerm: "did not become a follower in a larger term",
  VoteInLargerTerm: "kept its old vote in a larger term",
  TermOfElection: "began an election in the wrong term",
  TermGrows: "went back to an earlier term",
  KeepsShownTerm: "went back to an earlier term",
  TermsBeginWithElections: "reached a term that no election began",
  OneVoteATerm: "voted twice in one term",
  VoteIsRecorded: "granted a vote that it did not record",
  VoteIsOfThisTerm: "counted a vote of another term",
  VoteIsGranted: "counted a rejection as a vote",
  IsCandidate: "acted as a candidate when it could not be one",
  LeaderVotedForItself: "campaigned or led without its own vote",
  RoleUnderLeader: "stayed a candidate although its term has a leader",
  ClaimsOwnLog: "claimed a newer log than it has",
  LogIsUpToDate: "voted for a candidate with an older log",
  LastTermsDiffer: "compared two logs wrongly",
  LogIsAtLeastAsLong: "compared two logs wrongly",
  ElectionSafety: "led a term that has another leader",
  OneLeaderPerTerm: "led a term that has another leader",
  ContinuesStart: "led in a way that does not fit the start of the trace",
  HasWholeLog: "led on after it had lost entries",

  // Replication.
  TakesCommands: "acted as leader although it does not lead",
  FollowersIssueNoRequests: "sent a request although it does not lead",
  IsLeader: "sent an entry of a later term than its request",
  MayBeOverwritten: "let another server overwrite its log while it led",
  LeaderAppendOnly: "did not lead with one log that only grows",
  PreviousEntryExists: "accepted a request although it lacks the previous entry",
  PreviousTermMatches: "accepted a request that does not fit its log",
  EntriesAgree: "erased entries without a conflict",
  LogBeforeConflict: "did not replace conflicting entries correctly",
  LogMatching: "has an entry or a log that contradicts another of the same index and term",
  KeepsPromise: "no longer shows entries that it had to keep",
  AcknowledgedIndex: "sent a wrong acknowledgement",
  ResponseIsOfThisTerm: "counted an acknowledgement of another term",
  IsAcknowledgement: "counted a rejection as an acknowledgement",
  MatchIndexAfter: "has a wrong matchIndex",
  MatchIndexIsTrue: "has a matchIndex that no acknowledgement supports",
  MatchIndexGrows: "lowered a matchIndex",
  NextIndexChoices: "has a wrong nextIndex",
  NextIndexAboveMatchIndex: "has a wrong nextIndex",
  WasSent: "received a message that nobody sent",

  // Commits and the state machine.
  HoldersOf: "counted a server for an entry that it has not acknowledged",
  EntryIsOfThisTerm: "committed an entry of an earlier term by counting",
  OnlyOwnTermIsCounted: "committed an entry of an earlier term by counting",
  IsCommitted: "treated an entry as committed too early",
  CommitIndexWithin: "committed further than the leader's request allows",
  CommitIndexAfter: "lowered its commit index",
  CommitIndexGrows: "lowered its commit index",
  CommitIndexWithinLog: "has a commit index past the end of its log",
  CommittedOnMajority: "left a committed entry on less than a majority",
  CommittedIsDurable: "made it possible to lose a committed entry",
  LeaderCompleteness: "took a step after which a leader lacks a committed entry",
  StateMachineSafety: "disagrees with another server about a committed entry",
  OneEntryPerIndex: "contradicts a committed entry",
  MayApply: "applied an entry too early",
  AppliedIsCommitted: "applied an entry too early",
  LastAppliedGrows: "lowered lastApplied",
  AppliedInOrder: "did not apply the committed commands once and in order",
  AppliedEntriesAgree: "applied another entry than another server",
  OneStatePerIndex: "has another state than others had at the same index",

  // Restarts and snapshots.
  RecoveredCurrentTerm: "did not keep its term in a restart",
  RecoveredVotedFor: "did not keep its vote in a restart",
  RecoveredLog: "did not keep its log in a restart",
  RecoveredSnapshotIndex: "did not keep its snapshot in a restart",
  MayCompact: "put an entry into a snapshot too early",
  SnapshotIsApplied: "put an entry into a snapshot too early",
  SnapshotIsCommitted: "put an entry into a snapshot too early",
  SnapshotIsNews: "installed an outdated snapshot",
  SnapshotIndexGrows: "went back to an older snapshot",
  SnapshotMatchesLog: "has the wrong log after a snapshot",
  SnapshotHasVoters: "has a snapshot with the wrong voters",
  CompactedEntriesAgree: "took a step after which a snapshot contradicts a leader's log",

  // Disks.
  TermIsStored: "showed a term that its disk lacks",
  VoteIsStored: "gave a vote that its disk lacks",
  EntryIsStored: "is counted for an entry that its disk lacks",
  CommitIsStored: "committed an entry that too few disks have",
  VotersAreStored: "led by other voters than its log names",

  // Progress.
  MajorityElects: "stalled: a majority elected no leader",
  MajorityCommits: "stalled: it did not commit with a majority",
  FollowerGetsEntries: "stalled: it did not get the entries that it lacks",
  FollowerAnswers: "stalled: it did not answer its leader",
  FollowerAcceptsEntries: "stalled: it kept rejecting entries",
  SnapshotIsInstalled: "stalled: it got no further than a snapshot",
  StateShowsCommands: "stalled: its state lacks the new commands",
  FollowerApplies: "stalled: it did not apply its entries",
  LeaderLasts: "stalled: no leader lasted",

  // The other obligations of a chaos test.
  NoError: "had an error",
  AnswerIsApplied: "acknowledged a command that no server applied",
  ...Object.fromEntries(Object.entries(LACK_RULES).map(([name, it]) => [name, it.offence])),

  // Clients.
  OneHistory: "showed a client a wrong state",
  ReadIsFresh: "served a stale read",
  KeepsAnswer: "acknowledged a command that was lost",
  AnswerIsCommitted: "answered a client too early",
  AnswerHoldsCommand: "acknowledged a command that is not committed at that index",
  AcknowledgedIsCommitted: "contradicts an acknowledged command",
  AcknowledgedIsKept: "lost the last copy of an acknowledged command",
  RefusedCannotCommit: "rejected a command that may still be committed",
  RefusedStaysOut: "appended a command that was rejected",
  RefusedNeverRuns: "shows that a command is both rejected and committed",
  HasCommittedInTerm: "served a read before it had committed in its term",
  RoundOfRead: "confirmed a read by an earlier round",
  IndexOfRead: "gave a read the wrong index",
  ConfirmationIsOfThisTerm: "counted a confirmation of another term",
  ConfirmersOf: "served a read that no quorum had confirmed",
  LeaderIsConfirmed: "served a read that no quorum had confirmed",
  ReadHasLeader: "served a read without asking a leader",
  MayAnswer: "served a read before it had applied enough",
  ReadsAreApplied: "served a read before it had applied enough",
  ReadSeesCommitIndex: "served a read that may miss committed entries",
  ReadSeesEarlierTerms: "served a read that may miss committed entries",
  ReadsSeeWhatWasCommitted: "has a read that misses committed entries",
  ReadsAreFresh: "served a stale read",
  OnlyLeadersHaveReads: "kept a read after it had stepped down",

  // Members.
  ConfigurationOf: "used the wrong configuration",
  VoterSets: "decided without a majority of each set of voters",
  CountsPeer: "counted a server that is not a voter",
  CountsItself: "counted itself although it is not a voter",
  LatestChangeIsCommitted: "changed the voters before the last change was committed",
  OneChangeAtATime: "has two changes of the voters under way",
  OwnTermIsCommitted: "changed the voters before it had committed in its term",
  IsOneVoterApart: "changed too many voters at once",
  SuccessiveMajoritiesMeet: "changed too many voters at once",
  BeginsJointPhase: "began a joint phase whose quorums miss the old ones",
  EndsJointPhase: "ended a joint phase with quorums that miss the old ones",
  MayFollow: "appended a configuration that cannot follow the present one",
  MayGoOn: "completed a joint phase too early",
  MayGoBack: "cancelled a joint phase too early",
  AtMostOneChangeIsUnapplied: "led with two changes of the voters that it had not applied",
  EveryChangeIsApplied: "changed the voters before it had applied the last change",
  UsesMajorities: "changed the voters with other quorums than majorities",
  StoresCommands: "led or sent a snapshot although it is a witness",
  CommandIsStored: "committed an entry that only witnesses have",

  // The guards of a step trace that have no name in the spec.
  role: "took a step that its role does not allow",
  index: "used an index that is out of range",
  prevLogIndex: "sent entries that its log does not hold",

  // What differs, where no rule explains it.
  applied: "did not apply the committed commands once and in order",
  sent: "sent other messages than Raft allows",
  log: "has another log than its steps give",
};

/** What a server has done wrong. Two failures of one rule are different bugs if their kinds differ. */
export interface Offence {
  readonly kind:
    | "breaksRule"
    | "obeysEarlierTerm"
    | "usesWrongTerm"
    | "forgetsVote"
    | "votesTwice"
    | "changesVote"
    | "leadsWithoutQuorum"
    | "commitsWithoutQuorum"
    | "decidesWithoutQuorum"
    | "wrongLogging"
    | "wrongValue"
    | "unknown";
  readonly words: string;
}

/** What the words need of a failing step. */
export interface FailingStep {
  readonly action: string;
  readonly vote?: "granted" | "rejected" | "forgotten" | undefined;
  readonly state: { readonly currentTerm: number } | null;
  readonly received: { readonly term?: unknown } | null;
}

/** The offence of a step that breaks this rule. Undefined for a rule of the user's own. */
export function describeOffence(rule: string, step: FailingStep): Offence | undefined {
  if (rule === "VoteIsFree") return describeSecondVote(step);
  if (rule === "TermIsStale") return describeStaleTerm(step);
  if (rule === "IsMajority") return describeMinority(step);
  const words = Object.hasOwn(OF_RULE, rule) ? OF_RULE[rule] : undefined;
  return words === undefined ? undefined : { kind: "breaksRule", words };
}

function describeStaleTerm({ state, received }: FailingStep): Offence {
  return state !== null && Number(received?.term) < state.currentTerm
    ? { kind: "obeysEarlierTerm", words: "obeyed a request of an earlier term" }
    : { kind: "usesWrongTerm", words: "handled a message in the wrong term" };
}

function describeSecondVote({ action, vote, state, received }: FailingStep): Offence {
  const isKnown = state !== null && (received?.term ?? state.currentTerm) === state.currentTerm;
  const term = isKnown ? `term ${state.currentTerm}` : "one term";
  if (vote === "forgotten") return { kind: "forgetsVote", words: `forgot its vote in ${term}` };

  return action === "HandleRequestVoteRequest" && vote !== "rejected"
    ? { kind: "votesTwice", words: `voted twice in ${term}` }
    : { kind: "changesVote", words: `changed its vote in ${term}` };
}

function describeMinority({ action }: FailingStep): Offence {
  if (action === "BecomeLeader")
    return { kind: "leadsWithoutQuorum", words: "became leader without enough votes" };
  if (action === "AdvanceCommitIndex")
    return { kind: "commitsWithoutQuorum", words: "committed an entry without a quorum" };
  return { kind: "decidesWithoutQuorum", words: "decided without a quorum" };
}
