/** Ways to log the same run. The first ones follow the message types of libraries. */
import type { Line } from "../damage/correct-runs.ts";

type Spell = (it: Line) => unknown;

export interface Style {
  /** For a RequestVote, its reply, an AppendEntries, its reply, and an InstallSnapshot. */
  readonly messages?: readonly [Spell, Spell, Spell, Spell, Spell];
  readonly entry?: Spell;
  readonly state?: Spell;
  readonly line?: Spell;
}

const TYPES =
  "RequestVoteRequest RequestVoteResponse AppendEntriesRequest AppendEntriesResponse InstallSnapshotRequest".split(
    " ",
  );
const same: Spell = (it) => it;

export function spell(
  [header, ...lines]: readonly Line[],
  { messages, entry = same, state = same, line = same }: Style,
): readonly unknown[] {
  const entries = (all: Line[] | undefined, before = 0) =>
    all?.map((it, at) => (entry === same ? it : entry({ ...it, index: before + at + 1 })));
  const message = (it: Line): unknown => {
    if (Array.isArray(it)) return it.map(message);
    const { id, from, to, term, type } = it;
    const own = (messages?.[TYPES.indexOf(type)] ?? same)({
      ...it,
      entries: entries(it.entries, it.prevLogIndex),
    });
    return { type, id, from, to, term, ...(own as Line) };
  };
  const spelled = lines.map((it) =>
    line({
      ...it,
      sent: it.sent && message(it.sent),
      received: it.received && message(it.received),
      state: it.state && state({ ...it.state, log: entries(it.state.log, it.state.snapshotIndex) }),
    }),
  );
  return [header, ...spelled];
}

const _ = undefined;
const ETCD = {
  logTerm: 0,
  index: 0,
  entries: null,
  commit: 0,
  vote: 0,
  reject: false,
  rejectHint: 0,
};
const BOAT = {
  ShardID: 1,
  LogTerm: 0,
  LogIndex: 0,
  Commit: 0,
  Reject: false,
  Hint: 0,
  HintHigh: 0,
  Entries: null,
};
const HEADER = { ProtocolVersion: 3, ID: "bjE=", Addr: "bjE=" };
const toId = (index: number, term: number) =>
  index === 0 ? null : { leader_id: { term, node_id: 0 }, index };
const toVote = ({ term }: Line) => ({
  term: _,
  vote: { leader_id: { term, node_id: 0 }, committed: true },
});

