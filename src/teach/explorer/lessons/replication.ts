/** Lessons on log replication, sections 5.3 and 5.4. */

import type { Lesson } from "./lesson.ts";
import { elected, S1_LEADS, sent } from "./moves.ts";

export const replication: Lesson = {
  id: "replication",
  title: "Replication and commitment",
  about: "The way of a command: the leader’s log, a majority, committed, applied.",
  section: "5.3",
  servers: 3,
  pages: [
    {
      moves: [...S1_LEADS],
      text: "s1 leads term 1. A client asks it to execute the command x1.",
      clients: [{ server: "s1", command: "x1", answer: null }],
    },
    {
      moves: ["s1 ClientRequest x1"],
      text: "The leader appends the command to its own log, together with its term. “x1” is on s1. Nothing is promised yet: that is 1 of 3 servers.",
    },
    {
      moves: ["s1 SendAppendEntries s2", "s1 SendAppendEntries s3"],
      text: "The leader sends the entry to the others. Each request names the index and term of the entry before it. Here that is index 0, the beginning of the log. s1 has created this entry. Once it knows that a majority has it, the entry is committed. Then it can never be lost, and the servers may execute its command.",
    },
    {
      moves: ["s2 HandleAppendEntriesRequest s1"],
      text: "PreviousEntryExists is true: s2 lacks nothing before this entry. So it appends the entry, and acknowledges index 1. “x1” is on s1 and s2.",
      question: {
        ask: "The entry is now on s1 and s2. Is it committed?",
        answers: [
          {
            text: "Not yet: s1 does not know that s2 has it",
            isRight: true,
            because:
              "The acknowledgement of s2 is still on its way. The leader commits the entry once it has counted that. (The entry is safe already: it is on a majority, and of the current leader’s own term.)",
          },
          {
            text: "No: s3 lacks it",
            isRight: false,
            because:
              "A majority is enough. The others need not wait for a server that is slow or down.",
          },
          {
            text: "Yes: s1 may answer the client now",
            isRight: false,
            because:
              "s1 must wait for the acknowledgement of s2. A leader commits only what it knows to be on a majority.",
          },
        ],
      },
    },
    {
      moves: ["s1 HandleAppendEntriesResponse s2"],
      text: "The acknowledgement arrives. matchIndex of s1 for s2 is 1: the leader knows up to where s2 has its entries.",
    },
    {
      moves: ["s1 AdvanceCommitIndex 1"],
      text: "IsMajority is true: 2 of 3 servers have the entry. EntryIsOfThisTerm is true: it is of the leader’s own term. The lessons on Figure 8 show why that matters. So the leader commits the entry. The commit index of s1 is 1.",
    },
    {
      moves: ["s1 Apply 1"],
      text: "The entry is committed. So the leader gives the command to its state machine, and answers the client. The log of s3 is empty, and nobody waited for it.",
      clients: [{ server: "s1", command: "x1", answer: "done" }],
    },
    {
      moves: [
        "s3 HandleAppendEntriesRequest s1",
        "s1 SendAppendEntries s2 1+0",
        "s2 HandleAppendEntriesRequest s1",
        "s2 Apply 1",
      ],
      text: "s3 appends the entry late. “x1” is on s1, s2 and s3. A follower learns from the next request of the leader what is committed, and applies it too. Here that request is a heartbeat to s2. The client waited for one round of messages to a majority, and no longer.",
    },
  ],
};

export const slowFollower: Lesson = {
  id: "slow-follower",
  title: "A slow follower",
  about: "One server falls behind. The others do not wait, and it catches up.",
  section: "5.3",
  servers: 3,
  pages: [
    {
      moves: [...S1_LEADS, "partition s1 s2 | s3"],
      text: "s1 leads term 1, and s3 is cut off. 2 of 3 servers are a majority, so the cluster continues to work.",
    },
    {
      moves: [
        "s1 ClientRequest x1",
        ...sent("s1", ["s2"]),
        "s1 ClientRequest x2",
        ...sent("s1", ["s2"]),
        "s1 AdvanceCommitIndex 2",
      ],
      text: "Two commands are committed without s3. The commit index of s1 is 2. s3 delayed nobody.",
    },
    {
      moves: ["heal", "s1 SendAppendEntries s3 1+1", "s3 HandleAppendEntriesRequest s1"],
      text: "The network works again. The leader does not know what s3 lacks, so it first tries only the newest entry. PreviousEntryExists is false: the request continues after index 1, and the log of s3 is empty. So s3 rejects it. A log has no gaps.",
      question: {
        ask: "The rejection says where the log of s3 ends. What will the leader do next?",
        answers: [
          {
            text: "Go back, and send from there",
            isRight: true,
            because:
              "It lowers nextIndex for s3 to where the logs can agree. Then it sends everything that is missing.",
          },
          {
            text: "Wait until s3 has the first entry",
            isRight: false,
            because: "Nobody else sends it: all entries come from the leader.",
          },
          {
            text: "Send a snapshot of its state",
            isRight: false,
            because:
              "A snapshot is for entries that the leader has deleted. Here it still has them all.",
          },
        ],
      },
    },
    {
      moves: ["s1 HandleAppendEntriesResponse s3"],
      text: "The rejection arrives. nextIndex of s1 for s3 is 1: the leader will send its entries from there.",
    },
    {
      moves: ["s1 SendAppendEntries s3", "s3 HandleAppendEntriesRequest s1"],
      text: "The leader sends both entries. “x1” is on s1, s2 and s3. “x2” is on s1, s2 and s3. The request also says what is committed. The commit index of s3 is 2.",
    },
  ],
};

