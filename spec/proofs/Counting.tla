------------------------------ MODULE Counting ------------------------------
(***************************************************************************)
(* All that z3 is told about Cardinality.  Each axiom is true of the       *)
(* subsets of any finite set.  `lockstep prove --recheck` has cvc5 prove   *)
(* them, with its theory of finite sets.  CountingProof has TLAPS proofs.  *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANT Server

\* Two sets that together have more elements than there are servers share one.
LargeSetsMeet ==
  \A A, B \in SUBSET Server :
    Cardinality(A) + Cardinality(B) > Cardinality(Server) => \E s \in A : s \in B

\* The same within any set U.
LargePartsMeet ==
  \A A, B, U \in SUBSET Server :
    Cardinality(A \cap U) + Cardinality(B \cap U) > Cardinality(U) => \E s \in A : s \in B

\* The larger of two sets has an element that the other lacks.
LargerSetHasMore ==
  \A A, B \in SUBSET Server : Cardinality(A) > Cardinality(B) => \E s \in A : s \notin B

\* A majority of U meets a majority of W, if U and W differ in at most one server: together the
\* majorities have more elements than the larger of the two sets, which contains both.
NearMajoritiesMeet ==
  \A A, B, U, W \in SUBSET Server :
    (/\ 2 * Cardinality(A \cap U) > Cardinality(U)
     /\ 2 * Cardinality(B \cap W) > Cardinality(W)
     /\ U = W \/ Cardinality((U \ W) \cup (W \ U)) <= 1) => \E s \in A : s \in B

\* A set of one server has an element.
OneHasElement == \A U \in SUBSET Server : Cardinality(U) = 1 => \E s \in U : TRUE

\* If W differs from that set in at most one server, every majority of W has that element.
SoleVoterIsNeeded ==
  \A A, U, W \in SUBSET Server :
    (/\ Cardinality(U) = 1 /\ Cardinality((U \ W) \cup (W \ U)) <= 1
     /\ 2 * Cardinality(A \cap W) > Cardinality(W)) => U \subseteq A

\* A meets B if their parts of U and W are too large for those two sets.  It also does if B has more
\* of W than the servers outside A have.
CrowdedSetsMeet ==
  \A A, B, U, W \in SUBSET Server :
    /\ Cardinality(A \cap U) + Cardinality(B \cap W) > Cardinality(U \cup W) => \E s \in A : s \in B
    /\ Cardinality(B \cap W) > Cardinality((Server \ A) \cap W) => \E s \in A : s \in B

\* If U is one server, then U and every set that meets U have all of it.
SoleVoterDecides ==
  \A A, U \in SUBSET Server :
    Cardinality(U) = 1 => Cardinality(U \cap U) = 1 /\ ((\E s \in U : s \in A) => Cardinality(A \cap U) = 1)

Axioms == <<LargeSetsMeet, LargePartsMeet, LargerSetHasMore, NearMajoritiesMeet, OneHasElement, SoleVoterIsNeeded,
            CrowdedSetsMeet, SoleVoterDecides>>
=============================================================================
