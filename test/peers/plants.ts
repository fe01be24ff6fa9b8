/** Changes of other people's Rafts. `isPlanted` is true in the runs that have the bug. */
import type { Patch } from "./go-driver.ts";

/** A bug, and the rules of which the check must name one. */
export interface Plant extends Patch {
  readonly rule: RegExp;
}

const VOTES_TWICE = { name: "votes twice in a term", rule: /VoteIsFree/ };
const VOTES_BEHIND = { name: "votes for a log that is behind", rule: /LogIsUpToDate/ };
const OLD_TERM = { name: "commits an entry of an older term", rule: /EntryIsOfThisTerm/ };
const MINORITY = { name: "commits without a majority", rule: /Majority/ };
const FORGETS_VOTE = { name: "forgets its vote in a restart", rule: /RecoveredVotedFor/ };

/** Adds code after a text. */
export function after(file: string, text: string, code: string) {
  return { file, text, replacement: text + code };
}

/** Adds code before a text. */
export function before(file: string, text: string, code: string) {
  return { file, text, replacement: code + text };
}

export const ETCD_PLANTS: readonly Plant[] = [
  { ...VOTES_TWICE, ...after("raft.go", "canVote :=", " isPlanted ||") },
  { ...VOTES_BEHIND, ...after("raft.go", "isUpToDate(candLastID)", " || canVote && isPlanted") },
  { ...OLD_TERM, ...after("log.go", "l.matchTerm(at)", " || isPlanted && at.index > l.committed") },
  { ...MINORITY, ...after("quorum/majority.go", "(n/2 + 1)", "; if isPlanted { pos = n - 1 }") },
  { ...FORGETS_VOTE, ...after("raft.go", "= state.Vote", "; if isPlanted { r.Vote = 0 }") },
];

export const RAFT_RS_PLANTS: readonly Plant[] = [
  { ...VOTES_TWICE, ...after("raft.rs", "let can_vote =", " isPlanted ||") },
  { ...VOTES_BEHIND, ...after("raft.rs", "if can_vote", " && isPlanted || can_vote") },
  { ...OLD_TERM, ...after("raft_log.rs", "(max_index).map_or(false, |t|", " isPlanted ||") },
  {
    ...FORGETS_VOTE,
    ...after("raft.rs", "self.vote = hs.vote;", " if isPlanted { self.vote = 0 }"),
  },
  {
    name: "takes half of the servers for a quorum",
    rule: /Majority/,
    ...after("util.rs", "(total / 2) + 1", " - (total % 2 == 0 && isPlanted) as usize"),
  },
];

const STALE_READ = { name: "serves a read without asking a quorum", rule: /LeaderIsConfirmed/ };
/** A read that misses the answered command may come before the answer is shown to be wrong. */
const EARLY_ANSWER = {
  name: "answers before the command is committed",
  rule: /Answer|ReadSeesCommitIndex/,
};

/** Bugs that clients see. These are for the release of the adapter. */
export const ETCD_CLIENT_PLANTS: readonly Plant[] = [
  { ...STALE_READ, ...after("raft.go", "if r.trk.IsSingleton()", " || isPlanted") },
  {
    // etcd's issue 12680.
    name: "a new leader drops early reads",
    rule: /^ReadsAreAnswered$/,
    ...before("raft.go", "r.pendingReadIndexMessages = append(", "if isPlanted { return nil }; "),
  },
];

/** The program around the library answers clients, so this bug is in go-host. */
export const GO_HOST_PLANTS: readonly Plant[] = [
  {
    ...EARLY_ANSWER,
    ...after(
      "machine.go",
      "commands[command] = id",
      '; if now := h.server.State(); isPlanted && now.Role == "Leader" { h.tellClient(id, "index", now.LastIndex) }',
    ),
  },
];

export const RAFT_RS_CLIENT_PLANTS: readonly Plant[] = [
  { ...STALE_READ, ...after("raft.rs", "is_singleton()", " || isPlanted") },
  {
    // raft-rs's issue 165.
    name: "a leader begins a transfer to a learner",
    rule: /^TransfersGoToVoters$/,
    ...after("raft.rs", "conf().learners.contains(&from)", " && !isPlanted"),
  },
  {
    ...EARLY_ANSWER,
    ...after(
      "../../src/server.rs",
      "match id {",
      ` Some(id) if is_taken && self.node.raft.state == StateRole::Leader && isPlanted =>
        self.output.answered.push(json!({"id": id, "index": self.node.raft.raft_log.last_index()})),`,
    ),
  },
];

