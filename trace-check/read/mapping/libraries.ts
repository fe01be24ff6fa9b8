/**
 * The names of well-known libraries, from their own message types. Case and punctuation do not
 * count, because each encoder has its own. A row can fail a trace, so it asks for exact evidence.
 */
import type { MessageKind } from "../../kernel/read/canonical.ts";
import { readPath } from "../../kernel/read/notation.ts";

/**
 * The library's names for a type, or "" for any name of this kind. Then its kind and its entries.
 * An entry that ends in "?" is not needed to recognise the row. One that begins with "a/" is only
 * for messages that have the field a.
 */
export type Row = readonly [
  types: string,
  kind: MessageKind | "entry" | "state" | "applied",
  entries?: string,
];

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
  /** Whether each new leader writes one such entry, which changes nothing. */
  readonly repeatsMembers?: true;
  /** The field of its messages with their receiver's address, and the fields of an entry with the voter sets. */
  readonly members?: readonly [address: string, sets: string];
  /** The fields of its entries besides term and index, and the entries of a mapping for them. */
  readonly entries?: readonly [fields: string, entries: string];
  readonly rows: readonly Row[];
  /** What a message does that no mapping can say. `earlier` is its sender's last one with a `vote`. */
  findLimit?(message: unknown, earlier: unknown): string | false;
}

