/** A lesson on a partition: section 5.2, and 5.4.2 for what the smaller side cannot do. */

import type { Lesson } from "./lesson.ts";
import { elected, sent } from "./moves.ts";

export const twoLeaders: Lesson = {
  id: "two-leaders",
  title: "A partition with two leaders",
  about: "Two servers lead at once, in different terms, and only one can commit.",
  section: "5.2, 5.3",
  servers: 5,
  pages: [
    {
      moves: [
        "s1 Timeout",
        "s2 HandleRequestVoteRequest s1",
        "s3 HandleRequestVoteRequest s1",
        "s4 HandleRequestVoteRequest s1",
        "s5 HandleRequestVoteRequest s1",
        "s1 HandleRequestVoteResponse s2",
        "s1 HandleRequestVoteResponse s3",
        "s1 BecomeLeader",
        "partition s1 s2 | s3 s4 s5",
      ],
      text: "s1 leads term 1 of five servers. Then the network splits: s1 and s2 are on one side, and the other three on the other. No message crosses.",
    },
    {
      moves: elected("s4", "s3", "s5"),
      text: "The larger side hears from no leader, and elects one. s4 leads term 2, and s1 still leads term 1. There are two leaders.",
      question: {
        ask: "Election Safety says: at most one leader in a term. Is it violated?",
        answers: [
          {
            text: "No: they lead different terms",
            isRight: true,
            because: "Two servers may lead at the same time, as long as their terms differ.",
          },
          {
            text: "Yes: there are two leaders",
            isRight: false,
            because:
              "Raft does not promise one leader at a time. It promises at most one leader in each term.",
          },
          {
            text: "No: s1 has stopped leading",
            isRight: false,
            because: "s1 has not heard of term 2. It still leads term 1, and accepts commands.",
          },
        ],
      },
    },
    {
      moves: ["s1 ClientRequest a", ...sent("s1", ["s2"])],
      notEnabled: "s1 AdvanceCommitIndex 1",
      text: "A client that reaches only the smaller side sends the command “a” to s1. “a” is on s1 and s2. AdvanceCommitIndex is impossible for s1: 2 of 5 is not a majority. So the client gets no answer, rather than a false one.",
      clients: [{ server: "s1", command: "a", answer: null }],
    },
    {
      moves: [
        "s4 ClientRequest b",
        ...sent("s4", ["s3", "s5"]),
        "s4 AdvanceCommitIndex 1",
        "s4 Apply 1",
      ],
      text: "Another client sends “b” to s4. “b” is on s3, s4 and s5: 3 of 5, a majority. s4 commits it, applies it, and answers.",
      clients: [
        { server: "s1", command: "a", answer: null },
        { server: "s4", command: "b", answer: "done" },
      ],
    },
    {
      moves: ["heal", "s4 SendAppendEntries s1 0+1", "s1 HandleAppendEntriesRequest s4"],
      text: "The network works again, and s1 hears of the larger term. s1 is a follower in term 2. In its log, “b” replaces “a”. A leader can commit only with a majority.",
    },
  ],
};