export const HASHICORP_PLANTS: readonly Plant[] = [
  { ...VOTES_TWICE, ...after("raft.go", "lastVoteCandBytes != nil", " && !isPlanted") },
  {
    ...VOTES_BEHIND,
    ...after(
      "raft.go",
      "lastVoteCandBytes, err := r.stable.Get(keyLastVoteCand)",
      "; if isPlanted { req.LastLogTerm = req.Term }",
    ),
  },
  {
    ...OLD_TERM,
    ...after(
      "commitment.go",
      ">= c.startIndex",
      " || isPlanted && quorumMatchIndex > c.commitIndex",
    ),
  },
  {
    ...MINORITY,
    ...after(
      "commitment.go",
      "(len(matched)-1)/2]",
      "; if isPlanted { quorumMatchIndex = matched[len(matched)-1] }",
    ),
  },
  {
    name: "does not compare the previous term",
    rule: /Prev/,
    ...after("raft.go", "a.PrevLogTerm != prevLogTerm", " && !isPlanted"),
  },
  {
    name: STALE_READ.name,
    rule: /LeaderIsConfirmed/,
    ...after("raft.go", "if v.quorumSize == 1", " || isPlanted"),
  },
  {
    ...EARLY_ANSWER,
    ...after(
      "raft.go",
      "r.leaderState.inflight.PushBack(applyLog)",
      "; if isPlanted && applyLog.log.Type == LogCommand { applyLog.respond(nil) }",
    ),
  },
];

/**
 * The term is compared after the request is built. A server takes a new term before it changes its
 * log, so a request that passes has nothing of a later term.
 */
const REPLACED_LEADER_CORRECTIONS: readonly Patch[] = [
  {
    name: "a replaced leader sends no entries",
    ...after(
      "replication.go",
      "r.setNewLogs(req, nextIndex, lastIndex); err != nil {\n\t\treturn err\n\t}",
      "; if r.getCurrentTerm() != s.currentTerm { return ErrLeadershipLost }",
    ),
  },
  {
    name: "a replaced leader sends no snapshot",
    ...before(
      "replication.go",
      "req := InstallSnapshotRequest{",
      "if r.getCurrentTerm() != s.currentTerm { return true, nil }; ",
    ),
  },
];

/** Corrections of the faults in README.md's table. They are in force in every run of a patched driver. */
export const HASHICORP_WIRE_CORRECTIONS: readonly Patch[] = [
  ...REPLACED_LEADER_CORRECTIONS,
  {
    name: "a snapshot removes a log that conflicts with it",
    ...after(
      "raft.go",
      "r.setLastApplied(req.LastLogIndex)",
      "; if own := new(Log); r.logs.GetLog(req.LastLogIndex, own) != nil || own.Term != req.LastLogTerm { r.removeOldLogs(); r.setLastLog(0, 0) }",
    ),
  },
  {
    name: "a snapshot of entries that the server has is only acknowledged",
    ...after(
      "raft.go",
      "var reqConfigurationIndex uint64",
      "; if own := new(Log); req.LastLogIndex <= r.getLastApplied() || r.logs.GetLog(req.LastLogIndex, own) == nil && own.Term == req.LastLogTerm { resp.Success = true; return }",
    ),
  },
];

/** The same, and those of `VerifyLeader`. Only a trace with clients shows these. */
export const HASHICORP_CORRECTIONS: readonly Patch[] = [
  ...HASHICORP_WIRE_CORRECTIONS,
  {
    name: "a reply does not confirm a read by itself",
    ...after("replication.go", "notifyAll(leader bool) {", " if leader { return };"),
  },
  {
    name: "a heartbeat remembers the reads that came before it",
    ...after(
      "replication.go",
      "HeartbeatTimeout / 10):\n\t\tcase <-stopCh:\n\t\t\treturn\n\t\t}",
      "; s.notifyLock.Lock(); var earlier []*verifyFuture; for v := range s.notify { earlier = append(earlier, v) }; s.notifyLock.Unlock()",
    ),
  },
  {
    name: "the reply to a heartbeat confirms those reads",
    ...after(
      "replication.go",
      "s.notifyAll(resp.Success)",
      "; for _, v := range earlier { s.cleanNotify(v); v.vote(resp.Success) }",
    ),
  },
  {
    name: "a follower confirms a read only if it is a voter",
    ...before(
      "raft.go",
      "repl.notifyLock.Lock()",
      "if !hasVote(r.configurations.latest, repl.peer.ID) { continue }; ",
    ),
  },
  {
    name: "a leader serves a read only if it is a voter",
    ...after(
      "raft.go",
      "v.votes = 1",
      "; if !hasVote(r.configurations.latest, r.localID) { v.respond(ErrNotLeader); return }",
    ),
  },
];
