/**
 * The names of well-known libraries, from their own message types. Case and punctuation do not
 * count, because each encoder has its own. A row can fail a trace, so it asks for exact evidence.
 */
import type { MessageKind } from "../../kernel/canonical.ts";

/**
 * The library's names for a type, or "" for any name of this kind. Then its kind and its entries.
 * An entry that ends in "?" is not needed to recognise the row.
 */
type Row = readonly [types: string, kind: MessageKind | "entry" | "state", entries?: string];

export interface Library {
  readonly name: string;
  /** A message with one of these fields may leave out others. Else it needs all that its row reads. */
  readonly signs?: string;
  /** A message whose type is a number needs all of these fields. */
  readonly signsOfNumbers?: string;
  /** The fields that any of its messages may have, and that say nothing unless a row reads them. */
  readonly ignored: string;
  /** The types of its entries that change the members. */
  readonly changes?: readonly string[];
  /** The fields of its entries besides term and index, and the entries of a mapping for them. */
  readonly entries?: readonly [fields: string, entries: string];
  readonly rows: readonly Row[];
}

// biome-ignore format: one row a line
export const LIBRARIES: readonly Library[] = [
  {
    // raftpb/raft.proto, and proto/eraftpb.proto
    name: "etcd-io/raft or raft-rs",
    entries: ["type entryType data context syncLog", "payload=data empty=!data"],
    changes: ["1", "2", "EntryConfChange", "EntryConfChangeV2"],
    signs: "index logTerm commit reject msgType",
    signsOfNumbers: "index logTerm rejectHint",
    ignored: "index logTerm entries vote snapshot reject rejectHint context responses requestSnapshot priority deprecatedPriority",
    rows: [
      ["MsgApp MsgAppend 3", "AppendEntriesRequest", "prevLogIndex=index|0 prevLogTerm=logTerm|0 leaderCommit=commit|0"],
      ["MsgAppResp MsgAppendResponse 4", "AppendEntriesResponse", "success=!reject matchIndex=index|0"],
      ["MsgVote MsgRequestVote 5", "RequestVoteRequest", "lastLogIndex=index|0 lastLogTerm=logTerm|0"],
      ["MsgVoteResp MsgRequestVoteResponse 6", "RequestVoteResponse", "voteGranted=!reject"],
      ["MsgSnap MsgSnapshot 7", "InstallSnapshotRequest", "lastIncludedIndex=snapshot.metadata.index lastIncludedTerm=snapshot.metadata.term"],
      ["MsgHeartbeat 8", "AppendEntriesRequest", "leaderCommit=commit|0"],
      ["MsgHeartbeatResp MsgHeartbeatResponse 9", "AppendEntriesResponse", "success=!reject matchIndex=index|0"],
      ["17 18", "PreVote"],
      ["MsgProp MsgPropose MsgTransferLeader MsgReadIndex MsgReadIndexResp 2 13 14 15 16", "Other"],
    ],
  },
  {
    // raftpb/raft.proto
    name: "dragonboat",
    entries: ["Type Key ClientID SeriesID RespondedTo Cmd", "payload=Cmd empty=!Cmd"],
    changes: ["1", "ConfigChangeEntry"],
    signs: "hintHigh",
    signsOfNumbers: "logIndex logTerm hint",
    ignored: "clusterId shardId logIndex logTerm reject hint hintHigh entries snapshot",
    rows: [
      ["Replicate 12", "AppendEntriesRequest", "prevLogIndex=logIndex prevLogTerm=logTerm leaderCommit=commit"],
      ["ReplicateResp 13", "AppendEntriesResponse", "success=!reject matchIndex=logIndex"],
      ["RequestVote 14", "RequestVoteRequest", "lastLogIndex=logIndex lastLogTerm=logTerm"],
      ["RequestVoteResp 15", "RequestVoteResponse", "voteGranted=!reject"],
      ["InstallSnapshot 16", "InstallSnapshotRequest", "lastIncludedIndex=snapshot.index lastIncludedTerm=snapshot.term"],
      ["Heartbeat 17", "AppendEntriesRequest", "leaderCommit=commit ignore=hint"],
      ["HeartbeatResp 18", "AppendEntriesResponse", "success=!reject matchIndex=logIndex|0 ignore=hint"],
      ["26 27", "PreVote"],
      ["NoOP Propose ReadIndex ReadIndexResp Quiesce SnapshotReceived LeaderTransfer RateLimit 4 7 19 20 21 22 23 24 25", "Other"],
    ],
  },
  {
    // commands.go
    name: "hashicorp/raft",
    entries: ["Type Data Extensions AppendedAt", "payload=Data empty=!Data"],
    changes: ["5", "LogConfiguration"],
    ignored: "RPCHeader ProtocolVersion Addr LeadershipTransfer Peers SnapshotVersion ConfigurationIndex Size",
    rows: [
      ["", "AppendEntriesRequest", "prevLogIndex=PrevLogEntry leaderCommit=LeaderCommitIndex"],
      ["", "AppendEntriesResponse", "ignore=LastLog ignore=NoRetryBackoff"],
      ["", "RequestVoteRequest", "ignore=LeadershipTransfer"],
      ["", "RequestVoteResponse", "ignore=ProtocolVersion ignore=Addr"],
      ["", "InstallSnapshotResponse", "ignore=ProtocolVersion ignore=Addr"],
      ["InstallSnapshotRequest", "InstallSnapshotRequest", "lastIncludedIndex=LastLogIndex lastIncludedTerm=LastLogTerm"],
    ],
  },
  {
    // req_msg.hxx, resp_msg.hxx
    name: "NuRaft",
    entries: ["value_type buf timestamp crc32", "payload=buf empty=!buf"],
    changes: ["2", "conf"],
    ignored: "commit_idx log_entries next_idx next_batch_size_hint_in_bytes ctx result_code",
    rows: [
      ["request_vote_request", "RequestVoteRequest", "lastLogIndex=last_log_idx"],
      ["request_vote_response", "RequestVoteResponse", "voteGranted=accepted ignore=next_idx"],
      ["append_entries_request", "AppendEntriesRequest", "prevLogIndex=last_log_idx prevLogTerm=last_log_term leaderCommit=commit_idx entries=log_entries"],
      ["append_entries_response", "AppendEntriesResponse", "success=accepted matchIndex=next_idx-1"],
      ["", "state", "lastLogIndex=last_log_idx commitIndex=quick_commit_index"],
    ],
  },
  {
    // raft.proto, and rpc.proto
    name: "braft or SOFAJRaft",
    entries: ["type data data_len checksum", "payload=data empty=type=ENTRY_TYPE_NO_OP"],
    changes: ["3", "ENTRY_TYPE_CONFIGURATION"],
    ignored: "group_id server_id peer_id data meta uri",
    rows: [
      ["", "RequestVoteRequest", "ignore=group_id ignore=server_id"],
      ["", "AppendEntriesRequest", "leaderCommit=committed_index ignore=group_id"],
      ["", "InstallSnapshotRequest", "lastIncludedIndex=meta.last_included_index lastIncludedTerm=meta.last_included_term"],
    ],
  },
  {
    // raft/message/
    name: "openraft",
    ignored: "vote last_log_id prev_log_id leader_commit log_id committed meta offset data",
    rows: [
      ["", "RequestVoteRequest", "term=vote.leader_id.term lastLogIndex=last_log_id.index|0 lastLogTerm=last_log_id.leader_id.term|0"],
      ["", "AppendEntriesRequest", "term=vote.leader_id.term prevLogIndex=prev_log_id.index|0 prevLogTerm=prev_log_id.leader_id.term|0 leaderCommit=leader_commit.index|0"],
      ["", "InstallSnapshotRequest", "term=vote.leader_id.term lastIncludedIndex=meta.last_log_id.index lastIncludedTerm=meta.last_log_id.leader_id.term"],
      ["", "RequestVoteResponse", "term=vote.leader_id.term"],
      ["", "AppendEntriesResponse", "term=vote.leader_id.term"],
      ["", "InstallSnapshotResponse", "term=vote.leader_id.term"],
      ["", "entry", "term=log_id.leader_id.term index=log_id.index command=payload.Normal? empty=payload=Blank? configuration.voterSets=payload.Membership.configs?"],
      ["", "state", "votedFor=vote.leader_id.voted_for commitIndex=committed.index|0"],
    ],
  },
  {
    name: "MIT's lab",
    ignored: "",
    rows: [["", "state", "snapshotIndex=lastIncludedIndex snapshotTerm=lastIncludedTerm?"]],
  },
];
