/** A lesson on what pre-votes prevent: section 9.6 of Ongaro's dissertation. */

import type { Lesson } from "./lesson.ts";
import { elected, S1_LEADS } from "./moves.ts";

export const disturbance: Lesson = {
  id: "pre-vote",
  title: "A server that comes back, and pre-votes",
  about: "A server that was cut off deposes a good leader. Asking first makes that rare.",
  section: "5.2; dissertation, 9.6",
  servers: 3,
  pages: [
    {
      moves: [...S1_LEADS, "partition s1 s2 | s3"],
      text: "s1 leads term 1, and s3 is cut off. The others work well without it.",
    },
    {
      moves: ["s3 Timeout", "s3 Timeout", "s3 Timeout"],
      text: "s3 hears from no leader. Each time its timer elapses, it begins a new term. s3 is a candidate in term 4. Nobody hears its requests.",
      question: {
        ask: "Suppose that the network works again. What does s3 do to the cluster?",
        answers: [
          {
            text: "It makes the leader step down",
            isRight: true,
            because:
              "Its term is the largest. Every server adopts a larger term, and a leader that does so becomes a follower.",
          },
          {
            text: "Nothing: it finds a leader and follows it",
            isRight: false,
            because:
              "The leader is of term 1. s3 is in term 4, and rejects the requests of smaller terms.",
          },
          {
            text: "It leads: its term is the largest",
            isRight: false,
            because:
              "A large term wins no votes by itself. s3 needs a majority, and a log that is as up-to-date as theirs.",
          },
        ],
      },
    },
    {
      moves: ["heal", "s1 HandleRequestVoteRequest s3"],
      text: "A request of s3 reaches the leader. TermIsLarger is true. s1 is a follower in term 4. The cluster has no leader, though nothing was wrong with s1. Clients wait until somebody is elected.",
    },
    {
      moves: elected("s1", "s2"),
      text: "s1 leads term 5. Nothing was lost but time. A pre-vote saves that time too: before a server begins a new term, it asks the others whether they would vote for it. Those that hear from a leader say no, so s3 would have stayed in term 1. Only a server that had won its pre-vote before it was cut off can still do this. The servers of “lockstep serve” ask first.",
      violated: [],
    },
    {
      moves: [],
      text: "This was the last lesson. There are three things to do next. Leave the lesson, and take steps of your own on this page. Run a cluster of real servers. Or check a Raft of your own. The manual shows how:",
      hasManual: true,
    },
  ],
};