// biome-ignore format: one message a line
export const LIBRARIES: Readonly<Record<string, Style>> = {
  "etcd-io/raft": { entry: (e) => ({ Term: e.term, Index: e.index, Type: 0, Data: e.command ?? _ }), messages: [
    (m) => ({ ...ETCD, type: 5, index: m.lastLogIndex, logTerm: m.lastLogTerm }),
    (m) => ({ ...ETCD, type: 6, reject: !m.voteGranted }),
    (m) => ({ ...ETCD, type: 3, index: m.prevLogIndex, logTerm: m.prevLogTerm, entries: m.entries, commit: m.leaderCommit }),
    (m) => ({ ...ETCD, type: 4, reject: !m.success, index: m.matchIndex ?? 0 }),
    (m) => ({ ...ETCD, type: 7, snapshot: { data: "", metadata: { index: m.lastIncludedIndex, term: m.lastIncludedTerm } } })] },
  "raft-rs, without its zeros": { entry: (e) => ({ entry_type: "EntryNormal", term: e.term, index: e.index, data: e.command ?? "", context: "", sync_log: false }), messages: [
    (m) => ({ type: _, msg_type: "MsgRequestVote", index: m.lastLogIndex || _, log_term: m.lastLogTerm || _ }),
    (m) => ({ type: _, msg_type: "MsgRequestVoteResponse", reject: !m.voteGranted || _ }),
    (m) => ({ type: _, msg_type: "MsgAppend", index: m.prevLogIndex || _, log_term: m.prevLogTerm || _, entries: m.entries, commit: m.leaderCommit || _ }),
    (m) => ({ type: _, msg_type: "MsgAppendResponse", reject: !m.success || _, index: m.matchIndex || _ }),
    (m) => ({ type: _, msg_type: "MsgSnapshot", snapshot: { metadata: { index: m.lastIncludedIndex, term: m.lastIncludedTerm } } })] },
  dragonboat: { entry: (e) => ({ Term: e.term, Index: e.index, Type: 0, Key: 0, ClientID: 0, SeriesID: 0, RespondedTo: 0, Cmd: e.command }), messages: [
    (m) => ({ ...BOAT, type: "RequestVote", LogIndex: m.lastLogIndex, LogTerm: m.lastLogTerm }),
    (m) => ({ ...BOAT, type: "RequestVoteResp", Reject: !m.voteGranted }),
    (m) => ({ ...BOAT, type: "Replicate", LogIndex: m.prevLogIndex, LogTerm: m.prevLogTerm, Entries: m.entries, Commit: m.leaderCommit }),
    (m) => ({ ...BOAT, type: "ReplicateResp", Reject: !m.success, LogIndex: m.matchIndex ?? 0 }),
    (m) => ({ ...BOAT, type: "InstallSnapshot", Snapshot: { Index: m.lastIncludedIndex, Term: m.lastIncludedTerm, FileSize: 9 } })] },
  "hashicorp/raft": { entry: (e) => ({ Index: e.index, Term: e.term, Type: Number(e.command === null), Data: e.command, Extensions: null, AppendedAt: "12:00" }), messages: [
    (m) => ({ ...HEADER, Candidate: "bjE=", LastLogIndex: m.lastLogIndex, LastLogTerm: m.lastLogTerm, LeadershipTransfer: false }),
    (m) => ({ ...HEADER, Peers: null, Granted: m.voteGranted }),
    (m) => ({ ...HEADER, Leader: "bjE=", PrevLogEntry: m.prevLogIndex, PrevLogTerm: m.prevLogTerm, Entries: m.entries, LeaderCommitIndex: m.leaderCommit }),
    (m) => ({ ...HEADER, LastLog: 7, Success: m.success, NoRetryBackoff: false }),
    (m) => ({ ...HEADER, LastLogIndex: m.lastIncludedIndex, LastLogTerm: m.lastIncludedTerm, Configuration: "AA==", ConfigurationIndex: 1, Size: 9 })] },
  NuRaft: { entry: (e) => ({ term: e.term, value_type: "app_log", buf: e.command }), messages: [
    (m) => ({ type: "request_vote_request", last_log_idx: m.lastLogIndex, last_log_term: m.lastLogTerm, commit_idx: 0, log_entries: [] }),
    (m) => ({ type: "request_vote_response", accepted: m.voteGranted, next_idx: 0 }),
    (m) => ({ type: "append_entries_request", last_log_idx: m.prevLogIndex, last_log_term: m.prevLogTerm, log_entries: m.entries, commit_idx: m.leaderCommit }),
    (m) => ({ type: "append_entries_response", accepted: m.success, next_idx: (m.matchIndex ?? 0) + 1 }), same] },
  SOFAJRaft: { entry: (e) => ({ term: e.term, type: e.command === null ? "ENTRY_TYPE_NO_OP" : "ENTRY_TYPE_DATA", data: e.command ?? _ }), messages: [
    (m) => ({ groupId: "g", serverId: "a:1", lastLogIndex: `${m.lastLogIndex}`, lastLogTerm: `${m.lastLogTerm}`, preVote: false }),
    (m) => ({ granted: m.voteGranted }),
    (m) => ({ groupId: "g", prevLogIndex: m.prevLogIndex, prevLogTerm: m.prevLogTerm, entries: m.entries, committedIndex: `${m.leaderCommit}` }),
    (m) => ({ success: m.success }),
    (m) => ({ groupId: "g", uri: "", meta: { lastIncludedIndex: m.lastIncludedIndex, lastIncludedTerm: m.lastIncludedTerm, peers: [] } })] },
  openraft: { entry: (e) => ({ log_id: toId(e.index, e.term), payload: e.command === null ? "Blank" : { Normal: e.command } }), messages: [
    (m) => ({ ...toVote(m), type: "VoteRequest", last_log_id: toId(m.lastLogIndex, m.lastLogTerm) }),
    (m) => ({ ...toVote(m), type: "VoteResponse", vote_granted: m.voteGranted }),
    (m) => ({ ...toVote(m), prev_log_id: toId(m.prevLogIndex, m.prevLogTerm), entries: m.entries, leader_commit: toId(m.leaderCommit, 1) }),
    (m) => ({ ...toVote(m), success: m.success, conflict: false }),
    (m) => ({ ...toVote(m), meta: { last_log_id: toId(m.lastIncludedIndex, m.lastIncludedTerm) }, offset: 0, done: true })] },
  "openraft, with one leader in a term": { entry: (e) => ({ log_id: { leader_id: e.term, index: e.index }, payload: e.command === null ? "Blank" : { Normal: e.command } }), messages: [
    (m) => ({ ...toVote(m), type: "VoteRequest", last_log_id: { leader_id: m.lastLogTerm, index: m.lastLogIndex } }),
    (m) => ({ ...toVote(m), type: "VoteResponse", vote_granted: m.voteGranted }),
    (m) => ({ ...toVote(m), prev_log_id: m.prevLogIndex ? { leader_id: m.prevLogTerm, index: m.prevLogIndex } : null, entries: m.prevLogIndex ? m.entries : [{ log_id: { leader_id: 0, index: 0 }, payload: "Blank" }, ...m.entries], leader_commit: { leader_id: 1, index: m.leaderCommit } }),
    (m) => ({ success: m.success }),
    (m) => ({ ...toVote(m), meta: { last_log_id: { leader_id: m.lastIncludedTerm, index: m.lastIncludedIndex } }, offset: 0, done: true })] },
  "MIT's lab": { line: (it) => it.applied?.index ? { ...it, applied: { CommandValid: true, Command: it.applied.command, CommandIndex: it.applied.index, SnapshotValid: false, Snapshot: null, SnapshotTerm: 0, SnapshotIndex: 0 } } : it, entry: (e) => ({ Term: e.term, Command: e.command }), state: (s) => ({ ...s, snapshotIndex: _, snapshotTerm: _, lastIncludedIndex: s.snapshotIndex, lastIncludedTerm: s.snapshotTerm }), messages: [
    (m) => ({ ...m, type: "RequestVoteArgs", CandidateId: m.from }),
    (m) => ({ ...m, type: "RequestVoteReply" }),
    (m) => ({ ...m, type: "AppendEntriesArgs", LeaderId: m.from }),
    (m) => ({ type: "AppendEntriesReply", Success: m.success, XTerm: -1, XIndex: -1, XLen: 0 }),
    (m) => ({ ...m, type: "InstallSnapshotArgs", Data: "AA==" })] },
};

