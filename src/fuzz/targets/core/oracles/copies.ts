/** Where the simulator has its own copy of a property that the trace spec checks too. */

const COPIES: Readonly<Record<string, readonly string[]>> = {
  commitment: [
    "AppliedIsCommitted",
    "OnlyOwnTermIsCounted",
    "CommittedOnMajority",
    "LeaderCompleteness",
    "CommitIndexGrows",
    "CommitIndexWithinLog",
    "StateMachineSafety",
    "LastAppliedGrows",
    "AppliedEntriesAgree",
  ],
  elections: [
    "OneVoteATerm",
    "LeaderVotedForItself",
    "ElectionSafety",
    "TermGrows",
    "TermsBeginWithElections",
    "FollowersIssueNoRequests",
  ],
  logs: ["LeaderAppendOnly", "LogMatching"],
  members: ["CommittedIsDurable", "OneChangeAtATime", "SuccessiveMajoritiesMeet"],
  progress: ["MatchIndexGrows", "NextIndexAboveMatchIndex", "MatchIndexIsTrue"],
  reads: ["ReadsSeeWhatWasCommitted"],
  snapshots: ["SnapshotIndexGrows", "SnapshotIsApplied", "SnapshotIsCommitted"],
};

/** The file with the simulator's copy. Null for a property that only the simulator checks. */
export function findCopy(property: string): string | null {
  const found = Object.entries(COPIES).find(([, properties]) => properties.includes(property));
  return found === undefined ? null : `src/fuzz/targets/core/oracles/${found[0]}.ts`;
}
