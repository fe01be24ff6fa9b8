--------------------- MODULE MCMembershipAppliedTooLate ---------------------
(***************************************************************************)
(* Without AtMostOneChangeIsUnapplied, s2 is elected by the first voters,  *)
(* and lacks what s1 has committed alone.                                  *)
(***************************************************************************)
EXTENDS MCMembershipAppliedLate

AnyChangesAreUnapplied(s) == TRUE

=============================================================================
