/** The seven logs of the paper's Figure 7, reached by real steps: s1 is its leader, s2 to s7 are (a) to (f). */

import type { Lesson } from "./lesson.ts";
import { elected, sent } from "./moves.ts";

/** The leader appends one command for each letter. */
function appended(leader: string, letters: string): readonly string[] {
  return [...letters].map((letter) => `${leader} ClientRequest ${letter}`);
}

/** The leader's term ends with a crash, and what was on its way is lost. */
function restarted(leader: string): readonly string[] {
  return ["drop all", `crash ${leader}`, `${leader} Restart`];
}

const OTHERS = ["s2", "s3", "s4", "s5", "s6", "s7"];

const SEVEN_TERMS = [
  // Term 1
  ...elected("s1", "s2", "s3", "s4"),
  ...appended("s1", "abc"),
  ...sent("s1", OTHERS, "0+3"),
  ...restarted("s1"),
  // Term 2
  ...elected("s7", "s2", "s3", "s6"),
  ...appended("s7", "ABC"),
  ...restarted("s7"),
  // Term 3
  ...elected("s7", "s2", "s3", "s6"),
  ...appended("s7", "DEFGH"),
  ...restarted("s7"),
  // Term 4
  ...elected("s6", "s1", "s2", "s3"),
  ...appended("s6", "deIJ"),
  ...sent("s6", ["s1", "s2", "s4", "s5"], "3+2"),
  ...sent("s6", ["s3"], "3+1"),
  ...restarted("s6"),
  // Term 5
  ...elected("s1", "s2", "s4", "s5"),
  ...appended("s1", "fg"),
  ...sent("s1", ["s2", "s4", "s5"], "5+2"),
  ...restarted("s1"),
  // Term 6
  ...elected("s4", "s1", "s2", "s5"),
  ...appended("s4", "hijK"),
  ...sent("s4", ["s1", "s5"], "7+3"),
  ...sent("s4", ["s2"], "7+2"),
  ...restarted("s4"),
  // Term 7
  ...elected("s5", "s1", "s2", "s3"),
  ...appended("s5", "LM"),
  ...restarted("s5"),
];

export const figure7Logs: Lesson = {
  id: "figure-7-logs",
  title: "Figure 7: seven different logs",
  about: "The logs of the paper’s figure. Who gets a vote, and whose entries are replaced?",
  section: "5.3, 5.4.1",
  servers: 7,
  showsOnlyLogs: true,
  pages: [
    {
      moves: [...SEVEN_TERMS, "s1 Timeout"],
      text: "Seven leaders have crashed, and left the logs of the paper’s Figure 7. Each entry shows its term. The paper writes (a) for s2, (b) for s3, and so on. Now s1 is a candidate in term 8.",
      question: {
        ask: "Which servers will not vote for s1?",
        answers: [
          {
            text: "s4 and s5",
            isRight: true,
            because:
              "s5 has a later last term. s4 has the same last term, and a longer log. The others have no better log than s1.",
          },
          {
            text: "s4, s5 and s7",
            isRight: false,
            because: "The log of s7 is longer, but it ends in term 3. The last term counts first.",
          },
          {
            text: "Only s5",
            isRight: false,
            because: "The logs of s1 and s4 both end in term 6. Then the longer log wins.",
          },
        ],
      },
    },
    {
      moves: [
        ...OTHERS.map((server) => `${server} HandleRequestVoteRequest s1`),
        ...OTHERS.map((server) => `s1 HandleRequestVoteResponse ${server}`),
        "s1 BecomeLeader",
      ],
      text: "s2, s3, s6 and s7 have voted for s1. With its own vote it has 5 of 7: a majority. s1 leads term 8. It lacks the last entries of s4 and s5. That is safe, because no majority stored them, so they were not committed.",
    },
    {
      moves: [
        "s1 ClientRequest k",
        ...sent("s1", ["s2"], "9+2"),
        ...sent("s1", ["s3"], "4+7"),
        ...sent("s1", ["s4", "s5"], "10+1"),
        ...sent("s1", ["s6"], "5+6"),
        ...sent("s1", ["s7"], "3+8"),
      ],
      text: "s1 appends an entry. It sends each follower all entries after the last index at which their logs agree. A real leader finds that index by trying. s2 and s3 only add entries. The other four first delete entries that conflict. Now all logs are equal.",
    },
  ],
};
