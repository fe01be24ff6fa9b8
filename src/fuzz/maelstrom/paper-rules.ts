/** The rules of the paper's Figures 2 and 13, each with the ways into the state in which it decides. */

/** By rule, and then by the name of a way in the JSON report. */
export const PAPER_RULES = {
  "currentTerm is persistent": {
    restartAfterOwnTerm: "a server restarts in the term of its own campaign",
    restartAfterLearntTerm: "a server restarts in a term in which it has not voted",
  },
  "votedFor is persistent": {
    rivalAfterRestart: "a second candidate asks a voter that has restarted",
    rivalAfterOwnRestart: "a rival asks a candidate that has restarted",
  },
  "the log is persistent": {
    campaignAfterFollowing: "a follower restarts with entries, and campaigns",
    campaignAfterLeading: "a leader restarts with entries, and campaigns",
  },
  "RequestVote 1: reject an old term": {
    oldCandidate: "a candidate of an old term asks a server that has not voted",
  },
  "RequestVote 2: one vote in a term": {
    rivalInNewTerm: "a second candidate asks a voter that learnt the term with its vote",
    rivalInKnownTerm: "a second candidate asks a voter that knew the term before its vote",
    rivalOfCandidate: "a rival asks a candidate",
    rivalAfterLeader: "a second candidate asks a voter that has heard from the leader",
  },
  "RequestVote 2: the log is up to date": {
    shorterLog: "a candidate's log ends in the voter's last term, but is shorter",
    olderLog: "a candidate's log is as long or longer, but ends in an earlier term",
  },
  "AppendEntries 1: reject an old term": {
    oldLeader: "a request of an old term fits the follower's log",
  },
  "AppendEntries 2: the previous entry matches": {
    previousMissing: "the follower's log ends before prevLogIndex",
    previousDiffers: "the follower has another term at prevLogIndex",
  },
  "AppendEntries 3: delete only conflicting entries": {
    conflict: "an entry conflicts with the follower's",
    oldHeartbeat: "a heartbeat ends before entries that its leader has sent already",
    oldEntries: "uncommitted entries arrive again, after later ones",
  },
  "AppendEntries 4: append only new entries": {
    overlap: "a request has entries that the follower has, and new ones",
  },
  "AppendEntries 5: commit up to the last new entry": {
    commitBeyondRequest: "leaderCommit and the follower's log both go beyond the request",
  },
  "all servers: apply in order": {
    commitJumps: "a follower learns of several commits at once",
  },
  "all servers: follow a larger term": {
    termFromCandidate: "a leader gets a RequestVote of a larger term",
    termFromLeader: "a leader gets a request of a later leader",
    termFromReply: "a leader gets a reply of a larger term",
    termFromVoter: "a candidate gets a reply of a larger term",
  },
  "followers and candidates: campaign after a timeout": {
    followerTimesOut: "a follower campaigns",
    candidateTimesOut: "a candidate campaigns again",
  },
  "candidates: lead only with a majority": {
    oneVoteShort: "a candidate times out with one vote too few",
    lateVote: "a candidate gets a vote of its earlier election",
    rejection: "a candidate is rejected in its own term",
  },
  "candidates: follow a leader": {
    rivalLeads: "a candidate gets a request of the leader of its term",
  },
  "leaders: nextIndex and matchIndex": {
    mismatch: "a follower rejects entries",
    logHasGrown: "an acknowledgement arrives when the leader's log has grown",
    oldAcknowledgement: "a leader gets an acknowledgement of its earlier term",
  },
  "leaders: commit by a majority, in the own term": {
    oneCopyShort: "a leader sends again an entry that lacks one acknowledgement",
    inheritedEntry: "a majority has an uncommitted entry of an earlier term, and none of this term",
  },
  "InstallSnapshot 1: reject an old term": {
    snapshotOfOldTerm: "a snapshot of an old term arrives",
  },
  "InstallSnapshot 5: keep the latest snapshot": {
    oldSnapshot: "a snapshot ends before the follower's commit index",
    campaignAfterSnapshot: "a follower restarts just after a snapshot, and campaigns",
  },
  "InstallSnapshot 6: retain the entries that follow": {
    snapshotOfPrefix: "a new snapshot matches the follower's log, which goes further",
  },
  "InstallSnapshot 7 and 8: replace the log and the state": {
    snapshotBeyondLog: "a snapshot goes beyond the follower's log",
    snapshotOverConflict: "a snapshot conflicts with the follower's log, which goes further",
  },
} as const;

type Rules = typeof PAPER_RULES;
export type Way = { [Rule in keyof Rules]: keyof Rules[Rule] }[keyof Rules];
/** How often each way occurred. */
export type WayCounts = Record<Way, number>;

export const WAYS = Object.values(PAPER_RULES).flatMap(Object.keys) as readonly Way[];
