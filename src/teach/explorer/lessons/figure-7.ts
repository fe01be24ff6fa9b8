/** Logs that differ, and who may lead then. */

import type { Lesson } from "./lesson.ts";
import { elected, S1_LEADS, sent } from "./moves.ts";

export const figure7: Lesson = {
  id: "figure-7",
  title: "Whose log is up-to-date?",
  about: "Some logs lack entries, others have too many. Who may be elected?",
  section: "5.3, 5.4.1",
  servers: 3,
  pages: [
    {
      moves: [
        ...S1_LEADS,
        "s1 ClientRequest a",
        "s1 SendAppendEntries s2",
        "s1 SendAppendEntries s3",
        "s2 HandleAppendEntriesRequest s1",
        "s3 HandleAppendEntriesRequest s1",
        "s1 HandleAppendEntriesResponse s2",
        "s1 AdvanceCommitIndex 1",
        "partition s1 s3 | s2",
        "s1 ClientRequest b",
        ...sent("s1", ["s3"]),
        "s1 AdvanceCommitIndex 2",
        "crash s1",
      ],
      text: "s1 led term 1. It committed two entries, “a” and “b”. s2 was cut off from the others, and did not get “b”. “b” is on s1 and s3. Then s1 crashed. s1 is down. A new leader is needed, and the logs differ.",
    },
    {
      moves: ["heal", "s2 Timeout"],
      text: "The network works again, and the timer of s2 elapses first. s2 is a candidate in term 2, with its short log. A server votes only for a candidate whose log is at least as up-to-date as its own. To compare two logs, it looks at their last entries. The later term wins. If the terms are equal, the longer log wins.",
      question: {
        ask: "s3 is free to vote in term 2. May it vote for s2?",
        answers: [
          {
            text: "No: its own log is more up-to-date",
            isRight: true,
            because:
              "The last entries are of the same term, and the log of s3 is longer. A leader must have every committed entry, since followers get entries only from it. Every majority has a server with them all, which rejects a candidate that lacks one.",
          },
          {
            text: "Yes: first come, first served",
            isRight: false,
            because:
              "Then s2 could lead without the committed entry “b”, and overwrite it. Leader Completeness would be violated.",
          },
          {
            text: "Yes: the term of s2 is larger",
            isRight: false,
            because:
              "s3 adopts the larger term. But that does not make the log of s2 complete, and a vote depends on the log too.",
          },
          {
            text: "No: s2 was cut off",
            isRight: false,
            because:
              "That does not matter. If the log of s2 were as good as its own, s3 would vote for it.",
          },
        ],
      },
    },
    {
      moves: ["s3 HandleRequestVoteRequest s2"],
      text: "LogIsUpToDate is false, so s3 rejects s2. It adopts the larger term all the same: s3 is a follower in term 2.",
    },
    {
      moves: ["s2 HandleRequestVoteResponse s3", ...elected("s3", "s2")],
      text: "Now s3 asks for votes. Its log is longer, so s2 has voted for s3. s3 leads term 3. It already has every committed entry, so nobody has to send it any.",
    },
    {
      moves: [
        "s3 ClientRequest c",
        ...sent("s3", ["s2"], "2+1"),
        "s3 SendAppendEntries s2",
        "s2 HandleAppendEntriesRequest s3",
      ],
      text: "A client sends the command “c” to s3, which sends it on to s2. s2 rejects it, since it lacks “b”, the entry before. So s3 sends both. “b” is on s1, s2 and s3. “c” is on s2 and s3. A follower can also have entries that its leader lacks. The leader overwrites those, as in the lesson on a replaced leader. The next lesson shows logs of both kinds.",
    },
  ],
};
