/**
 * What each answer in TLA+ must mean. No criterion compares it with the book's text, or counts states.
 * An answer must be safe, and it must allow the least that its question asks for.
 *
 * The formulas stand in a module that extends the exercise's. Their names end in `_`, so that they
 * do not collide with the reader's own definitions.
 */

import { FOLLOWER_READ, OLD_ENTRIES, RESTART } from "./criteria-of-behaviors.ts";
import { JUMP_BACK, REJECT_CANDIDATE } from "./criteria-of-inputs.ts";
import { LEASE_AFTER_HANDOVER } from "./criteria-of-leases.ts";
import { LATE_YES } from "./criteria-of-pre-votes.ts";
import { SNAPSHOT_ACKNOWLEDGEMENT, SNAPSHOT_NEEDED } from "./criteria-of-snapshots.ts";
import { copies, type Question, SERVER_LIST, servers } from "./question.ts";

const CLUSTERS = [...[3, 2, 5, 6].map(copies), `${servers(4)} Value = {red, blue, green}`];

const FIRST_VALUE: Question = {
  head: "MayAccept",
  knowledge: { whole: ["copy"], why: "It may read only copy." },
  criteria: [
    {
      fault: "unsafe",
      models: CLUSTERS,
      steps: "INIT Init NEXT ExerciseNext",
      invariants: "Agreement",
      checked: "Agreement holds with 2 to 6 servers.",
    },
    {
      fault: "too-strict",
      models: CLUSTERS,
      steps: "INIT Init NEXT ExerciseNext",
      cases: String.raw`{<<s_>> : s_ \in {t_ \in Server : Init /\ ~MayAccept}}`,
      says: "No server has a value, but MayAccept is false. So nothing is ever stored.",
      checked: "In these models, a server may accept the first value.",
    },
  ],
};

const WEIGHTS = ["s1", "s3", "s4"].map((big) => `${servers(4)} Big = ${big}`);

const WEIGHTED_VOTES: Question = {
  head: "Enough(voters)",
  knowledge: { why: "It may depend only on the set voters, and on the constants." },
  definitions: String.raw`
Weight_(v_) == Cardinality(v_) + (IF Big \in v_ THEN 1 ELSE 0)
Counts_ == {<<Voters(c_), Weight_(Voters(c_)), Big>> : c_ \in {s_ \in Server : role[s_] = "candidate"}}`,
  criteria: [
    {
      fault: "unsafe",
      models: WEIGHTS,
      steps: "INIT Init NEXT ExerciseNext",
      invariants: "OneLeader",
      checked: "OneLeader holds with 4 servers.",
    },
    {
      fault: "too-strict",
      models: WEIGHTS,
      steps: "INIT Init NEXT ExerciseNext",
      cases: String.raw`{c_ \in Counts_ : c_[2] >= 3 /\ ~Enough(c_[1])}`,
      says: "Big is $3, so the voters $1 hold $2 of the 5 votes. But Enough is false for them.",
      checked: "Every group of them with more than half of the votes is enough.",
    },
  ],
};

const LATER_REQUESTS = {
  models: ["MaxLen = 1003"],
  steps: "INIT Executed_ NEXT Stay_",
  isMadeUp: true,
};

const NEW_REQUEST: Question = {
  head: "IsNew(r)",
  knowledge: { whole: ["last"], why: "The state machine must decide with r and last alone." },
  definitions: String.raw`
Executed_ ==
  /\ last \in 0..20 \cup {102, 1002}
  /\ log = [i_ \in 1..last |-> i_] /\ applied = last /\ done = {i_ : i_ \in 1..last}
  /\ balance = last /\ waitingFor = last + 1
Stay_ == UNCHANGED <<waitingFor, log, applied, done, balance, last>>`,
  criteria: [
    {
      // The invariant also fails if a new request is skipped.
      fault: "unsafe",
      models: ["MaxLen = 6"],
      steps: "INIT ExerciseInit NEXT ExerciseNext",
      invariants: "ExactlyOnce",
      checked: "Each request is executed exactly once, in all logs of up to 6 entries.",
    },
    {
      ...LATER_REQUESTS,
      fault: "unsafe",
      cases: String.raw`{<<r_, last>> : r_ \in {q_ \in 1..last : IsNew(q_)}}`,
      says: "last is $2, and a late copy of request $1 comes next. IsNew is true for it, so it is executed twice.",
      checked: "If last is at most 20, or is 102 or 1002, no request up to last counts as new.",
    },
    {
      ...LATER_REQUESTS,
      fault: "unsafe",
      cases: "IF IsNew(last + 1) THEN {} ELSE {<<last + 1, last>>}",
      says: "last is $2, and request $1 comes next. IsNew is false for it, so it is never executed.",
      checked: "For these values, the next request counts as new.",
    },
  ],
};

const ALL_CHANGES = { models: [servers(4), servers(5)], steps: "INIT Any_ NEXT Next" };
const CHANGES_BY_SIZE = { models: [servers(11)], steps: "INIT BySize_ NEXT Next" };

