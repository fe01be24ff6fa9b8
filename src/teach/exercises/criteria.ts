/**
 * What each answer in TLA+ must mean. No criterion compares it with the book's text, or counts states.
 * An answer must be safe, and it must allow the least that its question asks for.
 *
 * The formulas stand in a module that extends the exercise's. Their names end in `_`, so that they
 * do not collide with the reader's own definitions.
 */
import { alike, copies, logs, type Question, servers } from "./question.ts";

const ALIKE_LOGS = alike("term[s_], role[s_], log[s_]", "committed");
const OF_LOGS = "INIT CommitsInit NEXT ExerciseNext VIEW Alike_";

const FIRST_VALUE: Question = {
  defines: "MayAccept",
  knowledge: { whole: ["copy"], why: "It may read only copy." },
  criteria: [
    {
      fault: "unsafe",
      models: [copies(3), copies(2), copies(5)],
      steps: "INIT Init NEXT ExerciseNext",
      invariants: "Agreement",
      checked: "Agreement holds with 2, 3 and 5 servers.",
    },
    {
      fault: "too-strict",
      models: [copies(3), copies(2), copies(5)],
      steps: "INIT Init NEXT ExerciseNext",
      cases: String.raw`{<<s_>> : s_ \in {t_ \in Server : Init /\ ~MayAccept}}`,
      says: "No server has a value, but MayAccept is false. So nothing is ever stored.",
      checked: "A server may accept the first value.",
    },
  ],
};

const WEIGHTS = [`${servers(4)} Big = s1`, `${servers(4)} Big = s3`];

const WEIGHTED_VOTES: Question = {
  defines: "Enough",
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
      checked: "Every group with more than half of the votes is enough.",
    },
  ],
};

const PAIRS_OF_LOGS = {
  models: [logs(2, 4, 3), logs(3, 2, 2)],
  steps: "INIT CommitsInit NEXT Grow_",
  isStateOnly: true,
};

const REFUSAL: Question = {
  defines: "Refuses",
  knowledge: {
    own: ["log"],
    ruledOut: ["IsUpToDate"],
    why: "The rule compares two logs, so it may read only log[v] and log[c].",
  },
  definitions: String.raw`${ALIKE_LOGS}
Grow_ == \E s_ \in Server, t_ \in 1..MaxTerm :
  /\ t_ >= LastTerm(s_) /\ Len(log[s_]) < MaxLen
  /\ log' = [log EXCEPT ![s_] = Append(@, t_)]
  /\ term' = [term EXCEPT ![s_] = t_]
  /\ UNCHANGED <<role, committed>>
Pairs_ == {<<v_, c_, log[v_], log[c_]>> : v_ \in Server, c_ \in Server}`,
  criteria: [
    {
      fault: "unsafe",
      models: [logs(3, 3, 2)],
      steps: OF_LOGS,
      invariants: "LeaderCompleteness",
      checked: "LeaderCompleteness holds with 3 servers and 3 terms. Chapter 6 tries 4 terms.",
    },
    {
      ...PAIRS_OF_LOGS,
      fault: "too-strict",
      cases: String.raw`{p_ \in Pairs_ : Refuses(p_[1], p_[2]) /\ IsUpToDate(p_[2], p_[1])}`,
      says: "A voter with the log $3 refuses a candidate with the log $4. It must not, because the candidate's log is at least as up-to-date.",
      checked:
        "It refuses no candidate that is up-to-date, for all logs of up to 3 entries and 4 terms.",
    },
    {
      ...PAIRS_OF_LOGS,
      fault: "too-weak",
      cases: String.raw`{p_ \in Pairs_ : ~Refuses(p_[1], p_[2]) /\ ~IsUpToDate(p_[2], p_[1])}`,
      says: "A voter with the log $3 accepts a candidate with the log $4. It must refuse, because its own log is more up-to-date.",
      checked: "It refuses every other candidate.",
    },
  ],
};

