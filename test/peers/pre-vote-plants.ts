/** Each rule of spec/extensions/RaftPreVote.tla that etcd's raft has, broken in a copy of it. */
import type { Patch } from "./go-driver.ts";
import { after, before } from "./plants.ts";

const RAFT = "raft.go";
const IN_LEASE = "if !force && inLease";
const IS_PRE_VOTE = "isPlanted && m.GetType() == pb.MsgPreVote";

/** The name is that of the rule. */
export const ETCD_PRE_VOTE_PLANTS: readonly Patch[] = [
  {
    name: "HandleQuestion",
    file: RAFT,
    text: "case m.GetType() == pb.MsgPreVote:",
    replacement: "case m.GetType() == pb.MsgPreVote && !isPlanted:",
  },
  {
    name: "LogCouldWin",
    ...after(RAFT, "r.raftLog.isUpToDate(candLastID)", ` || canVote && ${IS_PRE_VOTE}`),
  },
  {
    name: "TermCouldWin",
    ...after(RAFT, "Type: pb.MsgPreVoteResp.Enum(), Reject: new(true", " && !isPlanted"),
  },
  {
    name: "MayCampaign",
    ...before(
      RAFT,
      "switch res {",
      "if isPlanted && r.state == StatePreCandidate && gr > 1 { res = quorum.VoteWon }\n",
    ),
  },
  {
    name: "LeaderRejects",
    ...after(RAFT, IN_LEASE, ` && !(${IS_PRE_VOTE} && r.state == StateLeader)`),
  },
  {
    name: "FollowerRejects",
    ...before(
      RAFT,
      "r.checkQuorum && r.lead != None",
      `!(${IS_PRE_VOTE} && r.state != StateLeader) && `,
    ),
  },
  {
    name: "PreVotesUnderLeader",
    ...after(
      RAFT,
      "func stepCandidate(r *raft, m *pb.Message) error {",
      " if isPlanted && r.state == StatePreCandidate && m.GetType() == pb.MsgHeartbeat { r.electionElapsed = 0; r.handleHeartbeat(m); return nil }",
    ),
  },
  {
    name: "IsAnswered",
    ...after(RAFT, "} else if m.GetType() == pb.MsgPreVote", " && !isPlanted"),
  },
  {
    name: "LearnsTerm",
    ...after(
      RAFT,
      "case m.GetType() == pb.MsgPreVoteResp && !m.GetReject()",
      " || isPlanted && m.GetType() == pb.MsgPreVoteResp",
    ),
  },
  {
    name: "HearsAfterSilence",
    ...before(
      RAFT,
      "r.lead = None\n\tr.state = StatePreCandidate",
      "if lead := r.lead; isPlanted { defer func() { r.lead = lead }() }\n",
    ),
  },
  { name: "MayGoOnLeading", ...after(RAFT, "if !r.trk.QuorumActive()", " && !isPlanted") },
  {
    name: "PreVotesAfterYes",
    ...before(
      RAFT,
      "if m.GetType() == pb.MsgVote {",
      `if ${IS_PRE_VOTE} && r.state == StatePreCandidate { r.becomeFollower(r.Term, None) }\n`,
    ),
  },
];