const BLOCKED_CHANGE = {
  fault: "too-strict",
  cases: String.raw`IF Cardinality((old \ new) \cup (new \ old)) = 1 /\ ~IsSmallChange(old, new)
    THEN {<<old, new>>} ELSE {}`,
  says: "IsSmallChange does not allow the change from $1 to $2. That change is safe, and there is no smaller one.",
} as const;

const UNSAFE_CHANGE = {
  fault: "unsafe",
  cases: String.raw`IF OfOld_ \cap OfNew_ = {} /\ IsSmallChange(old, new)
    THEN {<<old, new, OfOld_, OfNew_>>} ELSE {}`,
  says: "IsSmallChange allows the change from $1 to $2. But the old majority $3 and the new majority $4 share no server.",
} as const;

const SMALL_CHANGE: Question = {
  head: "IsSmallChange(a, b)",
  knowledge: { why: "It may depend only on the sets a and b." },
  // OfOld_ and OfNew_ take as few common members as they can, from opposite ends of their list.
  // So they share a server only if all majorities do.
  definitions: String.raw`${SERVER_LIST}
Any_ == old \in (SUBSET Server) \ {{}} /\ new \in (SUBSET Server) \ {{}}
BySize_ == \E all_ \in 1..N_ : \E old_ \in 1..all_ : \E gone_ \in 0..old_ :
  gone_ < all_ /\ old = First_(old_) /\ new = First_(all_) \ First_(gone_)
Most_(set_) == Cardinality(set_) \div 2 + 1
InOrder_ == Join_(List_(old \ new), Join_(List_(old \cap new), List_(new \ old)))
OfOld_ == {InOrder_[k_] : k_ \in 1..Most_(old)}
OfNew_ == {InOrder_[Cardinality(old \cup new) + 1 - k_] : k_ \in 1..Most_(new)}`,
  criteria: [
    {
      ...ALL_CHANGES,
      ...BLOCKED_CHANGE,
      checked: "Among 5 servers, it allows every change that adds or removes one server.",
    },
    {
      ...ALL_CHANGES,
      ...UNSAFE_CHANGE,
      checked: "The majorities overlap in every change that it allows among them.",
    },
    {
      ...CHANGES_BY_SIZE,
      ...BLOCKED_CHANGE,
      checked: "A cluster can grow from 1 server to 11, and shrink again.",
    },
    {
      ...CHANGES_BY_SIZE,
      ...UNSAFE_CHANGE,
      checked:
        "Among 11 servers, one change was tried for each number of removed, kept and added servers. It allows none that is unsafe.",
    },
  ],
};

const FIXED_LEADERS = [
  `${copies(3)} Leader = s1`,
  `${copies(2)} Leader = s2`,
  `${servers(4)} Value = {red, blue, green} Leader = s2`,
  `${copies(5)} Leader = s5`,
];

const LEMMA: Question = {
  head: "Lemma",
  knowledge: { whole: ["copy", "down"], why: "It may read only copy and down." },
  definitions: String.raw`
Any_ ==
  /\ copy \in [Server -> Value \cup {None}]
  /\ down \in SUBSET Server
  /\ Lemma
Stay_ == UNCHANGED <<copy, down>>`,
  criteria: [
    {
      fault: "too-strict",
      models: FIXED_LEADERS,
      steps: "INIT FixedInit NEXT FixedNext",
      invariants: "Lemma",
      says: "Lemma is false in a state that the design reaches.",
      checked: "With 2 to 5 servers, Lemma is true in every state that the design reaches.",
    },
    {
      fault: "too-weak",
      models: FIXED_LEADERS,
      isMadeUp: true,
      steps: "INIT Any_ NEXT Stay_",
      invariants: "Agreement",
      says: "Lemma does not imply Agreement. In this state Lemma is true, and Agreement is false.",
      checked: "In these models it implies Agreement, whichever servers are down.",
    },
    {
      fault: "too-weak",
      models: FIXED_LEADERS,
      isMadeUp: true,
      steps: "INIT Any_ NEXT FixedNext",
      invariants: "Lemma",
      says: "Lemma is not inductive. It is true in the first of these states, and false after one step.",
      checked: "In these models every step keeps it.",
    },
  ],
};

/** By the `id` of the exercise. The criteria are tried in their order. */
export const QUESTIONS: Readonly<Record<string, Question>> = {
  "1b": FIRST_VALUE,
  2: WEIGHTED_VOTES,
  5: REJECT_CANDIDATE,
  6: OLD_ENTRIES,
  "6b": JUMP_BACK,
  7: RESTART,
  "7b": SNAPSHOT_NEEDED,
  "7c": SNAPSHOT_ACKNOWLEDGEMENT,
  8: NEW_REQUEST,
  9: FOLLOWER_READ,
  "9b": LEASE_AFTER_HANDOVER,
  "10b": LATE_YES,
  10: SMALL_CHANGE,
  11: LEMMA,
};
