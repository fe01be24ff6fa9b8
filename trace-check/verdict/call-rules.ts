/** What each rule reads in a handler trace. `violations/wire/rules.ts` has that for a wire trace. */
import type { Value } from "./doubt.ts";

/**
 * Some values, and the rules that read exactly those. A test demands a place for each rule and each
 * property. A name in lower case is a logged field that differs from the spec's, or `notSent`.
 *
 * A message about the log can change a term or a role. An applied command stands for an entry that no
 * line has shown yet, so each property that compares entries reads it.
 */
const READERS: readonly (readonly [values: readonly Value[], rules: string])[] = [
  [["term"], "TermGrows OneLeaderPerTerm"],
  [
    ["term", "log"],
    `KeepsShownTerm RecoveredCurrentTerm TermIsLarger TermIsStale RoleInLargerTerm
    RoleUnderLeader RequestIsOfThisTerm ResponseIsOfThisTerm IsLeader LedThisTerm
    FollowersIssueNoRequests CampaignsOnce`,
  ],
  [
    ["vote"],
    `VoteIsFree VoteInLargerTerm VoteIsOfThisTerm VoteIsGranted VoteIsRecorded
    LeaderVotedForItself RecoveredVotedFor TermOfElection`,
  ],
  [["vote", "logEnd"], "LogIsUpToDate"],
  [
    ["log"],
    `IsCandidate TakesCommands AcknowledgedIndex CommandIsStored Conflicts ContinuesStart
    EntriesAgree ExtendsLog HasWholeLog IsAcknowledgement KeepsPromise LeaderAppendOnly
    LogBeforeConflict LogMatching MatchIndexAfter MatchIndexIsTrue Matches MayBeOverwritten
    NextIndexChoices PreviousEntryExists PreviousTermMatches RecoveredLog StoresCommands
    AllServersHold CommitIndexAfter CommitIndexWithin CommitIsNotAhead EntryIsOfThisTerm
    HoldersOf WasCommittedBy MayCompact MaySendSnapshot RecoveredSnapshotIndex
    SnapshotIsComplete SnapshotIsNews SnapshotMatchesLog ReadHasLeader AcknowledgedIsKept
    ConfirmationIsOfThisTerm ConfirmersOf EarlierTermsEndAt HasCommittedInTerm IndexOfRead
    MayAnswer ReadEntryIsCommitted ReadSeesCommitIndex ReadSeesEarlierTerms RefusedCannotCommit
    RefusedStaysOut RoundOfRead lastIncludedTerm`,
  ],
  [["log", "logEnd"], "LastTermsDiffer LogIsAtLeastAsLong lastLogIndex lastLogTerm"],
  [["log", "claimedEntry"], "ClaimsOwnLog"],
  [["receivedVotes", "voters"], "IsMajority"],
  [["log", "receivedVotes", "voters"], "MayElect"],
  [
    ["log", "acknowledgements"],
    `MayCommit IsCommitted LatestChangeIsCommitted OwnTermIsCommitted AnswerIsCommitted`,
  ],
  [["log", "appliedCommand"], "OneEntryPerIndex"],
  [["log", "acknowledgements", "receivedCommit", "lastApplied", "appliedIndex"], "MayApply"],
  [["log", "lastApplied"], "LastAppliedGrows"],
  [["log", "appliedOrder", "appliedCommand"], "AppliedInOrder"],
  [["digest"], "OneStatePerIndex"],
  [
    ["log", "voters"],
    `VoterSets IsOneVoterApart BeginsJointPhase EndsJointPhase MayFollow MayGoBack MayGoOn
    ConfigurationOf CountsItself CountsPeer UsesMajorities LeaderIsConfirmed`,
  ],
  [["log", "answer"], "AnswerHoldsCommand"],
  [["log", "answer", "appliedCommand"], "AcknowledgedIsCommitted"],
  [["log", "attempts"], "RefusedNeverRuns ReadsAreFresh"],
  [["log", "appliedIndex"], "ReadsAreApplied"],
  [["log", "request"], "sent"],
  [["log", "sending"], "notSent"],
];

export const READS_OF_CALLS: Readonly<Record<string, readonly Value[]>> = Object.fromEntries(
  READERS.flatMap(([values, rules]) => rules.split(/\s+/).map((rule) => [rule, values])),
);

/** Any other field, a guard without a name and a difference from the paper count as about the log. */
export function listReads(name: string): readonly Value[] {
  return READS_OF_CALLS[name] ?? ["log"];
}
