/** The names of etcd-io/raft's tracer. It logs the number of entries in place of their list. */

import { Mapping } from "./mapping.ts";
import { writePath } from "./notation.ts";

const TYPES = {
  MsgVote: "RequestVoteRequest lastLogIndex=index lastLogTerm=logTerm ignore=commit",
  MsgVoteResp: "RequestVoteResponse voteGranted=!reject ignore=commit",
  MsgApp: "AppendEntriesRequest prevLogIndex=index prevLogTerm=logTerm leaderCommit=commit",
  MsgAppResp: "AppendEntriesResponse success=!reject matchIndex=index ignore=commit",
  MsgHeartbeat: "AppendEntriesRequest leaderCommit=commit ignore=entries",
  MsgHeartbeatResp: "AppendEntriesResponse success=!reject matchIndex=index ignore=commit",
  // The tracer writes the end of a snapshot into `entries`.
  MsgSnap: "InstallSnapshotRequest lastIncludedIndex=entries ignore=commit",
};

const ROLES =
  "StateFollower=Follower StatePreCandidate=Follower StateCandidate=Candidate StateLeader=Leader";

export const isTraced = (type: unknown) => Object.hasOwn(TYPES, `${type}`);

/** Every message has all fields, and later versions have more. Those without an entry are unread. */
export const ETCD_MAPPING = new Mapping(
  Object.entries(TYPES).flatMap(([type, text]) =>
    text.split(" ").map((it, at) => `${type}${at === 0 ? "=" : ":"}${it}`),
  ),
  ROLES.split(" "),
  { spellField: ({ scope }, path) => [`${scope}:ignore=${writePath(path)}`] },
);
