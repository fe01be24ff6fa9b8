/** The questions of the chapter on snapshots. Both answers get made-up states directly. */
import { logs, type Question, SERVER_LIST } from "./question.ts";

const MADE_UP = { models: [logs(3, 212, 104)], steps: "INIT MadeUp_ NEXT Stay_", isMadeUp: true };

/** `Upto_(n)` has all numbers up to a small `n`, and some up to a large one. */
const SIZES = String.raw`${SERVER_LIST}
Lengths_ == {1, 2, 3, 4, 12, 103}
Upto_(n_) == IF n_ <= 5 THEN 0..n_ ELSE {0, 1, n_ \div 2, n_ - 1, n_}
Stay_ == UNCHANGED <<term, role, log, committed, commitIndex, snapshotIndex, acked, sent>>`;

/** What a real server has. `acked` stands for the leader's `matchIndex`. */
const OWN_VARIABLES = ["snapshotIndex", "commitIndex", "log", "term", "role"];

export const SNAPSHOT_NEEDED: Question = {
  head: "NeedsSnapshot(l, next)",
  knowledge: {
    own: OWN_VARIABLES,
    parameters: ["own", "unknown"],
    why: "The leader decides by next and its own variables, such as snapshotIndex[l].",
  },
  // The leader `l_` has `len_` entries, whose terms grow by `rise_`. A tuple of `Tried_` has: 1 the
  // leader, 2 `next`, and 3 its snapshotIndex.
  definitions: String.raw`${SIZES}
State_(l_, len_, commit_, snapshot_, rise_) ==
  LET own_ == [i_ \in 1..len_ |-> 1 + rise_ * i_]
  IN  /\ term = Each(1 + rise_ * (len_ + 1)) /\ role = [Each("follower") EXCEPT ![l_] = "leader"]
      /\ log = [Each(SubSeq(own_, 1, commit_)) EXCEPT ![l_] = own_]
      /\ committed = SubSeq(own_, 1, commit_) /\ commitIndex = [Each(0) EXCEPT ![l_] = commit_]
      /\ snapshotIndex = [Each(0) EXCEPT ![l_] = snapshot_] /\ acked = Each(0) /\ sent = {}
MadeUp_ == \E len_ \in Lengths_ \cup {0} : \E commit_ \in Upto_(len_) : \E snapshot_ \in Upto_(commit_) :
  \E k_ \in 1..3 : State_(S_[k_], len_, commit_, snapshot_, k_ - 1)
Tried_ == LET l_ == CHOOSE s_ \in Server : role[s_] = "leader"
          IN  {<<l_, next_, snapshotIndex[l_]>> : next_ \in 1..(Len(log[l_]) + 1)}`,
  criteria: [
    {
      ...MADE_UP,
      fault: "too-weak",
      cases: String.raw`{c_ \in Tried_ : c_[2] <= c_[3] /\ ~NeedsSnapshot(c_[1], c_[2])}`,
      says: "The snapshot of $1 ends at index $3, and next is $2. NeedsSnapshot is false, but $1 has deleted the entry at index $2.",
      checked:
        "Your answer got made-up states: all indexes in logs of up to 4 entries, and some snapshots in logs of 12 and 103. In these, the leader never needs an entry that it has deleted.",
    },
    {
      ...MADE_UP,
      fault: "different",
      cases: String.raw`{c_ \in Tried_ : c_[2] > c_[3] /\ NeedsSnapshot(c_[1], c_[2])}`,
      says: "snapshotIndex of $1 is $3, and next is $2. NeedsSnapshot is true, but $1 can build the request. It has all entries from next on, and it knows the previous term.",
      checked: "It sends no snapshot if it can send entries.",
    },
  ],
};

