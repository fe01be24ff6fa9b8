---------------------------- MODULE SafeCounting ----------------------------
(***************************************************************************)
(* The facts about the constants.  They follow from the four assumptions   *)
(* of SafeRaft, and from TLAPS's library on finite sets and numbers.       *)
(***************************************************************************)
EXTENDS SafeInvariant, CountingProof

USE ServersAreFinite DEF IsNat

LEMMA Majorities == MajoritiesIntersect
<1> SUFFICES ASSUME NEW A, NEW B, NEW v \in SUBSET Server, ~Intersect(A, B) PROVE ~(MostOf(A, v) /\ MostOf(B, v))
  BY DEF MajoritiesIntersect
<1> FitTogether(A \cap v, B \cap v, v)  BY DisjointParts DEF Intersect
<1> QED BY DEF MostOf, FitTogether, IsNoLarger

LEMMA SizedQuorums == SizedQuorumsIntersect
<1> DEFINE v == Dialect.voters
<1> v \subseteq Server /\ Dialect.electionQuorum \in Nat /\ Dialect.commitQuorum \in Nat /\ IsDialect(Dialect)
  BY DialectIsValid DEF Dialects
<1> First.voters = v  BY DEF First, FirstConfiguration, OfOneSet
<1> \A A, B : Intersect(A, B) \/ FitTogether(A \cap v, B \cap v, v)  BY DisjointParts DEF Intersect
<1> QED BY DEF SizedQuorumsIntersect, IsDialect, Decide, FitTogether, IsNoLarger

LEMMA Half == \A n, m \in Nat : 2 * m > n => n \div 2 \in 0 .. m - 1  OBVIOUS

LEMMA Tests == TestsSuffice
<1> SUFFICES ASSUME NEW c, c.before \in Configuration, c.now \in Configuration, NEW A \in SUBSET Server,
                    NEW B \in SUBSET Server,
                    Decide(A, c.before, 0), Decide(B, c.now, 0), \A s \in A : s \notin B
             PROVE  ~SetsOverlap(c) /\ ~NoSplit(c)
  BY DEF TestsSuffice, Meet
<1>1. ASSUME NEW v \in SetsOf(c.before), NEW w \in SetsOf(c.now) PROVE ~Overlap(v, w)
  <2> v \subseteq Server /\ w \subseteq Server  BY DEF SetsOf, Configuration
  <2> MostOf(A, v) /\ MostOf(B, w)  BY DEF SetsOf, Decide
  <2> FitTogether(A \cap v, B \cap w, v \cup w) /\ IsNoLarger(v, v) /\ IsNoLarger(w, w)  BY DisjointParts, Part
  <2> DEFINE a == Cardinality(v) \div 2  b == Cardinality(w) \div 2
  <2> a \in 0 .. Cardinality(A \cap v) - 1 /\ b \in 0 .. Cardinality(B \cap w) - 1
    BY Half DEF MostOf, FitTogether, IsNoLarger
  <2> Overlap(v, w) => (a + 1) + (b + 1) > Cardinality(v \cup w)  BY ONLY TRUE DEF Overlap
  <2> HIDE DEF a, b
  <2> QED BY DEF FitTogether, IsNoLarger
<1>2. ASSUME NEW w \in SUBSET Server, MostOf(B, w) PROVE MostOf(Server \ A, w)
  <2> IsNoLarger(B \cap w, (Server \ A) \cap w) /\ IsNoLarger(w, w)  BY Part
  <2> QED BY <1>2 DEF MostOf, IsNoLarger
<1>3. Decide(Server \ A, c.now, 0)  BY <1>2 DEF Decide, Configuration
<1> QED BY <1>1, <1>3 DEF SetsOverlap, NoSplit

LEMMA OneVoter == SoleVoterIsMajority
<1> SUFFICES ASSUME NEW A, NEW v \in SUBSET Server, Cardinality(v) = 1
             PROVE  MostOf(v, v) /\ (Intersect(v, A) => MostOf(A, v))
  BY DEF SoleVoterIsMajority
<1> PICK s : v = {s}  BY Single
<1> v \cap v = v /\ (Intersect(v, A) => A \cap v = v)  BY DEF Intersect
<1> QED BY DEF MostOf

LEMMA Least == LeastExists
<1> SUFFICES ASSUME NEW S \in SUBSET Nat, S # {} PROVE \E k \in S : \A j \in S : k <= j  BY DEF LeastExists
<1> DEFINE R == OpToRel(<, Nat)
<1>1. IsWellFoundedOn(R, Nat)  BY NatLessThanWellFounded DEF OpToRel
<1>2. \A j, k \in Nat : j < k => <<j, k>> \in R  BY DEF OpToRel
<1> HIDE DEF R
<1> PICK k \in S : \A j \in S : <<j, k>> \notin R  BY <1>1, WFMin
<1> QED BY <1>2

THEOREM ConstantsAreSound == ConstantFacts
<1> First.index = 0  BY DEF First, FirstConfiguration, OfOneSet
<1> IsNat(Past) /\ Start.firstTerm \in Int  BY StartIsValid DEF Starts, Past
<1> StartShape  BY StartIsValid, NilIsNoServer DEF StartShape, IsStart
<1> QED BY Majorities, SizedQuorums, Tests, OneVoter, Least DEF ConstantFacts
=============================================================================
