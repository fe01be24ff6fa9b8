/** Criteria for the exercise on leases. */

import { alike, type Question, servers } from "./question.ts";

const leases = (count: number, terms: number, ticks: number): string =>
  `${servers(count)} MaxTerm = ${terms} Lease = ${ticks} Silence = ${ticks} Drift = 0`;

const WITH_HANDOVERS = {
  models: [leases(3, 2, 2), leases(3, 3, 1)],
  steps: "INIT ExerciseInit NEXT ExerciseNext VIEW Alike_",
};

export const LEASE_AFTER_HANDOVER: Question = {
  head: "MayUseLease(l)",
  knowledge: {
    own: ["term", "role", "silence", "asked", "timer", "lease", "handedOver"],
    why: "A read under a lease asks nobody. So the leader knows only its own variables.",
  },
  definitions: alike(
    "term[s_], role[s_], silence[s_], asked[s_], timer[s_], lease[s_], handedOver[s_]",
    "0",
  ),
  criteria: [
    {
      ...WITH_HANDOVERS,
      fault: "unsafe",
      invariants: "NoStaleRead",
      checked: "NoStaleRead holds with 3 servers and up to 3 terms.",
    },
    {
      ...WITH_HANDOVERS,
      fault: "too-strict",
      cases: String.raw`{<<l_, term[l_]>> : l_ \in {s_ \in Server :
    HasLease(s_) /\ handedOver[s_] < term[s_] /\ ~MayUseLease(s_)}}`,
      says: "$1 has a lease in term $2, and nobody can replace it before that ends. But MayUseLease is false.",
      checked: "In these models, a leader may use each lease that no handover can break.",
    },
  ],
};
