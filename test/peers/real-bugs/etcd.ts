/** Bugs of github.com/etcd-io/raft, by the date of their fix. The edits are for v3.7.0. */
import { after, before } from "../plants.ts";
import { type RealBug, skip } from "./bug.ts";

const IGNORES_OLD_PRE_VOTES = [
  after("raft.go", "(r.checkQuorum || r.preVote", " && !isPlanted"),
  after("raft.go", "else if m.GetType() == pb.MsgPreVote", " && !isPlanted"),
];

export const ETCD_BUGS: readonly RealBug[] = [
  {
    fix: "36d7d43",
    date: "2016-06-29",
    what: "with CheckQuorum, voters ignore the target of a transfer",
    edits: [after("raft.go", "force :=", " !isPlanted &&")],
  },
  {
    fix: "9392e5d",
    date: "2016-07-19",
    what: "a read at the leader is never answered",
    edits: [
      after(
        "raft.go",
        "readIndex uint64) *pb.Message {",
        " if isPlanted && req.GetFrom() == None { return &pb.Message{} }",
      ),
    ],
  },
  {
    fix: "dd721e1",
    date: "2016-08-08",
    what: "a campaign looks for an unapplied change only in the first entry",
    edits: [after("raft.go", ", r.raftLog.committed+1", "; if isPlanted { hi = lo + 1 }")],
  },
  {
    fix: "06b9fc9",
    date: "2016-10-28",
    what: "a read that is forwarded twice panics",
    edits: [after("raft.go", "!= pb.MsgReadIndex", " || isPlanted && m.GetType() != pb.MsgProp")],
    // A server took the sender of any message with a later term for the leader, unless it asked for a vote.
    olderCode: [
      {
        file: "raft.go",
        text: "r.becomeFollower(m.GetTerm(), None)\n\t\t\t}",
        replacement:
          "r.becomeFollower(m.GetTerm(), None); if isPlanted && m.GetType() != pb.MsgVote { r.lead = m.GetFrom() }\n\t\t\t}",
      },
    ],
  },
  {
    fix: "141a265",
    date: "2016-11-17",
    what: "adding a voter twice blocks all later changes",
    edits: [
      after(
        "raft.go",
        "ConfChangeV2) *pb.ConfState {",
        ` if isPlanted && len(cc.Changes) == 1 && cc.GetTransition() == 0 && cc.Changes[0].GetType() == pb.ConfChangeAddNode {
          if _, isVoter := r.trk.Voters[0][cc.Changes[0].GetNodeId()]; isVoter { r.pendingConfIndex = math.MaxUint64 }
        }`,
      ),
    ],
  },
  {
    fix: "f9382a4",
    date: "2017-02-15",
    studied: "etcd 7331",
    what: "a new leader serves reads before it has committed in its term",
    edits: [after("raft.go", "InCurrentTerm() bool {", " if isPlanted { return true }")],
  },
  {
    fix: "d4471b2",
    date: "2017-07-20",
    studied: "etcd 8243",
    what: "a granted pre-vote carries the voter's old term, and is dropped",
    edits: [
      before(
        "raft.go",
        "r.send(&pb.Message{To: m.From, Term: m.Term",
        "if isPlanted && r.Term > 0 { m.Term = new(r.Term) }; ",
      ),
    ],
    olderCode: IGNORES_OLD_PRE_VOTES,
  },
  {
    fix: "8edd37a",
    date: "2017-08-01",
    what: "a pre-candidate keeps the votes of its last election",
    edits: [skip("raft.go", "r.trk.ResetVotes()", "\n\tr.tick")],
  },
  {
    fix: "3c7359d",
    date: "2017-09-09",
    what: "while pre-vote is being turned on, a server with a high term blocks elections",
    edits: IGNORES_OLD_PRE_VOTES,
  },
  {
    fix: "10f7109",
    date: "2018-01-08",
    what: "the members for a snapshot list learners as voters",
    edits: [
      before(
        "rawnode.go",
        "return rn.raft.applyConfChange(",
        `if isPlanted {
          members := rn.raft.applyConfChange(cc.AsV2())
          members.Voters, members.Learners = append(members.Voters, members.Learners...), nil
          return members
        }; `,
      ),
    ],
  },
  {
    fix: "8ecce32",
    date: "2018-09-04",
    what: "after a restart, entries beyond the first page are never applied",
    edits: [
      before(
        "rawnode.go",
        "rn.raft.raftLog.acceptApplying(",
        "if isPlanted && rn.raft.lead == None && IsEmptyHardState(rd.HardState) { index = rn.raft.raftLog.maxAppliableIndex(false) }; ",
      ),
    ],
  },
  {
    fix: "a370b6f",
    date: "2018-10-22",
    studied: "etcd 10199",
    what: "a rejected change leaks uncommitted size, until all proposals are dropped",
    edits: [
      after(
        "raft.go",
        "!r.disableConfChangeValidation {",
        " if isPlanted { r.uncommittedSize += payloadSize(e) }",
      ),
    ],
  },
  {
    fix: "a0f9a7b",
    date: "2018-12-28",
    studied: "etcd 8334",
    what: "a pre-candidate still believes in the old leader, and ignores pre-votes",
    edits: [skip("raft.go", "r.lead = None", "\n\tr.state")],
  },
  {
    fix: "92bfec1",
    date: "2019-03-26",
    what: "a single voter never answers the read of a learner",
    edits: [after("raft.go", "IsSingleton() {", " if isPlanted { m.From = nil }")],
  },
  {
    fix: "db54973",
    date: "2019-06-17",
    what: "Campaign() lets a learner campaign",
    edits: [
      after(
        "raft.go",
        "}\n\n\tif !r.promotable()",
        " && !(isPlanted && r.isLearner && t != campaignTransfer)",
      ),
    ],
  },
  {
    fix: "2f28e8a",
    date: "2019-07-08",
    what: "a voter rejects a snapshot in which it is a learner",
    edits: [
      before(
        "raft.go",
        "r.raftLog.restore(s)",
        "if isPlanted && r.promotable() && slices.Contains(cs.Learners, r.id) { return false }; ",
      ),
    ],
  },
  {
    fix: "abb533c",
    date: "2019-08-07",
    what: "a learner that has missed its promotion does not vote",
    edits: [
      after("raft.go", "pb.MsgVote, pb.MsgPreVote:", " if isPlanted && r.isLearner { return nil }"),
    ],
  },
  {
    fix: "e515a67",
    date: "2019-08-07",
    what: "a snapshot or a restart drops the old voters of a joint configuration",
    edits: [
      before(
        "confchange/restore.go",
        "outgoing, incoming :=",
        "if isPlanted { cs = &pb.ConfState{Voters: cs.Voters, Learners: cs.Learners} }; ",
      ),
      after("util.go", "cs2 *pb.ConfState) {", " if isPlanted { return }"),
    ],
  },
  {
    fix: "bd3c759",
    date: "2019-08-16",
    what: "a leader proposes twice to leave a joint configuration",
    edits: [
      before(
        "raft.go",
        "r.pendingConfIndex = r.raftLog.lastIndex() +",
        "if isPlanted && wantsLeaveJoint && r.trk.AutoLeave { continue }; ",
      ),
    ],
  },
  {
    fix: "8608063",
    date: "2020-04-07",
    what: "a forwarded request loses its sender, so a transfer goes to the wrong server",
    edits: [after("raft.go", "m.GetFrom() == None", " || isPlanted")],
  },
  {
    fix: "477ebd8",
    date: "2020-07-21",
    what: "a new leader never leaves a joint configuration",
    edits: [
      after(
        "raft.go",
        "newApplied >= r.pendingConfIndex",
        " && !(isPlanted && oldApplied >= r.pendingConfIndex)",
      ),
    ],
  },
  {
    fix: "f1f74e0",
    date: "2020-07-26",
    studied: "etcd 12163",
    what: "a server campaigns while a snapshot is pending, and panics",
    edits: [after("raft.go", "!pr.IsLearner &&", " isPlanted || pr != nil && !pr.IsLearner &&")],
  },
  {
    fix: "437bcb8",
    date: "2022-09-01",
    what: "a single voter commits an entry before it has stored it",
    edits: [
      after(
        "raft.go",
        "append(cloned...)",
        "; if isPlanted && r.trk.IsSingleton() { r.trk.Progress[r.id].MaybeUpdate(li); r.maybeCommit() }",
      ),
    ],
  },
  {
    fix: "76f1249",
    date: "2023-03-07",
    studied: "etcd-io/raft 31",
    what: "with a full window, a leader sends term 0 for a compacted entry",
    edits: [after("raft.go", "term(prevIndex)", "; if isPlanted { err = nil }")],
  },
  {
    fix: "e419ba5",
    date: "2023-05-18",
    studied: "etcd-io/raft 54",
    what: "the count of bytes in flight leaks, and replication stalls",
    edits: [skip("tracker/inflights.go", "in.bytes = 0")],
  },
  {
    fix: "72d62a1",
    date: "2023-06-13",
    what: "a leader that is no longer a voter keeps leading",
    edits: [after("raft.go", "if r.stepDownOnRemoval", " && !isPlanted")],
  },
  {
    fix: "63903dd",
    date: "2026-03-05",
    studied: "etcd 20418",
    what: "old heartbeat replies confirm a repeated read, and later reads with it",
  },
];
