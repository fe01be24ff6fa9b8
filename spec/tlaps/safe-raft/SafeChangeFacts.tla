--------------------------- MODULE SafeChangeFacts --------------------------
(***************************************************************************)
(* What the invariant implies about changes of the voters.  The result is  *)
(* DecisionsMeet: if the logs of two decisions each hold the other's       *)
(* basis, then their quorums have a server in common.                      *)
(***************************************************************************)
EXTENDS SafeLogFacts

USE InvHasParts DEF InvParts, ConstantFacts, Typed, StartShape, ServerNumbers, LogShape, ChangeShape, IsNat, Terms,
  Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader

\* ChangesAreTrue, also for the index 0.
Describes(c, x, j) ==
  IF j >= c.now.index THEN ConfigurationIn(x, j) = c.now
  ELSE TermAt(x, j) <= c.term /\ (j >= c.before.index => ConfigurationIn(x, j) = c.before)

LEMMA ChangeDescribes ==
  ASSUME Inv, NEW x, NEW n, NEW j,
         x \in Logs, n \in 0 .. Len(x), j \in 0 .. n
  PROVE  Describes(ChangeIn(x, n), x, j)
  BY DEF Describes, ChangeIn, ConfigurationIn, ChangesAreTrue, ChangesStartFromCommitted

LEMMA LastChanges == Inv => LastChangeIsTrue
<1> SUFFICES ASSUME Inv, NEW s \in Server PROVE Latest(s) = LastChange(s).now /\ Previous(s) = LastChange(s).before
  BY DEF LastChangeIsTrue
<1> LastChange(s).now.index \in 0 .. LastIndex(s)  BY DEF LastChange, ChangeIn
<1> /\ Describes(LastChange(s), log[s], LastIndex(s))
    /\ Describes(LastChange(s), log[s], Max(LastChange(s).now.index, 1) - 1)
  BY ChangeDescribes DEF LastChange
<1> QED BY DEF Describes, Latest, Previous, ConfigurationAt, ConfigurationIn, First, DialectOf, LastChange, ChangeIn,
               ChangesStartFromCommitted

LEMMA CommittedChanges == Inv => CommittedChangeIsKnown
<1> SUFFICES ASSUME Inv, NEW s \in Server, Latest(s).index <= commitIndex[s]
             PROVE  /\ CommittedConfiguration(commitIndex[s]) = Latest(s)
                    /\ CommittedConfiguration(Latest(s).index) = Latest(s)
  BY DEF CommittedChangeIsKnown
<1> Latest(s) = LastChange(s).now /\ IsNat(Latest(s).index)  BY LastChanges DEF LastChangeIsTrue, LastChange, ChangeIn
<1> Describes(LastChange(s), log[s], commitIndex[s]) /\ Describes(LastChange(s), log[s], Latest(s).index)
  BY ChangeDescribes DEF LastChange
<1> QED BY DEF Describes, ConfigurationIn, CommittedConfiguration, StateMachineSafety, HoldsCommitted

\* A log holds the base of each of its changes, which a term up to its last one committed.
LEMMA LogHoldsBase ==
  ASSUME Inv, NEW x, NEW n,
         x \in Logs, n \in 0 .. Len(x)
  PROVE  LET k == ChangeIn(x, n).base
         IN  Holds(x, k) /\ (k = 0 \/ (IsNew(TermAt(x, Len(x)), Len(x)) /\ CommittedBy(k, TermAt(x, Len(x)))))
<1> USE DEF CommitShape, TermShape
<1> DEFINE k == ChangeIn(x, n).base  t == x[n].term
<1>1. CASE k = 0  BY <1>1 DEF Holds, CommittedTerm
<1>2. CASE k # 0
  <2> k \in 1 .. n /\ Proposed(t, n) /\ CommittedBy(k, t)
    BY <1>2 DEF ChangeIn, ChangesWereProposed, ChangesStartFromCommitted, CommittedBy
  <2> Elected(t) /\ IsNew(t, n) /\ SameUpTo(x, termLog[t], n)  BY Matching DEF Proposed, Has, IsNew
  <2> Holds(termLog[t], k)  BY LeaderHolds
  <2> t <= x[Len(x)].term  BY DEF TermsRise
  <2> QED BY DEF Holds, SameUpTo, IsNew, CommittedBy
<1> QED BY <1>1, <1>2

-----------------------------------------------------------------------------
(* A server counts by a decision *)

LEMMA BaseDecides ==
  ASSUME Inv, NEW s, NEW n,
         s \in Server, n \in 0 .. LastIndex(s), IsNotAhead(s)
  PROVE  LET d == Decision(s, n, ChangeIn(log[s], n).base)
         IN  HasNumbers(d) /\ IsDecision(d, log[s], currentTerm[s])
<1> Holds(log[s], ChangeIn(log[s], n).base) /\ CommittedBy(ChangeIn(log[s], n).base, currentTerm[s])
  BY LogHoldsBase DEF IsNotAhead, CommittedBy, CommitShape
<1> QED BY DEF Decision, HasNumbers, IsDecision, ChangeOf, ChangeIn

LEMMA LatestDecides ==
  ASSUME Inv, NEW s \in Server, IsNotAhead(s), LatestCounts(s)
  PROVE  LET d == ByLatest(s)
         IN  /\ HasNumbers(d) /\ IsDecision(d, log[s], currentTerm[s])
             /\ CountsBy(d) = Latest(s) /\ d.length = LastIndex(s)
<1> Latest(s) = LastChange(s).now /\ IsNat(Latest(s).index)  BY LastChanges DEF LastChangeIsTrue, LastChange, ChangeIn
<1> CountsBy(ByLatest(s)) = Latest(s) /\ ByLatest(s).length = LastIndex(s)
  BY DEF CountsBy, ByLatest, Decision, ChangeOf, LastChange, ChangeIn, ChangesStartFromCommitted
<1>1. CASE ~ByApply  BY <1>1, BaseDecides DEF ByLatest, LastChange
<1>2. CASE ByApply
  <2> DEFINE k == Latest(s).index
  <2> k <= commitIndex[s]  BY <1>2 DEF LatestCounts, GoesByApplied, ByApply, DialectOf
  <2> CommittedBy(k, currentTerm[s])  BY DEF CommittedBy, CommitIndexesAreTrue, CommitsAreInOrder, CommitShape
  <2> Holds(log[s], k) /\ CommittedConfiguration(k) = Latest(s)
    BY CommittedChanges
    DEF CommittedChangeIsKnown, Holds, CommittedTerm, StateMachineSafety, HoldsCommitted, CommitShape
  <2> QED BY <1>2 DEF ByLatest, Decision, HasNumbers, IsDecision, ChangeOf, LastChange, ChangeIn
<1> QED BY <1>1, <1>2

LEMMA PreviousDecides ==
  ASSUME Inv, NEW s \in Server, IsNotAhead(s)
  PROVE  LET d == ByPrevious(s)
         IN  /\ HasNumbers(d) /\ IsDecision(d, log[s], currentTerm[s]) /\ CountsBy(d) = Previous(s)
             /\ IsNat(Latest(s).index) /\ d.length = IF ByApply THEN LastIndex(s) ELSE Max(Latest(s).index, 1) - 1
<1> Latest(s) = LastChange(s).now /\ Previous(s) = LastChange(s).before /\ Latest(s).index \in 0 .. LastIndex(s)
  BY LastChanges DEF LastChangeIsTrue, LastChange, ChangeIn
<1> DEFINE n == IF ByApply THEN LastIndex(s) ELSE Max(Latest(s).index, 1) - 1
<1> n \in 0 .. LastIndex(s) /\ ByPrevious(s) = Decision(s, n, ChangeIn(log[s], n).base)  BY DEF ByPrevious
<1> HIDE DEF n
<1> HasNumbers(ByPrevious(s)) /\ IsDecision(ByPrevious(s), log[s], currentTerm[s])  BY BaseDecides
<1> ChangeIn(log[s], n).now = ConfigurationAt(s, n)
  BY DEF ChangeIn, ConfigurationAt, ChangesAreTrue, EmptyLogHasNoChange, NoChange, First, DialectOf
<1> ChangeOf(ByPrevious(s)) = ChangeIn(log[s], n)  BY DEF ChangeOf, ChangeIn, Decision
<1> QED BY DEF n, CountsBy, Decision, Previous, LastChange

LEMMA QuorumDecides == \A A, c, size : IsQuorum(A, c, size) => Decide(A, c, size)
  BY DEF IsQuorum, Decide, IsMajority, MostOf, NewVotersAgree

LEMMA WinnersDecide == Inv => WinnerDecides
<1> HAVE Inv
<1> \A s \in Server : Wins(s) => IsNotAhead(s) /\ MayElect(s)
  BY DEF Wins, IsNotAhead, IsNew, TermOfElection, StartOf, Past
<1> QED BY LatestDecides, PreviousDecides, QuorumDecides
        DEF WinnerDecides, Win, MayElect, Elects, PreviousElects, GoesByApplied, ByApply, DialectOf, IsInRange,
            HasNumbers

LEMMA CountersDecide == Inv => CounterDecides
<1> HAVE Inv
<1> \A s \in Server : role[s] = Leader => IsNotAhead(s)  BY Leaders DEF LeaderIsNotBehind, IsNotAhead
<1> QED BY LatestDecides, PreviousDecides, QuorumDecides
        DEF CounterDecides, Count, Counts, MayCommit, Commits, PreviousCommits, GoesByApplied, ByApply, DialectOf,
            IsInRange, HasNumbers

-----------------------------------------------------------------------------
(* Quorums meet *)

IsChange(c) == \E t \in Terms, n \in Indexes : c = changeAt[t][n]

LEMMA ChangeMeets == ASSUME Inv, NEW c, IsChange(c), c.now.index > 0 PROVE Meet(c.before, c.now)
  BY DEF IsChange, ChangesWereTested, TestsSuffice

\* One leader makes at most one change from a configuration.
LEMMA OneChange ==
  ASSUME Inv, NEW c, NEW d, IsChange(c), IsChange(d), c.now.index > 0, d.now.index > 0, c.term = d.term,
         c.before = d.before
  PROVE  c.now = d.now
<1> DEFINE x == termLog[c.term]
           IsIn(a) == /\ a.now.index \in 1 .. Len(x) /\ a = ChangeIn(x, a.now.index)
                      /\ a.before.index \in Int /\ a.before.index < a.now.index
<1> x \in Logs /\ IsIn(c) /\ IsIn(d)
  BY DEF IsChange, ChangesWereProposed, ChangesStartFromCommitted, Proposed, Has, ChangeIn, TermShape
<1> /\ Describes(c, x, c.now.index) /\ Describes(d, x, d.now.index)
    /\ Describes(c, x, d.now.index) \/ Describes(d, x, c.now.index)
  BY ChangeDescribes
<1> QED BY DEF Describes

\* c did not wait for a commit in its term.  So its quorums have a majority of the last voter set before it.
LEMMA CompetitorsMeet == ASSUME Inv, NEW c, NEW d, IsChange(c), IsChange(d), Competes(c, d) PROVE Meet(c.now, d.now)
<1> SUFFICES ASSUME NEW A \in SUBSET Server, NEW B \in SUBSET Server, Decide(A, c.now, 0), Decide(B, d.now, 0)
             PROVE  Intersect(A, B)
  BY DEF Meet, Intersect
<1> DEFINE old == c.before
<1> old \in Configuration /\ Meet(old, c.now) /\ Meet(old, d.now)  BY ChangeMeets DEF Competes, IsChange
<1> LastSet(old) \in SUBSET Server  BY ONLY old \in Configuration DEF Configuration, LastSet
<1>1. CASE IsJoint(old)
  <2> LastSet(old) \in SetsOf(c.now) /\ LastSet(old) \in SetsOf(d.now)
    BY <1>1 DEF IsChange, Competes, ChangesFollowRules, ExitsDiffer
  <2> MostOf(A, LastSet(old)) /\ MostOf(B, LastSet(old))  BY DEF SetsOf, Decide
  <2> QED BY DEF MajoritiesIntersect
<1>2. CASE ~IsJoint(old)
  <2> USE <1>2 DEF LastSet
  <2>1. old.voters \in SetsOf(c.now) \/ Cardinality(old.voters) = 1  BY DEF IsChange, Competes, ChangesFollowRules
  <2>2. Cardinality(old.voters) = 1 => Decide(old.voters, old, 0)  BY DEF SoleVoterIsMajority, Decide
  <2>3. Cardinality(old.voters) = 1 => Intersect(old.voters, A)  BY <2>2 DEF Meet, Intersect
  <2>4. Decide(A, old, 0)  BY <2>1, <2>3 DEF SoleVoterIsMajority, Decide, SetsOf
  <2> QED BY <2>4 DEF Meet, Intersect
<1> QED BY <1>1, <1>2

LEMMA ChangeSees ==
  ASSUME Inv, NEW x, NEW n, NEW k,
         x \in Logs, n \in 0 .. Len(x), k \in 0 .. n, Holds(x, k)
  PROVE  Sees(ChangeIn(x, n), k)
<1> Describes(ChangeIn(x, n), x, k) /\ HasCommitted(x, k)  BY ChangeDescribes, HoldsAll
<1> QED BY DEF Describes, HasCommitted, Sees, Holds, ChangeIn, ConfigurationIn, CommittedConfiguration, CommitShape

\* The servers A are a quorum of the decision d on the log x.
IsQuorumOf(A, d, x, size) ==
  A \in SUBSET Server /\ x \in Logs /\ HasNumbers(d) /\ Decide(A, CountsBy(d), size) /\ \E t : IsDecision(d, x, t)

\* A commits or elects by d, and B elects by e.
Confront(A, d, x, B, e, y) ==
  /\ IsQuorumOf(A, d, x, Dialect.commitQuorum) \/ IsQuorumOf(A, d, x, Dialect.electionQuorum)
  /\ IsQuorumOf(B, e, y, Dialect.electionQuorum)
  /\ HoldEachOther(d, x, e, y)

\* The two changes see each other.  So the configurations are near, and near configurations meet.
LEMMA DecisionsMeet ==
  ASSUME Inv, NEW A, NEW d, NEW x, NEW B, NEW e, NEW y, Confront(A, d, x, B, e, y)
  PROVE  Intersect(A, B)
<1> DEFINE a == ChangeOf(d)  b == ChangeOf(e)
<1> HasNumbers(d) /\ HasNumbers(e)  BY DEF Confront, IsQuorumOf
<1> IsChange(a) /\ IsChange(b)  BY DEF IsChange, ChangeOf, HasNumbers
<1>1. CASE Dialect.electionQuorum # 0
  <2> CountsBy(d) = First /\ CountsBy(e) = First  BY <1>1 DEF CountsBy, IsChange, ChangesStartFromCommitted
  <2> QED BY <1>1 DEF SizedQuorumsIntersect, Confront, IsQuorumOf
<1>2. CASE Dialect.electionQuorum = 0
  <2>1. Sees(a, e.basis) /\ Sees(b, d.basis)
    <3> a = ChangeIn(x, d.length) /\ b = ChangeIn(y, e.length) /\ d.length <= Len(x) /\ e.length <= Len(y)
      BY DEF Confront, IsQuorumOf, IsDecision, ChangeOf, ChangeIn
    <3> QED BY ChangeSees DEF Confront, IsQuorumOf, HoldEachOther, HasNumbers
  <2>2. a.now.index > 0 /\ b.now.index > 0 /\ a.term = b.term /\ a.before = b.before => a.now = b.now  BY OneChange
  <2>3. Near(d, e)
    <3> DEFINE Rests(f, c) ==
                 f.basis = c.base \/ (ByApply /\ f.basis = c.now.index /\ CommittedConfiguration(f.basis) = c.now)
    <3> Rests(d, a) /\ Rests(e, b)  BY DEF Confront, IsQuorumOf, IsDecision
    <3> QED BY <1>2, <2>1, <2>2
            DEF Near, Sees, Links, Competes, IsSettled, CountsBy, IsChange, ChangesStartFromCommitted
  <2>4. CountsBy(d).voters = CountsBy(e).voters \/ Meet(CountsBy(d), CountsBy(e)) \/ Meet(CountsBy(e), CountsBy(d))
    <3> CountsBy(d) \in {CountsBy(d)} /\ CountsBy(e) \in {CountsBy(e)} /\ a \in {a} /\ b \in {b}  OBVIOUS
    <3> QED BY <1>2, <2>3, ChangeMeets, CompetitorsMeet DEF Near, Links
  <2> A \in SUBSET Server /\ B \in SUBSET Server /\ Decide(A, CountsBy(d), 0) /\ Decide(B, CountsBy(e), 0)
    BY <1>2 DEF Confront, IsQuorumOf, SizedQuorumsIntersect
  <2>5. CountsBy(d) \in Configuration  BY DEF CountsBy, IsChange
  <2>6. CountsBy(d).voters \in SUBSET Server  BY ONLY <2>5 DEF Configuration
  <2>7. CountsBy(d).voters = CountsBy(e).voters => Intersect(A, B)  BY <2>6 DEF Decide, MajoritiesIntersect
  <2> QED BY <2>4, <2>7 DEF Meet, Intersect
<1> QED BY <1>1, <1>2
=============================================================================
