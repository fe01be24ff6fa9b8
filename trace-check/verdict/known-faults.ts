/**
 * The findings of docs/findings.md that a check can recognize. That never changes a verdict.
 * A finding is left out if its failure looks like that of many other mistakes.
 */

/** Users' files of expectations have these names, so they must stay. */
export const KNOWN_FAULTS = {
  replacedLeaderSends: {
    library: "hashicorp/raft and openraft 0.9",
    cause: "a replaced leader sends its new log under its old term",
  },
  keepsConflictingTail: {
    library: "hashicorp/raft and Apache Ratis",
    cause: "a follower keeps entries that conflict with a snapshot",
  },
  lateSnapshotResetsMembers: {
    library: "hashicorp/raft and Apache Ratis",
    cause: "a late snapshot sets the members back, and that server then uses the old ones",
  },
  grantsTornVote: {
    library: "hashicorp/raft",
    cause: "a crash between the two writes of a vote gives that vote to an earlier candidate",
  },
  nonVoterConfirmsRead: {
    library: "hashicorp/raft",
    cause: "VerifyLeader counts a server that does not vote",
  },
  oldReplyConfirmsRead: {
    library: "hashicorp/raft, raft-rs and dragonboat",
    cause: "the reply to an earlier request confirms a read",
  },
  jointPhaseEndsEarly: {
    library: "Apache Ratis",
    cause: "a new leader ends a joint phase before that is committed",
  },
  oldSnapshotErases: {
    library: "raft-rs",
    cause: "after request_snapshot, an older snapshot erases acknowledged entries",
  },
  acknowledgesStaleLog: {
    library: "jgroups-raft",
    cause: "a follower acknowledges the end of its own stale log",
  },
  resumesWithoutSent: {
    library: "an old alpha of openraft",
    cause: "a leader crashes, and resumes its term without an entry that it has sent",
  },
  campaignsBeforeStoring: {
    library: "etcd's raft and raft-rs",
    cause: "with asynchronous writes, a server that campaigns sends before it has stored its term",
  },
} as const;

export type KnownFault = keyof typeof KNOWN_FAULTS;