const read = (object: unknown, path: string) => readPath(object, path.split("."));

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
      ["MsgProp MsgPropose MsgTransferLeader MsgReadIndex MsgReadIndexResp MsgForgetLeader 2 13 14 15 16 23", "Other"],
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
    entries: ["value_type val_type buf timestamp timestamp_us has_crc32 crc32", "payload=buf empty=!buf"],
    changes: ["2", "conf"],
    repeatsMembers: true,
    ignored: "commit_idx log_entries next_idx next_batch_size_hint_in_bytes ctx result_code extra_flags",
    rows: [
      ["request_vote_request", "RequestVoteRequest", "lastLogIndex=last_log_idx"],
      ["request_vote_response", "RequestVoteResponse", "voteGranted=accepted ignore=next_idx"],
      ["append_entries_request", "AppendEntriesRequest", "prevLogIndex=last_log_idx prevLogTerm=last_log_term leaderCommit=commit_idx entries=log_entries"],
      ["append_entries_response", "AppendEntriesResponse", "success=accepted matchIndex=next_idx-1"],
      ["join_cluster_request leave_cluster_request add_server_request remove_server_request", "Other", "ignore=commit_idx"],
      ["join_cluster_response leave_cluster_response add_server_response remove_server_response", "Other", "ignore=next_idx"],
      ["", "state", "lastLogIndex=last_log_idx commitIndex=quick_commit_index"],
    ],
  },
  {
    // raft.proto, and rpc.proto
    name: "braft or SOFAJRaft",
    entries: ["type command data data_len checksum peers old_peers learners old_learners", "payload=data empty=type=ENTRY_TYPE_NO_OP"],
    changes: ["3", "ENTRY_TYPE_CONFIGURATION"],
    repeatsMembers: true,
    members: ["peer_id", "old_peers,peers"],
    ignored: "group_id server_id peer_id data meta uri disrupted_leader disrupted previous_term rejected_by_lease",
    rows: [
      ["", "RequestVoteRequest", "ignore=group_id ignore=server_id"],
      ["", "RequestVoteResponse", "ignore=disrupted"],
      ["", "RequestVoteResponse", "ignore=rejected_by_lease"],
      ["", "AppendEntriesResponse", "ignore=readonly"],
      ["", "AppendEntriesRequest", "leaderCommit=committed_index ignore=group_id entries.command=data/data_len?"],
      ["", "InstallSnapshotRequest", "lastIncludedIndex=meta.last_included_index lastIncludedTerm=meta.last_included_term"],
    ],
  },
  {
    // raft/message/. With one leader in a term, the leader_id of an entry is only a number.
    name: "openraft",
    ignored: "vote last_log_id prev_log_id leader_commit log_id committed meta offset data leadership_transfer_from",
    findLimit(message, earlier) {
      const rise = (it: string) => Number(read(message, `vote.leader_id.${it}`)) - Number(read(earlier, `vote.leader_id.${it}`));
      return rise("term") === 0 && rise("node_id") > 0 && "a server follows a second candidate of one term, which has a larger id";
    },
    rows: [
      ["", "RequestVoteRequest", "term=vote.leader_id.term lastLogIndex=last_log_id.index|0 lastLogTerm=last_log_id.leader_id.term|0? lastLogTerm=last_log_id.leader_id"],
      ["", "AppendEntriesRequest", "term=vote.leader_id.term prevLogIndex=prev_log_id.index|0 prevLogTerm=prev_log_id.leader_id.term|0? prevLogTerm=prev_log_id.leader_id leaderCommit=leader_commit.index|0"],
      ["", "InstallSnapshotRequest", "term=vote.leader_id.term lastIncludedIndex=meta.last_log_id.index lastIncludedTerm=meta.last_log_id.leader_id.term? lastIncludedTerm=meta.last_log_id.leader_id"],
      ["", "RequestVoteResponse", "term=vote.leader_id.term"],
      ["", "AppendEntriesResponse", "term=vote.leader_id.term"],
      ["SnapshotResponse", "InstallSnapshotResponse", "term=vote.leader_id.term"],
      ["", "InstallSnapshotResponse", "term=vote.leader_id.term"],
      ["", "entry", "term=log_id.leader_id.term? term=log_id.leader_id index=log_id.index command=payload.Normal? empty=payload=Blank? configuration.voterSets=payload.Membership.configs?"],
      ["", "state", "votedFor=vote.leader_id.voted_for commitIndex=committed.index|0"],
    ],
  },
  {
    // Raft.proto. The first entry has index 0, and JsonFormat may leave out a 0.
    name: "Apache Ratis",
    ignored: "serverRequest serverReply shouldShutdown lastEntry initializing commitInfos nextIndex result followerCommit isHearbeat snapshotChunk lastRaftConfigurationLogEntryProto requestIndex snapshotIndex",
    entries: ["stateMachineLogEntry configurationEntry metadataEntry", "payload=stateMachineLogEntry empty=!stateMachineLogEntry"],
    findLimit(message) {
      const entries = [read(message, "entries")].flat();
      if (entries.some((it) => read(it, "configurationEntry.oldPeers.0"))) return "an entry changes the members";
      return !read(message, "previousLog") && Number(read(entries, "0.index")) > 1 && "entries without previousLog follow a snapshot";
    },
    rows: [
      ["", "RequestVoteRequest", "ignore=serverRequest term=candidateTerm|0? candidateLastEntry/lastLogIndex=candidateLastEntry.index|0? lastLogIndex=candidateLastEntry.index|-1? lastLogTerm=candidateLastEntry.term|0?"],
      ["", "RequestVoteResponse", "ignore=serverReply term=term|0? voteGranted=serverReply.success=true?"],
      ["", "AppendEntriesRequest", "ignore=serverRequest term=leaderTerm previousLog/prevLogIndex=previousLog.index|0? prevLogIndex=previousLog.index|-1? prevLogTerm=previousLog.term|0? leaderCommit=leaderCommit|0?"],
      ["", "AppendEntriesResponse", "ignore=serverReply success=serverReply.success=true?"],
      ["", "InstallSnapshotRequest", "ignore=serverRequest term=leaderTerm lastIncludedIndex=snapshotChunk.termIndex.index lastIncludedTerm=snapshotChunk.termIndex.term done=snapshotChunk.done=true?"],
      ["", "InstallSnapshotResponse", "ignore=serverReply success=serverReply.success=true?"],
    ],
  },
  {
    // The lab fixes only ApplyMsg. Solutions take their other names from the paper.
    name: "MIT's lab",
    ignored: "",
    rows: [
      ["", "state", "snapshotIndex=lastIncludedIndex snapshotTerm=lastIncludedTerm?"],
      ["", "applied", "index=CommandIndex ignore=CommandValid ignore=CommandTerm? ignore=SnapshotValid? ignore=Snapshot? ignore=SnapshotTerm? ignore=SnapshotIndex?"],
    ],
  },
];