const OLD_ENTRIES: Question = {
  defines: "MayCommitOld",
  knowledge: {
    whole: ["log", "term"],
    own: ["role"],
    given: ["IsPending"],
    why: "A leader can learn only the logs and the terms of other servers. No server has committed.",
  },
  definitions: String.raw`${ALIKE_LOGS}
Refused_ == {p_ \in Server \X (1..MaxLen) :
  IsOld(p_[1], p_[2]) /\ Acknowledgers(p_[1], p_[2]) = Server /\ ~MayCommitOld(p_[1], p_[2])}`,
  criteria: [
    {
      fault: "too-strict",
      models: [logs(3, 2, 2), logs(5, 2, 1)],
      steps: OF_LOGS,
      cases: "Refused_",
      says: "No future leader can lack the old entry at index $2. But MayCommitOld does not let $1 commit it.",
      checked: "It commits an old entry that every server has acknowledged.",
    },
    {
      fault: "unsafe",
      models: [logs(3, 4, 2), logs(5, 4, 1)],
      steps: OF_LOGS,
      invariants: "LeaderCompleteness",
      checked:
        "LeaderCompleteness holds with 4 terms, for 3 servers with 2 entries and 5 servers with 1.",
    },
  ],
};

const REFUSALS = {
  models: [`${logs(3, 3, 4)} MaxMessages = 1`],
  steps: "INIT Refused_ NEXT Stay_",
};

const JUMP_BACK: Question = {
  defines: "NextAfterRefusal",
  knowledge: {
    own: ["nextIndex", "matchIndex", "log", "term", "commitIndex"],
    ownParameters: 1,
    why: "The leader knows only its own variables, such as nextIndex[l][f], and the refusal.",
  },
  // A refusal may be late. So it can meet any indexes of the leader, and any log of the follower.
  definitions: String.raw`
L_ == CHOOSE s_ \in Server : TRUE
F_ == CHOOSE s_ \in Server : s_ # L_
Refused_ == \E len_ \in 1..MaxLen, last_ \in 0..(MaxLen + 1) :
  \E match_ \in 0..len_ : \E next_ \in (match_ + 1)..(len_ + 1) :
    /\ term = Each(3) /\ role = [Each("follower") EXCEPT ![L_] = "leader"]
    /\ log = [Each(<<>>) EXCEPT
                ![L_] = SubSeq(<<1, 1, 1, 1>>, 1, match_) \o SubSeq(<<2, 2, 2, 2>>, 1, len_ - match_),
                ![F_] = SubSeq(<<1, 1, 1, 1, 1>>, 1, Max(match_, last_))]
    /\ committed = <<>> /\ commitIndex = Each(0)
    /\ nextIndex = [Each(Each(1)) EXCEPT ![L_][F_] = next_]
    /\ matchIndex = [Each(Each(0)) EXCEPT ![L_][F_] = match_]
    /\ network = {[type |-> "response", from |-> F_, to |-> L_, term |-> 3,
                   success |-> FALSE, lastLogIndex |-> last_]}
Stay_ == UNCHANGED <<term, role, log, committed, commitIndex, nextIndex, matchIndex, network>>
Tried_ == {<<NextAfterRefusal(L_, F_, m_.lastLogIndex), nextIndex[L_][F_], matchIndex[L_][F_],
             m_.lastLogIndex, Len(log[L_])>> : m_ \in network}`,
  criteria: [
    {
      ...REFUSALS,
      fault: "too-weak",
      cases: String.raw`{c_ \in Tried_ : c_[1] > c_[5] + 1}`,
      says: "The leader's last index is $5, and lastLogIndex is $4. Your nextIndex is $1, so the previous entry is not in the leader's log.",
      checked: "nextIndex never passes the end of the leader's log by more than 1.",
    },
    {
      ...REFUSALS,
      fault: "too-weak",
      cases: String.raw`{c_ \in Tried_ : c_[1] <= c_[3]}`,
      says: "matchIndex is $3, nextIndex is $2, and a late refusal has lastLogIndex $4. Your nextIndex is $1, but it must stay above matchIndex.",
      checked: "It stays above matchIndex, also after a late refusal.",
    },
    {
      ...REFUSALS,
      fault: "different",
      cases: String.raw`{c_ \in Tried_ : c_[4] >= c_[3] /\ c_[2] > c_[3] + 1 /\ c_[1] >= c_[2]}`,
      says: "nextIndex is $2, matchIndex is $3, and lastLogIndex is $4. Your nextIndex is $1, which is not lower. If the logs conflict, the follower refuses for ever.",
      checked: "A refusal lowers it, unless the refusal is known to be late.",
    },
    {
      ...REFUSALS,
      fault: "different",
      cases: String.raw`{c_ \in Tried_ : c_[4] >= c_[3] /\ c_[1] > c_[4] + 1}`,
      says: "The follower's log ends at index $4. Your nextIndex is $1, so the follower lacks the previous entry, and refuses again.",
      checked: "It skips all entries that the follower lacks, in logs of up to 4 entries.",
    },
  ],
};

