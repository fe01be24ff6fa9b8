/** Lessons on elections, section 5.2. */

import type { Lesson } from "./lesson.ts";
import { elected } from "./moves.ts";

export const election: Lesson = {
  id: "election",
  title: "An election",
  about: "A server hears from no leader, asks for votes, and leads.",
  section: "5.2",
  servers: 3,
  pages: [
    {
      moves: [],
      text: "Three servers have just started. All are followers: each waits to hear from a leader. How long it waits is chosen at random. Time is divided into numbered terms, and each term has at most one leader. Term 0 has none, so no command can be executed yet.",
    },
    {
      moves: ["s1 Timeout"],
      text: "The election timeout of s1 elapses first. s1 is a candidate in term 1. It votes for itself and asks the others for their votes. Press “Spec and code” to see this step twice: the action Timeout of the specification, and the function timeout of the code. Both ran, and both came to the same state. Press the button again to see the drawing.",
    },
    {
      moves: ["s2 HandleRequestVoteRequest s1"],
      text: "s2 receives this RequestVote message, adopts its larger term, and checks three rules. TermIsStale is false: the request is not old. VoteIsFree is true: s2 has given no vote in this term. LogIsUpToDate is true: the log of s1 is as good as its own. So s2 has voted for s1.",
      question: {
        ask: "s1 has its own vote, and the vote of s2 is on its way. How many votes does s1 need?",
        answers: [
          {
            text: "Two: a majority of the three servers",
            isRight: true,
            because:
              "Any two majorities have a server in common, and each server has one vote in a term. So no other candidate can get a majority in this term.",
          },
          {
            text: "Three: all of them",
            isRight: false,
            because: "Then one server that is down would stop the cluster. A majority is enough.",
          },
          {
            text: "One: s1 asked first",
            isRight: false,
            because:
              "Then every server that asks could lead, each with its own vote. A leader needs a majority.",
          },
          {
            text: "More than any other candidate",
            isRight: false,
            because:
              "Three candidates could share the votes, and the one with the most might have too few. A leader needs more than half of all servers, whoever else asks.",
          },
        ],
      },
    },
    {
      moves: ["s1 HandleRequestVoteResponse s2"],
      text: "The vote arrives, and s1 counts it. It has 2 of 3 votes: a majority.",
    },
    {
      moves: ["s1 BecomeLeader"],
      text: "IsMajority is true, so s1 leads term 1. s3 has not even heard of the election. Election Safety says: a term has at most one leader. Its mark above stays green.",
    },
    {
      moves: [
        "s1 SendAppendEntries s2 0+0",
        "s1 SendAppendEntries s3 0+0",
        "s3 HandleAppendEntriesRequest s1",
      ],
      text: "The leader sends heartbeats at once: AppendEntries requests without entries. s3 learns from one that term 1 has a leader, and starts its timer again. While heartbeats arrive in time, no follower starts an election.",
    },
  ],
};

export const splitVote: Lesson = {
  id: "split-vote",
  title: "A split vote",
  about: "Two candidates share the votes. Nobody wins, and they try again.",
  section: "5.2",
  servers: 4,
  pages: [
    {
      moves: ["s1 Timeout", "s2 Timeout"],
      text: "There are four servers, and two timers elapse almost together. s1 is a candidate in term 1. s2 is a candidate in term 1. Each has voted for itself.",
    },
    {
      moves: ["s3 HandleRequestVoteRequest s1", "s4 HandleRequestVoteRequest s2"],
      text: "Each server has one vote in a term. All logs are equal here, so it goes to the first candidate that asks. s3 has voted for s1. s4 has voted for s2.",
      question: {
        ask: "Suppose that each candidate gets two votes of four. Who leads term 1?",
        answers: [
          {
            text: "Nobody",
            isRight: true,
            because:
              "Two of four is not a majority. Term 1 ends without a leader. That is safe: a term has at most one leader, and may have none.",
          },
          {
            text: "The one whose votes arrive first",
            isRight: false,
            because:
              "Two of four is half, and a majority is more than half. If half were enough, both could lead.",
          },
          {
            text: "Both: each has half of the votes",
            isRight: false,
            because:
              "Then one term would have two leaders, which Election Safety forbids. A majority is more than half, so two candidates cannot both have one.",
          },
          {
            text: "s1: it has the lowest number",
            isRight: false,
            because: "Raft has no ranks among servers. Only votes count.",
          },
        ],
      },
    },
    {
      moves: [
        "s1 HandleRequestVoteResponse s3",
        "s2 HandleRequestVoteResponse s4",
        "s4 HandleRequestVoteRequest s1",
        "s3 HandleRequestVoteRequest s2",
      ],
      text: "The other two requests arrive too late. VoteIsFree is false, so both are rejected.",
    },
    {
      moves: [],
      notEnabled: "s1 BecomeLeader",
      text: "BecomeLeader is impossible for s1 and s2. IsMajority is false, since each has 2 of 4 votes. Press “Spec and code” to see the formula.",
    },
    {
      moves: ["s1 HandleRequestVoteResponse s4", "s2 HandleRequestVoteResponse s3", "s1 Timeout"],
      text: "Candidates have random timeouts too. That of s1 elapses first. s1 is a candidate in term 2. In a new term, every server has a new vote.",
    },
    {
      moves: [
        "s3 HandleRequestVoteRequest s1",
        "s4 HandleRequestVoteRequest s1",
        "s1 HandleRequestVoteResponse s3",
        "s1 HandleRequestVoteResponse s4",
        "s1 BecomeLeader",
      ],
      text: "s3 and s4 have voted for s1. With 3 of 4 votes, s1 leads term 2. Random timeouts make another split unlikely. Even many splits in a row would only cost time.",
    },
  ],
};

