/** A lesson on reads without a log entry: section 8 (ReadIndex in Ongaro's dissertation, 6.4). */

import type { Lesson } from "./lesson.ts";
import { elected, sent } from "./moves.ts";

export const reads: Lesson = {
  id: "reads",
  title: "Reads that are never stale",
  about: "A leader that was replaced may not know it, and must not answer.",
  section: "8",
  servers: 3,
  pages: [
    {
      moves: [
        ...elected("s1", "s2"),
        "s1 ClientRequest x=1",
        ...sent("s1", ["s2"]),
        "s1 AdvanceCommitIndex 1",
        "s1 Apply 1",
      ],
      text: "s1 leads term 1. x=1 is committed and applied: on s1, x is 1. A client asks: what is x? A read changes nothing, so it need not be written to every log. s1 has the answer in its state machine.",
      clients: [{ server: "s1", command: "x?", answer: null }],
      question: {
        ask: "May s1 answer at once, since it leads?",
        answers: [
          {
            text: "Yes: a leader has all that is committed",
            isRight: false,
            because:
              "The leader of the newest term has it all. But s1 cannot know that its term is the newest: the others may have elected another leader. Go on and see.",
          },
          {
            text: "No: a read must be written to the log first",
            isRight: false,
            because:
              "That would be correct too, but slower. It is enough that a majority confirms that s1 still leads.",
          },
          {
            text: "No: there may be a newer leader",
            isRight: true,
            because:
              "A leader that is cut off hears of no election. Its values may be old. A client could then read an old value after a newer write was confirmed.",
          },
        ],
      },
    },
    {
      moves: [
        "partition s1 | s2 s3",
        ...elected("s2", "s3"),
        "s2 ClientRequest x=2",
        ...sent("s2", ["s3"], "0+2"),
        "s2 AdvanceCommitIndex 2",
        "s2 Apply 2",
      ],
      text: "s1 is cut off. The others elect a leader: s2 leads term 2. It commits x=2 and answers that client. s1 knows nothing of this. s1 still leads term 1, and on s1, x is 1.",
      clients: [
        { server: "s1", command: "x?", answer: null },
        { server: "s2", command: "x=2", answer: "done" },
      ],
    },
    {
      moves: ["s1 ReadRequest 1 1"],
      text: "The read reaches s1. HasCommittedInTerm is true: s1 has committed an entry in its own term. So it accepts the read, but does not answer yet. It notes two things. It must have applied index 1, its commit index. And a majority must confirm in round 1 that s1 still leads.",
      clients: [{ server: "s1", command: "x?", answer: null }],
    },
    {
      moves: ["s1 ConfirmLeadership"],
      notEnabled: "s1 AnswerRead 1 1",
      text: "s1 asks both others: do I still lead? Neither hears it. AnswerRead is impossible for s1: only s1 itself confirms, and 1 of 3 is not a majority. So the client waits. That is the price: without a majority, no answer.",
      clients: [{ server: "s1", command: "x?", answer: null }],
      question: {
        ask: "Suppose that the network works again, and that the question reaches s2, which leads term 2. What happens?",
        answers: [
          {
            text: "s2 answers with its term, and s1 steps down",
            isRight: true,
            because:
              "s2 answers a request of a smaller term with its own term. s1 adopts it, becomes a follower, and drops the reads that waited. The client asks another server.",
          },
          {
            text: "s2 confirms s1, and s1 answers x = 1",
            isRight: false,
            because:
              "A server confirms only the leader of its own term, and s2 is in a later term.",
          },
          {
            text: "Nothing: a leader ignores what another leader asks",
            isRight: false,
            because:
              "A server answers every request of a smaller term, and says its own term. So an old leader learns that it was replaced.",
          },
        ],
      },
    },
    {
      moves: [
        "heal",
        "drop s1 s3 ConfirmLeadershipRequest",
        "s2 HandleConfirmLeadershipRequest s1",
        "s1 HandleConfirmLeadershipResponse s2",
      ],
      text: "TermIsLarger is true: s2 has answered with its term, 2. s1 is a follower in term 2. The waiting read ends without an answer, and the client can ask another server.",
    },
    {
      moves: [
        "s2 ReadRequest 1 2",
        "s2 ConfirmLeadership",
        "s3 HandleConfirmLeadershipRequest s2",
        "s2 HandleConfirmLeadershipResponse s3",
        "s2 AnswerRead 1 2",
      ],
      text: "The client asks s2. s2 asks the others whether it still leads, and s3 confirms it. So no other leader had committed a newer value when the client asked. MayAnswer is true: s2 has applied index 2. On s2, x is 2, and that is the answer. Nothing was written to the log. One such round is enough for all reads that wait.",
      clients: [{ server: "s2", command: "x?", answer: "x is 2" }],
      violated: [],
    },
    {
      moves: [
        "partition s2 | s1 s3",
        ...elected("s3", "s1"),
        "s3 ClientRequest x=3",
        ...sent("s3", ["s1"], "0+3"),
        "s3 AdvanceCommitIndex 3",
        "forget ConfirmersOf",
      ],
      text: "The same again, with one rule removed: ConfirmersOf. Without it, a leader answers without being confirmed. s2 is cut off. s3 leads term 3, and has committed x=3.",
      violated: [],
    },
    {
      moves: ["s2 ReadRequest 2 2", "s2 AnswerRead 2 2"],
      text: "s2 still leads term 2, and answers at once. On s2, x is 2, but x=3 was committed before the client asked. Reads See What Was Committed is violated. Press its name above to see the formula. The client gets an old value, though a newer one was committed. A store in which this never happens is called linearizable. One round of messages prevents old values. Without that round, a leader would need reliable clocks.",
      clients: [
        { server: "s2", command: "x?", answer: "x is 2" },
        { server: "s3", command: "x=3", answer: "done" },
      ],
      violated: ["ReadsSeeWhatWasCommitted"],
    },
  ],
};