const wrap = (name: string, fields: Line) => ({ type: _, term: _, body: { [name]: fields } });

// biome-ignore format: one message a line
export const OWN_STYLES: Readonly<Record<string, Style>> = {
  "variants of an enum": { state: (s) => ({ hard_state: { term: s.currentTerm, vote: s.votedFor, commit: s.commitIndex }, kind: s.role, journal: s.log, applied: s.lastApplied, snap: { index: s.snapshotIndex, term: s.snapshotTerm } }), messages: [
    (m) => wrap("Campaign", { term: m.term, last_index: m.lastLogIndex, last_term: m.lastLogTerm }),
    (m) => wrap("CampaignResponse", { term: m.term, vote: m.voteGranted }),
    (m) => wrap("Append", { term: m.term, base_index: m.prevLogIndex, base_term: m.prevLogTerm, entries: m.entries, commit_index: m.leaderCommit }),
    (m) => wrap("AppendResponse", { term: m.term, match_index: m.matchIndex ?? 0, reject_index: m.success ? 0 : 2 }),
    (m) => wrap("Snapshot", { term: m.term, last_index: m.lastIncludedIndex, last_term: m.lastIncludedTerm })] },
  "a type for each answer": { entry: (e) => [e.command, e.index, e.term], messages: [
    (m) => ({ type: _, kind: "solicit_vote", last: [m.lastLogTerm, m.lastLogIndex] }),
    (m) => ({ type: _, kind: m.voteGranted ? "vote_granted" : "vote_denied" }),
    (m) => ({ type: _, kind: "replicate", prev: [m.prevLogTerm, m.prevLogIndex], items: m.entries, committed: m.leaderCommit }),
    (m) => (m.success ? { type: _, kind: "append_ok", last_index: m.matchIndex } : { type: _, kind: "append_failed" }),
    (m) => ({ type: _, kind: "snapshot", last: [m.lastIncludedTerm, m.lastIncludedIndex] })] },
  "numbers for flags and roles": { state: (s) => ({ ...s, role: _, state: 1 + ["Follower", "Candidate", "Leader"].indexOf(s.role), commitIndex: _, commit_idx: s.commitIndex }), messages: [
    (m) => ({ type: "msg_requestvote_t", last_log_idx: m.lastLogIndex, last_log_term: m.lastLogTerm }),
    (m) => ({ type: "msg_requestvote_response_t", vote_granted: Number(m.voteGranted) }),
    (m) => ({ type: "msg_appendentries_t", prev_log_idx: m.prevLogIndex, prev_log_term: m.prevLogTerm, entries: m.entries, n_entries: m.entries.length, leader_commit: m.leaderCommit }),
    (m) => ({ type: "msg_appendentries_response_t", success: Number(m.success), first_idx: 1, current_idx: m.matchIndex ?? 0 }), same] },
  "epochs and words": { entry: (e) => ({ epoch: e.term, offset: e.index, bytes: e.command }), line: ({ server, state, sent, received, ...it }) => ({ ...it, node: server, out: sent, in: received, ...state }), messages: [
    (m) => ({ type: "Elect", term: _, epoch: m.term, lastOffset: m.lastLogIndex, lastEpoch: m.lastLogTerm }),
    (m) => ({ type: "ElectResult", term: _, epoch: m.term, result: m.voteGranted ? "GRANTED" : "DENIED" }),
    (m) => ({ type: "Push", term: _, epoch: m.term, nextOffset: m.prevLogIndex + 1, prevEpoch: m.prevLogTerm, records: m.entries, highWatermark: m.leaderCommit }),
    (m) => ({ type: "PushResult", term: _, epoch: m.term, status: m.success ? "OK" : "CONFLICT", nextOffset: (m.matchIndex ?? 0) + 1 }), same] },
  "short names": { entry: (e) => ({ t: e.term, c: e.command }), messages: [
    (m) => ({ type: "RV", term: _, t: m.term, lli: m.lastLogIndex, llt: m.lastLogTerm }),
    (m) => ({ type: "RVR", term: _, t: m.term, g: m.voteGranted }),
    (m) => ({ type: "AE", term: _, t: m.term, pli: m.prevLogIndex, plt: m.prevLogTerm, es: m.entries, lc: m.leaderCommit }),
    (m) => ({ type: "AER", term: _, t: m.term, ok: m.success, mi: m.matchIndex }), same] },
  "a base of the log, and an unknown word for a restart": { line: ({ restarted, ...it }) => ({ ...it, fresh: restarted }), state: ({ snapshotIndex, snapshotTerm, ...it }) => ({ ...it, BaseIndex: snapshotIndex, BaseTerm: snapshotTerm }) },
  "kinds of lines": { line: (it) => it.state ? { ...it, state: _, after: it.state } : { server: it.server, event: it.sent ? "send" : it.received ? "recv" : it.applied ? "apply" : "restart", msg: it.sent ?? it.received, ...it.applied } },
};
