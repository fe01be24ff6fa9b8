-------------------------- MODULE RaftAppliedFacts --------------------------
(***************************************************************************)
(* What the invariant and the Effect say about applied entries.            *)
(***************************************************************************)
EXTENDS RaftEffects, RaftApplied

\* The state machine of s has got this entry at this index.
HasApplied(s, index, entry) == index \in 1 .. lastApplied[s] /\ log[s][index] = entry

LEMMA InvGivesApplied == Inv => AppliesOnlyCommitted
  BY DEF Inv, Typed, IsNat, HasTerms, ServerBounds, StateMachineSafety, ServerIsSafe, AppliesOnlyCommitted

LEMMA EffectKeepsCommitted == Inv /\ Effect => CommittedStaysStep
<1> SUFFICES ASSUME Typed, FiveKinds PROVE CommittedStaysStep  BY DEF Inv, Effect
<1>1. UNCHANGED committed \/ \E s \in Server, n \in Nat : Records(s, n)
  BY DEF FiveKinds, Rests, Wins, Appends, Takes, Counts, Publishes
<1> QED BY <1>1 DEF Records, CommittedStaysStep, Typed, HasTerms, IsNat, Max
=============================================================================
