/** The questions whose answer is a function of a few values. It gets many of them directly. */
import { alike, logs, type Question, SERVER_LIST } from "./question.ts";

const PAIRS_OF_LOGS = {
  models: [logs(2, 4, 3), logs(3, 2, 2)],
  steps: "INIT CommitsInit NEXT Grow_",
  isStateOnly: true,
  isMadeUp: true,
};

const LONG_LOGS = { models: [logs(2, 12, 1003)], steps: "INIT Long_ NEXT Stay_", isMadeUp: true };

export const REJECT_CANDIDATE: Question = {
  head: "Refuses(v, c)",
  knowledge: {
    own: ["log"],
    ruledOut: ["IsUpToDate"],
    why: "The rule compares two logs, so it may read only log[v] and log[c].",
  },
  definitions: String.raw`${alike("term[s_], role[s_], log[s_]", "committed")}
Grow_ == \E s_ \in Server, t_ \in 1..MaxTerm :
  /\ t_ >= LastTerm(s_) /\ Len(log[s_]) < MaxLen
  /\ log' = [log EXCEPT ![s_] = Append(@, t_)]
  /\ term' = [term EXCEPT ![s_] = t_]
  /\ UNCHANGED <<role, committed>>
Long_ == \E long_ \in {5, 12, 103, 1003} : \E short_ \in {0, 1, long_ - 1, long_} :
  \E one_ \in Server, t_ \in {1, 2, 11}, u_ \in {1, 2, 12} :
    /\ one_ = CHOOSE s_ \in Server : TRUE
    /\ term = [s_ \in Server |-> IF s_ = one_ THEN t_ ELSE u_]
    /\ log = [s_ \in Server |-> [i_ \in 1..(IF s_ = one_ THEN long_ ELSE short_) |-> term[s_]]]
    /\ role = [s_ \in Server |-> "follower"] /\ committed = <<>>
Stay_ == UNCHANGED <<term, role, log, committed>>
Pairs_ == {<<v_, c_, log[v_], log[c_]>> : v_ \in Server, c_ \in Server}
Ends_ == {<<v_, c_, Len(log[v_]), LastTerm(v_), Len(log[c_]), LastTerm(c_)>> : v_ \in Server, c_ \in Server}`,
  criteria: [
    {
      fault: "unsafe",
      models: [logs(3, 3, 2)],
      steps: "INIT CommitsInit NEXT ExerciseNext VIEW Alike_",
      invariants: "LeaderCompleteness",
      checked:
        "LeaderCompleteness holds with 3 servers, 3 terms and 2 entries. Chapter 6 tries 4 terms.",
    },
    {
      ...PAIRS_OF_LOGS,
      fault: "too-strict",
      cases: String.raw`{p_ \in Pairs_ : Refuses(p_[1], p_[2]) /\ IsUpToDate(p_[2], p_[1])}`,
      says: "A voter with the log $3 rejects a candidate with the log $4. It must not, because the candidate's log is at least as up-to-date.",
      checked:
        "It rejects no candidate that is up-to-date, for all logs of up to 3 entries and 4 terms.",
    },
    {
      ...PAIRS_OF_LOGS,
      fault: "too-weak",
      cases: String.raw`{p_ \in Pairs_ : ~Refuses(p_[1], p_[2]) /\ ~IsUpToDate(p_[2], p_[1])}`,
      says: "A voter with the log $3 accepts a candidate with the log $4. It must reject, because its own log is more up-to-date.",
      checked: "Among these logs, it rejects every other candidate.",
    },
    {
      ...LONG_LOGS,
      fault: "too-strict",
      cases: String.raw`{p_ \in Ends_ : Refuses(p_[1], p_[2]) /\ IsUpToDate(p_[2], p_[1])}`,
      says: "A voter with the last index $3 and the last term $4 rejects a candidate with the last index $5 and the last term $6. It must not, because the candidate's log is at least as up-to-date.",
      checked: "It rejects no up-to-date candidate in some longer logs, of up to 1,003 entries.",
    },
    {
      ...LONG_LOGS,
      fault: "too-weak",
      cases: String.raw`{p_ \in Ends_ : ~Refuses(p_[1], p_[2]) /\ ~IsUpToDate(p_[2], p_[1])}`,
      says: "A voter with the last index $3 and the last term $4 accepts a candidate with the last index $5 and the last term $6. It must reject, because its own log is more up-to-date.",
      checked: "Among these too, it rejects every other candidate.",
    },
  ],
};

const REJECTIONS = {
  models: [`${logs(3, 210, 104)} MaxMessages = 1`],
  steps: "INIT Rejected_ NEXT Stay_",
  isMadeUp: true,
};