export const SNAPSHOT_ACKNOWLEDGEMENT: Question = {
  head: "IndexToAcknowledge(f, lastIncludedIndex)",
  isNumber: true,
  knowledge: {
    own: OWN_VARIABLES,
    parameters: ["own", "unknown"],
    why: "The follower knows only its own variables, and lastIncludedIndex. No real follower has acked or committed.",
  },
  // The leader's log equals the follower's only as far as it must: up to the end of the snapshot,
  // and up to the follower's commit index. So every higher acknowledgement is false.
  //
  // The follower `f_` has `len_` entries, whose terms grow by `rise_`. Its term is `ahead_` later
  // than that of its last entry. The leader `l_` has sent a snapshot that ends at `included_`.
  //
  // `Receiver_` finds `f_` again in each of the four kinds of `MadeUp_`.
  //
  // A tuple of `Tried_` has: 1 the answer, 2 the follower, 3 lastIncludedIndex, 4 the follower's
  // snapshotIndex, and 5 the last index at which the logs are equal.
  definitions: String.raw`${SIZES}
State_(l_, f_, len_, commit_, snapshot_, included_, rise_, ahead_, role_) ==
  LET own_ == [i_ \in 1..len_ |-> 1 + rise_ * (i_ - 1)]
      now_ == own_[len_] + 2
      equal_ == Max(included_, commit_)
      start_ == SubSeq(own_, 1, equal_)
  IN  /\ term = [Each(now_) EXCEPT ![f_] = own_[len_] + ahead_]
      /\ role = [Each("follower") EXCEPT ![l_] = "leader", ![f_] = role_]
      /\ log = [Each(start_) EXCEPT ![f_] = own_, ![l_] = Append(start_, now_)]
      /\ committed = start_ /\ commitIndex = [Each(0) EXCEPT ![l_] = included_, ![f_] = commit_]
      /\ snapshotIndex = [Each(0) EXCEPT ![l_] = included_, ![f_] = snapshot_] /\ acked = Each(0)
      /\ sent = {[term |-> now_, lastIncludedIndex |-> included_,
                  lastIncludedTerm |-> own_[included_], data |-> SubSeq(own_, 1, included_)]}
MadeUp_ == \E len_ \in Lengths_ : \E commit_ \in Upto_(len_) : \E snapshot_ \in Upto_(commit_) :
  \E included_ \in Upto_(len_) \ {0} :
    \/ State_(S_[1], S_[2], len_, commit_, snapshot_, included_, 0, 0, "follower")
    \/ State_(S_[1], S_[3], len_, commit_, snapshot_, included_, 0, 2, "follower")
    \/ State_(S_[2], S_[1], len_, commit_, snapshot_, included_, 1, 0, "leader")
    \/ State_(S_[3], S_[2], len_, commit_, snapshot_, included_, 2, 1, "follower")
Receiver_ == IF role[S_[2]] = "leader" THEN S_[1]
             ELSE IF \E m_ \in sent : term[S_[2]] < m_.term THEN S_[2] ELSE S_[3]
Tried_ == {<<IndexToAcknowledge(f_, m_.lastIncludedIndex), f_, m_.lastIncludedIndex,
             snapshotIndex[f_], Len(committed)>> : f_ \in {Receiver_}, m_ \in sent}`,
  criteria: [
    {
      ...MADE_UP,
      fault: "unsafe",
      cases: String.raw`{c_ \in Tried_ : c_[1] \in Int /\ c_[1] > c_[5]}`,
      says: "$2 gets a snapshot that ends at index $3, and acknowledges index $1. But its log differs from the leader's after index $5. The leader would count a copy that $2 does not have.",
      checked:
        "Your answer got made-up states: all indexes in logs of up to 4 entries, and some in logs of 12 and 103. In these, the follower acknowledges only entries that equal the leader's.",
    },
    {
      ...MADE_UP,
      fault: "too-strict",
      cases: String.raw`{c_ \in Tried_ : c_[1] < Max(c_[3], c_[4])}`,
      says: "lastIncludedIndex is $3, and snapshotIndex of $2 is $4. It acknowledges only index $1. That must cover both the leader's snapshot and its own snapshot.",
      checked: "The acknowledgement covers both snapshots.",
    },
  ],
};
