/** Bugs of github.com/lni/dragonboat, by the date of their fix. The edits are for the version in ../dragonboat/go.mod. */
import { after, before } from "../plants.ts";
import { type RealBug, skip } from "./bug.ts";

const RAFT = "internal/raft/raft.go";

export const DRAGONBOAT_BUGS: readonly RealBug[] = [
  {
    fix: "31f4122",
    date: "2019-02-21",
    what: "a removed leader serves reads",
    edits: [before(RAFT, "isRemoved /* reads */", "!isPlanted && ")],
    // A removed leader did not step down then. It dropped proposals, and was meant to drop reads.
    olderCode: [
      after(RAFT, "== replicaID && r.isLeader()", " && !isPlanted"),
      after(
        RAFT,
        "handleLeaderPropose(m pb.Message) error {",
        " if isPlanted && r.selfRemoved() { return nil }",
      ),
      after(
        RAFT,
        "handleLeaderReadIndex(m pb.Message) error {",
        " if isRemoved := r.selfRemoved(); isPlanted && isRemoved /* reads */ { return nil }",
      ),
    ],
  },
  {
    fix: "15b4c40",
    date: "2019-07-10",
    what: "a single voter applies an entry before it has stored it",
    edits: [after("internal/raft/peer.go", "if ud.FastApply", " && !isPlanted")],
  },
  {
    fix: "ac6a472",
    date: "2019-08-05",
    what: "a snapshot that promotes one learner promotes the learner that receives it",
    edits: [
      before(
        RAFT,
        "id == r.replicaID && r.isNonVoting()",
        "isPlanted && r.nonVotings[id] != nil || !isPlanted && ",
      ),
    ],
  },
  {
    fix: "d9bc602",
    date: "2019-10-29",
    what: "a snapshot does not remove old witnesses",
    edits: [skip(RAFT, "r.witnesses = make(map[uint64]*remote)")],
  },
  {
    fix: "0045aa2",
    date: "2020-08-22",
    what: "rejected vote requests reset the timer, so a slow server never campaigns",
    edits: [after(RAFT, "r.reset(term, resetElectionTimeout", " || isPlanted")],
  },
  {
    fix: "175f332",
    date: "2021-01-09",
    what: "a request for a transfer that is forwarded twice panics",
    edits: [after(RAFT, "t == pb.LeaderTransfer", " && !isPlanted")],
  },
  {
    fix: "5809c78",
    date: "2021-05-06",
    what: "a learner that has missed its promotion does not vote",
    edits: [
      after(
        RAFT,
        "handleNodeRequestVote(m pb.Message) error {",
        " if isPlanted && r.isNonVoting() { return nil }",
      ),
    ],
  },
  {
    fix: "1c7ebd3",
    date: "2022-04-05",
    what: "with pre-vote, voters ignore the target of a transfer",
    edits: [after(RAFT, "!r.isLeaderTransferTarget", " || r.preVote && isPlanted")],
  },
];