export const JUMP_BACK: Question = {
  head: "NextAfterRefusal(l, f, lastLogIndex)",
  isNumber: true,
  knowledge: {
    own: ["nextIndex", "matchIndex", "log", "term", "commitIndex", "role"],
    parameters: ["own", "other", "unknown"],
    why: "The leader knows only its own variables, such as nextIndex[l][f], and the rejection.",
  },
  // A rejection may be late. So it can meet any indexes of the leader, and any log of the follower.
  // The leader's terms are even, and the follower's conflicting ones are odd.
  //
  // In `State_`, the leader `l_` has `len_` entries and the commit index `commit_`. It has
  // `match_` and `next_` for the follower `f_`, and the matchIndex `third_` for the third server.
  // `last_` is the rejection's lastLogIndex. The terms of its old entries grow by `rise_`.
  //
  // A tuple of `Tried_` has: 1 the answer, 2 nextIndex, 3 matchIndex, 4 lastLogIndex, and 5 the
  // leader's last index.
  definitions: String.raw`${SERVER_LIST}
State_(l_, f_, len_, last_, match_, next_, commit_, third_, rise_) ==
  LET now_ == 4 + rise_ * len_
      own_ == [i_ \in 1..len_ |-> IF i_ >= next_ THEN now_ ELSE 2 + rise_ * (i_ - 1)]
      conflict_ == IF match_ = 0 THEN 1 ELSE own_[match_] + 1
  IN  /\ term = Each(now_) /\ role = [Each("follower") EXCEPT ![l_] = "leader"]
      /\ log = [Each(SubSeq(own_, 1, Max(commit_, third_))) EXCEPT
                  ![l_] = own_,
                  ![f_] = [i_ \in 1..Max(match_, last_) |-> IF i_ <= match_ THEN own_[i_] ELSE conflict_]]
      /\ committed = SubSeq(own_, 1, commit_) /\ commitIndex = [Each(0) EXCEPT ![l_] = commit_]
      /\ nextIndex = [Each(Each(1)) EXCEPT ![l_] = [Each(len_ + 1) EXCEPT ![f_] = next_]]
      /\ matchIndex = [Each(Each(0)) EXCEPT ![l_] = [Each(third_) EXCEPT ![l_] = 0, ![f_] = match_]]
      /\ network = {[type |-> "response", from |-> f_, to |-> l_, term |-> now_,
                     success |-> FALSE, lastLogIndex |-> last_]}
Upto_(n_) == IF n_ <= 5 THEN 0..n_ ELSE {0, 1, n_ \div 2, n_ - 1, n_}
Rejected_ == \E len_ \in {1, 2, 3, 4, 12, 103} : \E last_ \in Upto_(len_ + 1) :
  \E match_ \in Upto_(len_) : \E back_ \in Upto_(len_ - match_) :
    LET next_ == len_ + 1 - back_
    IN  \/ State_(S_[1], S_[2], len_, last_, match_, next_, 0, 0, 0)
        \/ State_(S_[1], S_[3], len_, last_, match_, next_, len_, len_, 2)
        \/ State_(S_[2], S_[1], len_, last_, match_, next_, 0, next_ - 1, 2)
        \/ State_(S_[3], S_[2], len_, last_, match_, next_, next_ \div 2, 0, 0)
Stay_ == UNCHANGED <<term, role, log, committed, commitIndex, nextIndex, matchIndex, network>>
Tried_ == {<<NextAfterRefusal(m_.to, m_.from, m_.lastLogIndex), nextIndex[m_.to][m_.from],
             matchIndex[m_.to][m_.from], m_.lastLogIndex, Len(log[m_.to])>> : m_ \in network}`,
  criteria: [
    {
      ...REJECTIONS,
      fault: "too-weak",
      cases: String.raw`{c_ \in Tried_ : c_[1] \in Int /\ c_[1] > c_[5] + 1}`,
      says: "The leader's last index is $5, and lastLogIndex is $4. Your nextIndex is $1, so the previous entry is not in the leader's log.",
      checked:
        "Your answer got made-up states: all indexes in logs of up to 4 entries, and some in logs of 12 and 103. In these, nextIndex is at most the leader's last index plus 1.",
    },
    {
      ...REJECTIONS,
      fault: "too-weak",
      cases: String.raw`{c_ \in Tried_ : c_[1] <= c_[3]}`,
      says: "matchIndex is $3, nextIndex is $2, and a late rejection has lastLogIndex $4. Your nextIndex is $1, but it must stay above matchIndex.",
      checked: "It stays above matchIndex, also after a late rejection.",
    },
    {
      ...REJECTIONS,
      fault: "different",
      cases: String.raw`{c_ \in Tried_ : c_[4] >= c_[3] /\ c_[2] > c_[3] + 1 /\ c_[1] >= c_[2]}`,
      says: "nextIndex is $2, matchIndex is $3, and lastLogIndex is $4. Your nextIndex is $1, which is not lower. If the logs conflict, the follower rejects for ever.",
      checked: "A rejection lowers it, unless the rejection is known to be late.",
    },
    {
      ...REJECTIONS,
      fault: "different",
      cases: String.raw`{c_ \in Tried_ : c_[4] >= c_[3] /\ c_[1] > c_[4] + 1}`,
      says: "The follower's log ends at index $4. Your nextIndex is $1, so the follower lacks the previous entry, and rejects again.",
      checked: "It skips all entries that the follower lacks.",
    },
  ],
};
