/**
 * The steps with which the checker searches the designs that extend Acks.tla. Each of them calls an
 * action of the book. So every counterexample is a behavior of the reader's design.
 */
import { SERVER_LIST } from "./question.ts";

/** The parts in which the designs differ. */
export interface Design {
  /** What the server `s_` has besides its term, role and log, as a number below 8. */
  readonly lastDigit: string;
  /** The other variables that decide what can happen next. */
  readonly shared: string;
  /** A conjunct that keeps the variables which Acks.tla does not have. */
  readonly keepsOthers: string;
  /** The design's own names of its initial predicate and of two actions. */
  readonly init: string;
  readonly elect: string;
  readonly commit: string;
}

export const ACKS: Design = {
  lastDigit: "0",
  shared: "committed",
  keepsOthers: "TRUE",
  init: "CommitsInit",
  elect: "ElectUpToDate",
  commit: "CommitAcknowledged",
};

export const READS: Design = {
  lastDigit: "commitIndex[s_]",
  shared: "committed, missed",
  keepsOthers: "UNCHANGED <<commitIndex, reader, missed>>",
  init: "ReadsInit",
  elect: "NewLeader",
  commit: "LeaderCommits",
};

/**
 * `Steps_` reaches the same states as the design, up to the names of the servers. But of several
 * servers that are alike, it tries only the first ones. And it skips a request that changes nothing.
 * The view `Alike_` counts the servers that are alike.
 *
 * `Code_` has the variables of a server as the digits of a number, which is fast to compare. The
 * base is 8, and the ASSUME rejects a model in which servers that differ could get one code.
 * `Twins_` gives each server the earlier ones with its code. `Firsts_` are those that have none.
 *
 * @param lastCommitted the last index that a leader commits by Raft's own rule
 */
export function allSteps(design: Design, lastCommitted = "MaxLen"): string {
  const { lastDigit, shared, keepsOthers, elect, commit } = design;
  return String.raw`${SERVER_LIST}
ASSUME N_ < 8 /\ MaxTerm < 8 /\ MaxLen <= 2
Entries_(log_) == IF Len(log_) = 0 THEN 0 ELSE IF Len(log_) = 1 THEN log_[1] ELSE log_[1] + 8 * log_[2]
Code_(s_) ==
  ${lastDigit} + 8 * (term[s_] + 8 * ((IF role[s_] = "leader" THEN 1 ELSE 0) + 8 * Entries_(log[s_])))
Codes_ == [k_ \in 1..N_ |-> Code_(S_[k_])] \o <<>>
Alike_ == LET codes_ == Codes_
          IN  <<${shared}, {8 * codes_[k_] + Cardinality({j_ \in 1..k_ : codes_[j_] = codes_[k_]}) : k_ \in 1..N_}>>
Twins_(codes_) == [k_ \in 1..N_ |-> {j_ \in 1..(k_ - 1) : codes_[j_] = codes_[k_]}] \o <<>>
Majorities_ == {<<v_, {S_[k_] : k_ \in v_}>> : v_ \in {w_ \in SUBSET (1..N_) : IsMajority(w_)}}
Firsts_ == LET twins_ == Twins_(Codes_) IN {S_[k_] : k_ \in {j_ \in 1..N_ : twins_[j_] = {}}}
${elect}_ == LET twins_ == Twins_(Codes_) IN
  \E t_ \in 1..MaxTerm : \E behind_ \in {{k_ \in 1..N_ : term[S_[k_]] < t_}} :
    /\ IsMajority(behind_)
    /\ \E voters_ \in Majorities_ :
         /\ \A k_ \in voters_[1] : k_ \in behind_ /\ twins_[k_] \subseteq voters_[1]
         /\ \E c_ \in voters_[1] :
              twins_[c_] = {} /\ ElectUpToDate(S_[c_], voters_[2], t_) /\ ${keepsOthers}
ClientWrites_(l_) == ClientWrites(l_) /\ ${keepsOthers}
FollowerStores_ == \E f_ \in Firsts_, l_ \in {s_ \in Server : role[s_] = "leader"} :
  /\ term[f_] <= term[l_]
  /\ \E i_ \in 1..Len(log[l_]) :
       /\ ~(term[f_] = term[l_] /\ Has(f_, i_, log[l_][i_]))
       /\ FollowerStores(l_, f_, i_) /\ ${keepsOthers}
Steps_ ==
  \/ ${elect}_
  \/ \E l_ \in Server : ClientWrites_(l_)
  \/ FollowerStores_
  \/ \E l_ \in Server, i_ \in 1..(${lastCommitted}) : ${commit}(l_, i_)`;
}

/**
 * Chosen behaviors reach more servers, terms and entries than a search of all states can.
 * `PlanInit_` chooses one of `plans`, and `Planned_` takes its next step. Plans name servers by
 * their numbers.
 *
 * A plan is a sequence of steps, and `\o` joins its parts. A step that is not enabled ends its plan
 * without an error. `Most_` is the size of a majority, and `LastMost_` has the last servers that
 * form one. `Store_` makes the servers `from_` to `to_` store the entry `i_` of the leader `l_`.
 *
 * @param plans TLA+ that defines the set `Plans_`
 */