const RESTARTS = { models: [logs(3, 3, 2)], steps: OF_LOGS };

const RESTART: Question = {
  defines: "Restart",
  knowledge: null,
  definitions: String.raw`${ALIKE_LOGS}
LosesRole_(s_) == role' = [role EXCEPT ![s_] = "follower"] /\ UNCHANGED <<term, log, committed>>
Crashes_ == AcksNext \/ \E s_ \in Server : LosesRole_(s_)
All_ == <<term, role, log, committed>>
OnlyRole_ == [][\A s_ \in Server : Restart(s_) => LosesRole_(s_)]_All_
AnyTime_ == [][\A s_ \in Server : LosesRole_(s_) => Restart(s_)]_All_`,
  criteria: [
    {
      ...RESTARTS,
      models: [logs(3, 2, 2)],
      fault: "unsafe",
      invariants: "LeaderCompleteness LogMatching",
      checked: "LeaderCompleteness and LogMatching hold with 3 servers, 2 terms and 2 entries.",
    },
    {
      ...RESTARTS,
      fault: "different",
      property: "OnlyRole_",
      says: "The last step is a restart. It changes something that a restart must keep, or gives a wrong role.",
      checked: "A restart changes only the server's role, also with 3 terms.",
    },
    {
      ...RESTARTS,
      fault: "too-strict",
      steps: "INIT CommitsInit NEXT Crashes_ VIEW Alike_",
      property: "AnyTime_",
      says: "In the last step, a leader restarts and loses its role. Restart does not allow this step.",
      checked: "A leader can restart at any time.",
    },
  ],
};

const NEW_REQUEST: Question = {
  defines: "IsNew",
  knowledge: { whole: ["last"], why: "The state machine must decide with r and last alone." },
  criteria: [
    {
      // The invariant also fails if a new request is skipped.
      fault: "unsafe",
      models: ["MaxLen = 6"],
      steps: "INIT ExerciseInit NEXT ExerciseNext",
      invariants: "ExactlyOnce",
      checked: "Each request is executed exactly once, in all logs of up to 6 entries.",
    },
  ],
};

const OF_READS = "INIT ReadsInit NEXT ExerciseNext VIEW Alike_";

const FOLLOWER_READ: Question = {
  defines: "MayServe",
  knowledge: {
    own: ["commitIndex", "log", "role"],
    whole: ["term"],
    why: "The follower knows its own variables, and what the leader tells it. The leader can ask for the terms of others. No server has committed, reader or missed.",
  },
  definitions: String.raw`${alike("term[s_], role[s_], log[s_], commitIndex[s_]", "committed, missed")}
CaughtUp_(f_, l_) == term[f_] = term[l_] /\ log[f_] = log[l_] /\ commitIndex[f_] = commitIndex[l_]
Waiting_ == {p_ \in Server \X Server :
  p_[1] # p_[2] /\ MayRead(p_[2]) /\ CaughtUp_(p_[1], p_[2]) /\ ~MayServe(p_[1], p_[2])}`,
  criteria: [
    {
      fault: "too-strict",
      models: [logs(3, 2, 2), logs(5, 1, 2)],
      steps: OF_READS,
      cases: "Waiting_",
      says: "The leader $2 is confirmed, and $1 has its term, its log and its commit index. But MayServe makes $1 wait.",
      checked: "A follower that has caught up with a confirmed leader may answer.",
    },
    {
      fault: "unsafe",
      models: [logs(3, 3, 2), logs(5, 2, 2)],
      steps: OF_READS,
      invariants: "NoStaleRead",
      checked: "NoStaleRead holds with 2 entries, for 3 servers with 3 terms and 5 servers with 2.",
    },
  ],
};

