/** Lessons on what a client gets when the leader dies: section 8. */

import type { Lesson } from "./lesson.ts";
import { elected, S1_LEADS, sent } from "./moves.ts";

/**
 * A leader appends a command at an index, and commits it with one follower.
 *
 * @param entries how many it sends. A follower that may lack earlier entries gets all of them.
 */
function committed(
  leader: string,
  follower: string,
  command: string,
  index: number,
  entries: 1 | "all" = 1,
) {
  const slice = entries === "all" ? `0+${index}` : `${index - 1}+1`;
  return [
    `${leader} ClientRequest ${command}`,
    ...sent(leader, [follower], slice),
    `${leader} AdvanceCommitIndex ${index}`,
  ];
}

export const leaderDies: Lesson = {
  id: "leader-dies",
  title: "The leader dies",
  about: "The client gets no answer. Was its command executed? A retry may execute it twice.",
  section: "8",
  servers: 3,
  pages: [
    {
      moves: [...S1_LEADS, "s1 ClientRequest x=1", "crash s1"],
      text: "A client sends x=1 to the leader. s1 appends the command, and dies before it sends it to anybody. “x=1” is on s1, and s1 is down. The client gets no answer.",
      clients: [{ server: "s1", command: "x=1", answer: null }],
      question: {
        ask: "What does the client know about its command?",
        answers: [
          {
            text: "Nothing: it may be executed, or not",
            isRight: true,
            because:
              "A leader can die before it replicates a command, or after it has committed it. To the client both look the same.",
          },
          {
            text: "It was not executed, since no answer came",
            isRight: false,
            because:
              "Here that is true, but the client cannot know it. Soon you will see a leader die after the commit.",
          },
          {
            text: "It is executed sooner or later: the leader has it",
            isRight: false,
            because:
              "Only this leader has it. The next leader may put another command in its place.",
          },
        ],
      },
    },
    {
      moves: elected("s2", "s3"),
      text: "The others elect a leader. s2 leads term 2. The log of s2 is empty: only s1 has persisted x=1.",
      clients: [{ server: "s1", command: "x=1", answer: null }],
    },
    {
      moves: ["drop all", ...committed("s2", "s3", "x=1", 1), "s2 Apply 1"],
      text: "The client has waited in vain for an answer. So it asks another server, which tells it that s2 leads. It sends x=1 again, to s2. This time it is committed, applied and answered. On s2, x is 1. The command was executed once, so here the retry was right.",
      clients: [{ server: "s2", command: "x=1", answer: "done" }],
    },
    {
      moves: [...committed("s2", "s3", "x=2", 2), "crash s2"],
      text: "Now the other case. The client sends x=2. “x=2” is on s2 and s3, and the commit index of s2 is 2. Then it dies, before it answers. s2 is down. The client gets no answer, as before.",
      clients: [{ server: "s2", command: "x=2", answer: null }],
    },
    {
      moves: [
        "s1 Restart",
        ...elected("s3", "s1"),
        "drop all",
        ...committed("s3", "s1", "x=3", 3, "all"),
        "s3 Apply 3",
      ],
      text: "s1 restarts, and s3 leads term 3. Its log has x=2, as that of every new leader must. Another client sends x=3, which is committed, applied and answered. On s3, x is 3.",
      clients: [
        { server: "s2", command: "x=2", answer: null },
        { server: "s3", command: "x=3", answer: "done" },
      ],
      question: {
        ask: "Suppose that the first client, which still has no answer, sends x=2 again. What is x then?",
        answers: [
          {
            text: "2: the command is executed a second time",
            isRight: true,
            because: "Raft does not compare commands. To the cluster, the retry is a new command.",
          },
          {
            text: "3: the log has x=2 already",
            isRight: false,
            because:
              "Raft does not compare commands. A client may want the same command twice, so equal text proves nothing.",
          },
          {
            text: "3: the retry takes the place of the first x=2",
            isRight: false,
            because:
              "An entry that is committed keeps its index for ever. The retry becomes a new entry, after x=3, and the last write counts.",
          },
        ],
      },
    },
    {
      moves: [...committed("s3", "s1", "x=2", 4), "s3 Apply 4"],
      text: "x=2 is in the log twice, and was executed twice. On s3, x is 2. The repeated x=2 has overwritten the value of the other client, x=3. Raft has lost no entry: x=3 is still in the log. Every property holds. Raft keeps the logs equal, and does not know that two entries are one command. The next lesson prevents this.",
      clients: [
        { server: "s3", command: "x=2", answer: "done" },
        { server: "s3", command: "x=3", answer: "done" },
      ],
      violated: [],
    },
  ],
};

export const sessions: Lesson = {
  id: "sessions",
  title: "A retry that is executed once",
  about: "A client numbers its commands in a session, and the state machine remembers them.",
  section: "8",
  servers: 3,
  pages: [
    {
      moves: [...S1_LEADS, ...committed("s1", "s2", "open:A", 1), "s1 Apply 1"],
      text: "A client opens a session, which we call A. That is a command too: “open:A” is on s1 and s2, committed and applied. From now on the client numbers its commands.",
      clients: [{ server: "s1", command: "open:A", answer: "session A" }],
    },
    {
      moves: [...committed("s1", "s2", "A1:x=1", 2), "crash s1"],
      text: "The client sends x=1 as command 1 of its session. “A1:x=1” is on s1 and s2. The commit index of s1 is 2. Then it dies, before it answers. s1 is down.",
      clients: [{ server: "s1", command: "A1:x=1", answer: null }],
    },
    {
      moves: [
        ...elected("s2", "s3"),
        "drop all",
        ...committed("s2", "s3", "x=2", 3, "all"),
        "s2 Apply 3",
      ],
      text: "s2 leads term 2. Another client sends x=2, and s2 commits and applies the whole log. On s2, x is 2.",
      clients: [
        { server: "s1", command: "A1:x=1", answer: null },
        { server: "s2", command: "x=2", answer: "done" },
      ],
      question: {
        ask: "Next, the first client sends A1:x=1 again. How can the cluster know that it is a retry?",
        answers: [
          {
            text: "By the session and the number",
            isRight: true,
            because:
              "For each session, the state machine remembers which numbers it has executed, and what it answered.",
          },
          {
            text: "The leader remembers its clients",
            isRight: false,
            because:
              "That leader is dead. Only what is in the log, and what follows from it, survives.",
          },
          {
            text: "By the command: x=1 is in the log already",
            isRight: false,
            because:
              "A client may want the same command twice, and so may two clients. Equal text does not make it one command.",
          },
        ],
      },
    },
    {
      moves: [...committed("s2", "s3", "A1:x=1", 4), "s2 Apply 4"],
      text: "The command is in the log twice, at index 2 and at index 4. It was executed once. On s2, x is 2: the write of the other client is still there. At index 4 the state machine changed nothing, and gave the first client the answer from index 2.",
      clients: [
        { server: "s2", command: "A1:x=1", answer: "done" },
        { server: "s2", command: "x=2", answer: "done" },
      ],
    },
    {
      moves: ["s2 SendAppendEntries s3 4+0", "s3 HandleAppendEntriesRequest s2", "s3 Apply 4"],
      text: "What a session remembers follows from the log alone. So every server decides the same. On s3, x is 2. If s2 dies too, the next leader still recognizes the retry.",
      clients: [
        { server: "s2", command: "A1:x=1", answer: "done" },
        { server: "s2", command: "x=2", answer: "done" },
      ],
      violated: [],
    },
  ],
};