export const lostMessage: Lesson = {
  id: "lost-message",
  title: "A lost message, and one that comes twice",
  about: "Raft needs no reliable network: a leader sends its requests again.",
  section: "5.3, 5.5",
  servers: 3,
  pages: [
    {
      moves: [...S1_LEADS, "s1 ClientRequest x1", "s1 SendAppendEntries s2"],
      text: "The leader sends its entry to s2. “x1” is on s1.",
    },
    {
      moves: ["drop s1 s2 AppendEntriesRequest"],
      text: "The request is lost. No server notices that. s1 still waits for an answer.",
    },
    {
      moves: [
        "s1 SendAppendEntries s2 0+1",
        "duplicate s1 s2 AppendEntriesRequest",
        "s2 HandleAppendEntriesRequest s1",
      ],
      text: "The leader gets no answer, and sends the request again. This time it arrives. “x1” is on s1 and s2. But the network has kept a copy of the request.",
      question: {
        ask: "The copy will arrive later, when s2 may have more entries. What must s2 not do then?",
        answers: [
          {
            text: "Cut its log back to what the old request holds",
            isRight: true,
            because:
              "The newer entries may be committed, because s2 acknowledged them. So a request with entries that s2 already has changes nothing.",
          },
          {
            text: "Answer it",
            isRight: false,
            because: "A second answer does no harm: the leader already knows what it says.",
          },
          {
            text: "Treat it as a new request: it must recognize copies",
            isRight: false,
            because:
              "Nothing in a message says that it is a copy. So Raft makes it harmless to handle a request twice.",
          },
        ],
      },
    },
    {
      moves: [
        "s1 HandleAppendEntriesResponse s2",
        "s1 ClientRequest x2",
        "s1 SendAppendEntries s2",
        "s2 HandleAppendEntriesRequest s1",
      ],
      text: "There is a second entry. “x2” is on s1 and s2. The copy of the old request ends at index 1, and is still on its way.",
    },
    {
      moves: ["s2 HandleAppendEntriesRequest s1"],
      text: "Now the copy arrives. EntriesAgree is true: s2 already has the entry. So s2 deletes nothing, and “x2” is on s1 and s2. Press “See it go wrong” to see a cluster without this rule: a late message erases a committed entry.",
      counterexample: "EntriesAgree",
    },
  ],
};

export const deposedTail: Lesson = {
  id: "deposed-leader",
  title: "The entries of a replaced leader",
  about: "The next leader overwrites entries that never reached a majority.",
  section: "5.3",
  servers: 3,
  pages: [
    {
      moves: [...S1_LEADS, "partition s1 | s2 s3", "s1 ClientRequest a", "s1 ClientRequest b"],
      text: "s1 leads term 1. It has just been cut off, and does not know that. It accepts two commands. “a” is on s1. “b” is on s1.",
    },
    {
      moves: [
        ...elected("s2", "s3"),
        "s2 ClientRequest c",
        ...sent("s2", ["s3"]),
        "s2 AdvanceCommitIndex 1",
      ],
      text: "The others elect a leader. s2 leads term 2, and commits “c” at index 1. s1 still leads term 1. So there are two leaders, in different terms, and only s2 has a majority.",
      question: {
        ask: "Suppose that the network works again. At index 1, s1 has “a” and the others have “c”. Which entry is deleted?",
        answers: [
          {
            text: "“a”: no majority ever had it",
            isRight: true,
            because:
              "“a” was not committed, and no client was told that it was done. “c” is committed, so it must stay.",
          },
          {
            text: "“c”: “a” was there first",
            isRight: false,
            because:
              "What counts is a majority, not who was first. “c” is committed, so by State Machine Safety no server ever applies another command at index 1.",
          },
          {
            text: "Neither: s1 keeps both, one after the other",
            isRight: false,
            because:
              "A log has one entry at each index, and all servers must apply the same one. The client that sent “a” can send it again.",
          },
        ],
      },
    },
    {
      moves: ["heal", "s2 SendAppendEntries s1 0+1", "s1 HandleAppendEntriesRequest s2"],
      text: "The first request of term 2 reaches s1. s1 is a follower in term 2. EntriesAgree is false: at index 1, its entry is not that of the leader. So it deletes its entries from there on, and appends that of the leader. “c” is on s1, s2 and s3. Leader Append Only still holds, since s1 no longer leads.",
    },
    {
      moves: ["s1 Apply 1"],
      text: "s1 applies “c”. All three servers have the same log. The clients that sent “a” and “b” never got an answer. The lesson “The leader dies” shows what a client can do then.",
    },
  ],
};
