/** Criteria for the exercise on pre-votes. */

import { type Question, servers } from "./question.ts";

const WITH_LATE_ANSWERS = {
  models: [`${servers(3)} Away = s3 MaxRound = 3`],
  steps: "INIT Init NEXT Next",
};

export const LATE_YES: Question = {
  head: "Counts(c, m)",
  knowledge: {
    own: ["term", "hasLeader", "round", "preVotes"],
    why: "The asker knows only the message and its own variables.",
  },
  criteria: [
    {
      ...WITH_LATE_ANSWERS,
      fault: "unsafe",
      invariants: "ElectionHasCause",
      checked: "ElectionHasCause holds with 3 servers and up to 3 questions.",
    },
    {
      ...WITH_LATE_ANSWERS,
      fault: "too-strict",
      cases: String.raw`{<<y_.from, Away>> : y_ \in {m_ \in granted :
    m_.round = round[Away] /\ m_.from \notin preVotes[Away] /\ ~Counts(Away, m_)}}`,
      says: "$1 has said yes since $2 last asked. But Counts is false, so a needed election may never begin.",
      checked: "In this model, each pre-vote for the latest question counts.",
    },
  ],
};