const SMALL_CHANGE: Question = {
  defines: "IsSmallChange",
  knowledge: { why: "It may depend only on the sets a and b." },
  definitions: String.raw`
Any_ == old \in (SUBSET Server) \ {{}} /\ new \in (SUBSET Server) \ {{}}
Sizes_ == <<Cardinality(old \ new), Cardinality(old \cap new), Cardinality(new \ old)>>`,
  criteria: [
    {
      fault: "too-strict",
      models: [servers(5)],
      steps: "INIT Any_ NEXT Next",
      cases: String.raw`IF Sizes_[1] + Sizes_[3] = 1 /\ ~IsSmallChange(old, new) THEN {<<old, new>>} ELSE {}`,
      says: "IsSmallChange refuses the change from $1 to $2. That change is safe, and there is no smaller one.",
      checked: "Every cluster of up to 5 servers can add a server, and remove one.",
    },
    {
      fault: "unsafe",
      models: [servers(4), servers(5)],
      steps: "INIT Init NEXT Next",
      invariants: "MajoritiesOverlap",
      checked: "The majorities overlap in every change that it allows among 5 servers.",
    },
    {
      fault: "unsafe",
      models: [servers(7)],
      steps: "INIT Init NEXT Next VIEW Sizes_",
      invariants: "MajoritiesOverlap",
      checked: "Among 7 servers, they overlap in one change of each size.",
    },
  ],
};

const FIXED_LEADERS = [
  `${copies(3)} Leader = s1`,
  `${servers(4)} Value = {red, blue, green} Leader = s2`,
];

const LEMMA: Question = {
  defines: "Lemma",
  knowledge: { whole: ["copy", "down"], why: "It may read only copy and down." },
  definitions: String.raw`
Any_ ==
  /\ copy \in [Server -> Value \cup {None}]
  /\ down \in {{}} \cup {{s_} : s_ \in Server}
  /\ Lemma
Stay_ == UNCHANGED <<copy, down>>`,
  criteria: [
    {
      fault: "too-strict",
      models: FIXED_LEADERS,
      steps: "INIT FixedInit NEXT FixedNext",
      invariants: "Lemma",
      says: "Lemma is false in a state that the design reaches.",
      checked: "Lemma is true in the first state.",
    },
    {
      fault: "too-weak",
      models: FIXED_LEADERS,
      steps: "INIT Any_ NEXT Stay_",
      invariants: "Agreement",
      says: "Lemma does not imply Agreement. In this state Lemma is true, and Agreement is false.",
      checked: "It implies Agreement.",
    },
    {
      fault: "too-weak",
      models: FIXED_LEADERS,
      steps: "INIT Any_ NEXT FixedNext",
      invariants: "Lemma",
      says: "Lemma is not inductive. It is true in the first of these states, and false after one step.",
      checked: "Every step keeps it, with 3 and with 4 servers.",
    },
  ],
};

/** By the `id` of the exercise. The criteria are tried in their order. */
export const QUESTIONS: Readonly<Record<string, Question>> = {
  "1b": FIRST_VALUE,
  2: WEIGHTED_VOTES,
  5: REFUSAL,
  6: OLD_ENTRIES,
  "6b": JUMP_BACK,
  7: RESTART,
  8: NEW_REQUEST,
  9: FOLLOWER_READ,
  10: SMALL_CHANGE,
  11: LEMMA,
};
