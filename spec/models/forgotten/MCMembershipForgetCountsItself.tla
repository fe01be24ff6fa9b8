-------------------- MODULE MCMembershipForgetCountsItself --------------------
(***************************************************************************)
(* A leader that is not in the new set counts itself: s1 removes itself,   *)
(* and before it steps down s3 too. Of that second change only s1 knows    *)
(* when it commits it.                                                     *)
(***************************************************************************)
EXTENDS MCMembershipRestricted

OneAfterTheOther == <<{s1}, {s2}>>
ItselfFirst == <<{Only({s2, s3}), Only({s2})}, {}>>
Partitioned == <<{s1, s2}, {s2, s3}>>

=============================================================================