export const betterTerm: Lesson = {
  id: "larger-term",
  title: "A new leader, by a larger term",
  about: "A leader that hears of a larger term steps down at once.",
  section: "5.1",
  servers: 3,
  pages: [
    {
      moves: elected("s1", "s2"),
      text: "s1 leads term 1. s3 does not know that: the vote request from s1 is still on its way.",
    },
    {
      moves: ["s3 Timeout"],
      text: "The timer of s3 elapses, and it starts an election too. It was in term 0, so its new term is also 1. s3 is a candidate in term 1.",
    },
    {
      moves: ["s1 HandleRequestVoteRequest s3"],
      text: "s1 is asked for its vote in term 1. VoteIsFree is false, since s1 has voted for itself. So it rejects the request. Each server has one vote in a term, so term 1 cannot get a second leader.",
    },
    {
      moves: ["s3 HandleRequestVoteResponse s1", "s3 Timeout"],
      text: "s3 tries again. s3 is a candidate in term 2, the largest term so far.",
      question: {
        ask: "Next, the request of term 2 reaches s1, which leads term 1 and works well. What does s1 do?",
        answers: [
          {
            text: "It steps down, and votes for s3",
            isRight: true,
            because:
              "Every server that sees a larger term adopts it and becomes a follower, even a leader. In the new term its vote is free, and the log of s3 is as good as its own.",
          },
          {
            text: "It rejects s3: there is a leader already",
            isRight: false,
            because:
              "Only in term 1. Terms are Raft’s clock: a smaller term is over. Raft gives up a good leader rather than have two servers disagree on who leads.",
          },
          {
            text: "It steps down, but keeps its vote: it has voted for itself",
            isRight: false,
            because: "That vote was for term 1. In a new term, every server has a new vote.",
          },
        ],
      },
    },
    {
      moves: ["s1 HandleRequestVoteRequest s3"],
      text: "TermIsLarger is true, so s1 adopts the term of the request. s1 is a follower in term 2, and answers as a follower does. s1 has voted for s3.",
    },
    {
      moves: ["s3 HandleRequestVoteResponse s1", "s3 BecomeLeader"],
      text: "s3 leads term 2. No term ever had two leaders. A late message that s1 sent as leader of term 1 may still arrive. Every server that knows term 2 rejects it.",
    },
  ],
};

export const rememberedVote: Lesson = {
  id: "restart",
  title: "A restart that must remember its vote",
  about: "What a server persists. Without the vote, one term can get two leaders.",
  section: "5, Figure 2",
  servers: 3,
  pages: [
    {
      moves: ["s1 Timeout", "s2 HandleRequestVoteRequest s1"],
      text: "s1 is a candidate in term 1. s2 has voted for s1. Before s2 answered, it persisted its term and its vote: it wrote them to disk. This lesson shows why.",
    },
    {
      moves: ["s1 HandleRequestVoteResponse s2", "s1 BecomeLeader"],
      text: "With that vote, s1 leads term 1.",
    },
    {
      moves: ["forget RecoveredVotedFor"],
      text: "Now we remove one rule, from the specification and from the code: RecoveredVotedFor. Without it, a server that restarts has forgotten its vote.",
    },
    {
      moves: ["crash s2", "s2 Restart"],
      text: "s2 crashes and restarts. s2 is a follower in term 1. It remembers the term, but not its vote. One Vote A Term is violated, since a vote was taken back. It has done no harm yet.",
      violated: ["OneVoteATerm"],
      question: {
        ask: "Next, s3 starts an election in term 1 too, since it has not heard of s1. It asks s2 for its vote. What does s2 do?",
        answers: [
          {
            text: "It votes a second time",
            isRight: true,
            because: "To s2 its vote looks free. So it gives it again, in the same term.",
          },
          {
            text: "It rejects s3, since s1 leads",
            isRight: false,
            because: "s2 does not know that. It remembers neither its vote nor the leader.",
          },
          {
            text: "It rejects s3: it remembers that it was in term 1",
            isRight: false,
            because:
              "The request is of term 1 too, so the term does not forbid a vote. Only the vote for s1 would, and s2 has forgotten it.",
          },
        ],
      },
    },
    {
      moves: ["s3 Timeout", "s2 HandleRequestVoteRequest s3"],
      text: "s2 has voted for s3. Election Safety still holds, but only because the answer has not arrived yet.",
    },
    {
      moves: ["s3 HandleRequestVoteResponse s2", "s3 BecomeLeader"],
      text: "s3 leads term 1, and s1 still leads term 1. Election Safety is violated. Press its name above to see the formula and the two elections. This is why a server persists its vote before it sends it.",
      violated: ["OneVoteATerm", "ElectionSafety"],
    },
  ],
};
