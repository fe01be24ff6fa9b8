/** The first lesson: the problem that Raft solves, section 2. */

import type { Lesson } from "./lesson.ts";
import { elected, S1_LEADS, sent } from "./moves.ts";

export const whyConsensus: Lesson = {
  id: "why",
  title: "Why consensus?",
  about: "Copies protect data, but only if they agree.",
  section: "2",
  servers: 3,
  pages: [
    {
      moves: [
        ...S1_LEADS,
        "s1 ClientRequest x=1",
        ...sent("s1", ["s2", "s3"]),
        "s1 AdvanceCommitIndex 1",
        "s1 Apply 1",
        ...sent("s1", ["s2", "s3"], "1+0"),
        "s2 Apply 1",
        "s3 Apply 1",
      ],
      text: "One server can fail, so this cluster keeps its data on three. They elect a leader. The leader writes a client’s command, x=1, into every log. All servers execute the same commands in the same order, so they hold the same data. To agree on that order is called consensus.",
      clients: [{ server: "s1", command: "x=1", answer: "done" }],
    },
    {
      moves: ["partition s1 | s2 s3", "s1 ClientRequest x=2"],
      text: "Now the network breaks: s1 is cut off. It cannot tell whether the others are dead or only out of reach. The client sends x=2 to s1.",
      clients: [{ server: "s1", command: "x=2", answer: null }],
      question: {
        ask: "Should s1 execute x=2, and answer “done”?",
        answers: [
          {
            text: "No: it needs a majority",
            isRight: true,
            because:
              "Only one side of a broken network can have a majority. So only one side decides.",
          },
          {
            text: "Yes: the others may be dead",
            isRight: false,
            because:
              "The others could think the same, and execute another command. Then the copies would differ.",
          },
          {
            text: "No: it needs all servers",
            isRight: false,
            because:
              "Then one failure would stop the cluster, and three servers would be worse than one.",
          },
        ],
      },
    },
    {
      moves: [
        ...elected("s3", "s2"),
        "drop s3 s1 RequestVoteRequest",
        "s3 ClientRequest x=3",
        ...sent("s3", ["s2"]),
        "s3 AdvanceCommitIndex 2",
        "s3 Apply 2",
      ],
      text: "The other two are a majority. They elect s3, and execute a command of another client. On s3, x is 3. The logs now differ at index 2. But s1 has not executed its command, and has promised nothing.",
      clients: [
        { server: "s1", command: "x=2", answer: null },
        { server: "s3", command: "x=3", answer: "done" },
      ],
    },
    {
      moves: ["heal", ...sent("s3", ["s1", "s2"], "1+1"), "s1 Apply 2", "s2 Apply 2"],
      text: "The network heals, and s1 takes the log of the new leader. On s1, x is 3. The copies agree, and no answered command was lost. The first client may try again. The next lessons show how Raft does this.",
    },
  ],
};