export function plannedSteps({ keepsOthers, ...names }: Design, plans: string): string {
  return String.raw`${SERVER_LIST}
VARIABLE plan_
Most_ == N_ \div 2 + 1
LastMost_ == (N_ - Most_ + 1)..N_
Elect_(c_, voters_, t_) == << <<"elect", S_[c_], {S_[k_] : k_ \in voters_}, t_>> >>
Write_(l_) == << <<"write", S_[l_]>> >>
Store_(l_, from_, to_, i_) ==
  [k_ \in 1..(to_ - from_ + 1) |-> <<"store", S_[l_], S_[from_ + k_ - 1], i_>>]
\* The leader writes the entries first_ to last_, and commits each with the servers from_ to to_.
RECURSIVE Commit_(_, _, _, _, _)
Commit_(l_, from_, to_, first_, last_) ==
  IF first_ > last_ THEN <<>>
  ELSE Write_(l_) \o Store_(l_, from_, to_, first_) \o << <<"commit", S_[l_], first_>> >>
         \o Commit_(l_, from_, to_, first_ + 1, last_)
${plans}
PlanInit_ == ${names.init} /\ plan_ \in Plans_
Now_ == Head(plan_)
Is_(kind_) == plan_ # <<>> /\ Now_[1] = kind_ /\ plan_' = Tail(plan_)
${names.elect}_ == Is_("elect") /\ ElectUpToDate(Now_[2], Now_[3], Now_[4]) /\ ${keepsOthers}
ClientWrites_ == Is_("write") /\ ClientWrites(Now_[2]) /\ ${keepsOthers}
FollowerStores_ == Is_("store") /\ FollowerStores(Now_[2], Now_[3], Now_[4]) /\ ${keepsOthers}
${names.commit}_ == Is_("commit") /\ ${names.commit}(Now_[2], Now_[3])
Planned_ == ${names.elect}_ \/ ClientWrites_ \/ FollowerStores_ \/ ${names.commit}_`;
}

/**
 * The first server writes an entry in term `t_`, after `n_` committed ones. Later, `gap_` terms pass
 * without a leader. Then the entry spreads:
 *
 * - `Figure8_`: to all servers but the last, which then wins and replaces it.
 * - `Deposed_`: the same, but through a later leader, of which the first server does not hear.
 *   The first server may have written an entry of its own term, which spreads too.
 * - `Short_`: with the entry after it. The last server has voted for the leader, and has a shorter log.
 * - `ToAll_`: to all servers.
 */
export const OLD_ENTRY_PLANS = String.raw`
Begin_(t_, n_) == Elect_(1, 1..N_, t_) \o Commit_(1, 2, N_, 1, n_) \o Write_(1)
Rival_(t_) == Elect_(N_, LastMost_, t_) \o Write_(N_)
Figure8_(t_, n_, gap_) ==
  Rival_(t_ + 1) \o Elect_(1, 1..Most_, t_ + gap_ + 2) \o Store_(1, 2, N_ - 1, n_ + 1)
    \o Write_(1) \o Store_(1, 2, N_ - Most_, n_ + 2) \o Elect_(N_, LastMost_, t_ + gap_ + 3)
Deposed_(t_, n_, gap_, writes_) ==
  LET Own_(steps_) == IF writes_ THEN steps_ ELSE <<>> IN
  Store_(1, 2, 2, n_ + 1) \o Elect_(1, 1..N_, t_ + gap_ + 1)
    \o Own_(Write_(1) \o Store_(1, 2, 2, n_ + 2)) \o Rival_(t_ + gap_ + 2)
    \o Elect_(2, 2..(Most_ + 1), t_ + gap_ + 3) \o Store_(2, 3, N_ - 1, n_ + 1)
    \o Own_(Store_(2, 3, N_ - 1, n_ + 2)) \o Elect_(N_, LastMost_, t_ + gap_ + 4)
Short_(t_, n_, gap_) ==
  Write_(1) \o Rival_(t_ + 1) \o Elect_(1, 1..Most_, t_ + gap_ + 2) \o Write_(1)
    \o Elect_(1, 1..N_, t_ + gap_ + 3) \o Store_(1, 2, N_ - 1, n_ + 1) \o Store_(1, 2, N_ - 1, n_ + 2)
    \o Elect_(N_, LastMost_, t_ + gap_ + 4)
Ends_(t_, n_, gap_) ==
  {Figure8_(t_, n_, gap_)}
    \cup (IF n_ + 3 > MaxLen THEN {} ELSE {Short_(t_, n_, gap_)})
    \cup (IF N_ < 5 THEN {} ELSE {Deposed_(t_, n_, gap_, writes_) : writes_ \in BOOLEAN})
ToAll_ == Begin_(1, 0) \o Elect_(1, 1..Most_, 2) \o Store_(1, 2, N_, 1)
Plans_ == {ToAll_} \cup
  UNION {{Begin_(p_[1], p_[2]) \o end_ : end_ \in Ends_(p_[1], p_[2], p_[3])} :
           p_ \in {<<1, 0, 0>>, <<2, 0, 1>>, <<3, 2, 0>>, <<4, 1, 3>>}}`;

/**
 * - `Long_`: the first server commits 6 entries. Then the last one commits 2 more, with a bare majority.
 * - `Return_`: the first server leads again, and does not know what was committed in between.
 */
export const LONG_LOG_PLANS = String.raw`
Long_(first_, second_) ==
  Elect_(1, 1..N_, first_) \o Commit_(1, 2, N_, 1, 6) \o Elect_(N_, LastMost_, second_)
    \o Commit_(N_, N_ - Most_ + 1, N_ - 1, 7, 8)
Return_ ==
  Elect_(1, 1..N_, 1) \o Commit_(1, 2, N_, 1, 1) \o Elect_(N_, LastMost_, 2)
    \o Commit_(N_, 1, N_ - 1, 2, 2) \o Elect_(1, 1..Most_, 3) \o Commit_(1, 2, N_, 3, 3)
Plans_ == {Long_(1, 2), Long_(4, 7), Return_}`;
