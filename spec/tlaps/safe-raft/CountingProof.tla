---------------------------- MODULE CountingProof ---------------------------
(***************************************************************************)
(* The axioms that `lockstep prove` gives to z3 follow from TLAPS's        *)
(* library, for any finite set of servers.  No TLAPS proof assumes them.   *)
(***************************************************************************)
EXTENDS SafeRaft, FiniteSetTheorems

INSTANCE Counting

\* These two names tell z3 for which sets to apply the first two lemmas.
IsNoLarger(A, B) == Cardinality(A) \in Nat /\ Cardinality(B) \in Nat /\ Cardinality(A) <= Cardinality(B)
FitTogether(A, B, U) ==
  /\ Cardinality(A) \in Nat /\ Cardinality(B) \in Nat /\ Cardinality(U) \in Nat
  /\ Cardinality(A) + Cardinality(B) <= Cardinality(U)

LEMMA Part == ASSUME IsFiniteSet(Server), NEW A, NEW B, A \subseteq B, B \subseteq Server PROVE IsNoLarger(A, B)
<1> IsFiniteSet(B)  BY FS_Subset
<1> QED BY FS_Subset, FS_CardinalityType DEF IsNoLarger

LEMMA DisjointParts ==
  ASSUME IsFiniteSet(Server), NEW A, NEW B, NEW U, A \subseteq U, B \subseteq U, U \subseteq Server,
         \A s \in A : s \notin B
  PROVE  FitTogether(A, B, U)
<1> IsFiniteSet(U) /\ A \cap B = {}  BY FS_Subset
<1> IsNoLarger(A, U) /\ IsNoLarger(B, U)  BY Part
<1> ~(Cardinality(A) + Cardinality(B) > Cardinality(U))  BY FS_MajoritiesIntersect
<1> QED BY DEF IsNoLarger, FitTogether

LEMMA Single == ASSUME IsFiniteSet(Server), NEW U \in SUBSET Server, Cardinality(U) = 1 PROVE \E s : U = {s}
  BY FS_Subset, FS_Singleton

THEOREM LargeSets == IsFiniteSet(Server) => LargeSetsMeet
<1> SUFFICES ASSUME IsFiniteSet(Server), NEW A \in SUBSET Server, NEW B \in SUBSET Server, \A s \in A : s \notin B
             PROVE  FitTogether(A, B, Server)
  BY DEF LargeSetsMeet, FitTogether
<1> QED BY DisjointParts

THEOREM LargeParts == IsFiniteSet(Server) => LargePartsMeet
<1> SUFFICES ASSUME IsFiniteSet(Server), NEW A, NEW B, NEW U, U \subseteq Server, \A s \in A : s \notin B
             PROVE  FitTogether(A \cap U, B \cap U, U)
  BY DEF LargePartsMeet, FitTogether
<1> QED BY DisjointParts

THEOREM LargerSet == IsFiniteSet(Server) => LargerSetHasMore
<1> SUFFICES ASSUME IsFiniteSet(Server), NEW A \in SUBSET Server, NEW B \in SUBSET Server, \A s \in A : s \in B
             PROVE  IsNoLarger(A, B)
  BY DEF LargerSetHasMore, IsNoLarger
<1> QED BY Part

THEOREM CrowdedSets == IsFiniteSet(Server) => CrowdedSetsMeet
<1> SUFFICES ASSUME IsFiniteSet(Server), NEW A \in SUBSET Server, NEW B \in SUBSET Server,
                    NEW U \in SUBSET Server, NEW W \in SUBSET Server, \A s \in A : s \notin B
             PROVE  FitTogether(A \cap U, B \cap W, U \cup W) /\ IsNoLarger(B \cap W, (Server \ A) \cap W)
  BY DEF CrowdedSetsMeet, FitTogether, IsNoLarger
<1> QED BY DisjointParts, Part

THEOREM NearMajorities == IsFiniteSet(Server) => NearMajoritiesMeet
<1> SUFFICES ASSUME IsFiniteSet(Server), NEW A \in SUBSET Server, NEW B \in SUBSET Server,
                    NEW U \in SUBSET Server, NEW W \in SUBSET Server, \A s \in A : s \notin B,
                    2 * Cardinality(A \cap U) > Cardinality(U), 2 * Cardinality(B \cap W) > Cardinality(W),
                    U = W \/ Cardinality((U \ W) \cup (W \ U)) <= 1
             PROVE  FALSE
  BY DEF NearMajoritiesMeet
<1> DEFINE D == (U \ W) \cup (W \ U)
<1>1. FitTogether(A \cap U, B \cap W, U \cup W)  BY DisjointParts
<1>2. IsNoLarger(U \cap W, U) /\ IsNoLarger(U \cap W, W)  BY Part
<1>3. IsFiniteSet(U) /\ IsFiniteSet(W)  BY FS_Subset
<1>4. IsFiniteSet(U \cup W) /\ Cardinality(U \cup W) = Cardinality(U) + Cardinality(W) - Cardinality(U \cap W)
  BY ONLY <1>3, FS_Union
<1>5. D = (U \cup W) \ (U \cap W) /\ (U \cup W) \cap (U \cap W) = U \cap W  OBVIOUS
<1>6. Cardinality(D) = Cardinality(U \cup W) - Cardinality(U \cap W)  BY ONLY <1>4, <1>5, FS_Difference
<1>7. Cardinality(U \cup W) <= Cardinality(U \cap W) + 1
  <2> U = W => U \cup W = U \cap W  BY ONLY TRUE
  <2> QED BY <1>1, <1>2, <1>6 DEF FitTogether, IsNoLarger
<1> DEFINE a == Cardinality(A \cap U)  b == Cardinality(B \cap W)
<1>8. a + a >= Cardinality(U) + 1 /\ b + b >= Cardinality(W) + 1  BY <1>1, <1>2 DEF FitTogether, IsNoLarger
<1> QED BY ONLY <1>1, <1>2, <1>4, <1>7, <1>8 DEF FitTogether, IsNoLarger

THEOREM OneElement == IsFiniteSet(Server) => OneHasElement
  BY Single DEF OneHasElement

THEOREM SoleVoter == IsFiniteSet(Server) => SoleVoterDecides /\ SoleVoterIsNeeded
<1> HAVE IsFiniteSet(Server)
<1>1. ASSUME NEW A \in SUBSET Server, NEW U \in SUBSET Server, Cardinality(U) = 1
      PROVE  U \cap U = U /\ ((\E s \in U : s \in A) => A \cap U = U)
  BY <1>1, Single
<1>2. ASSUME NEW A \in SUBSET Server, NEW U \in SUBSET Server, NEW W \in SUBSET Server, Cardinality(U) = 1,
             Cardinality((U \ W) \cup (W \ U)) <= 1, 2 * Cardinality(A \cap W) > Cardinality(W)
      PROVE  U \subseteq A
  <2> U \cap U = U  OBVIOUS
  <2> \E s \in U : s \in A  BY <1>2, NearMajorities DEF NearMajoritiesMeet
  <2> QED BY <1>2, Single
<1>3. SoleVoterDecides  BY <1>1 DEF SoleVoterDecides
<1> QED BY <1>2, <1>3 DEF SoleVoterIsNeeded
=============================================================================
