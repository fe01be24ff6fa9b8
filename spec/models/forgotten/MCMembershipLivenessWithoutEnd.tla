-------------------- MODULE MCMembershipLivenessWithoutEnd --------------------
(***************************************************************************)
(* A leader that does not have to end the joint phase may leave the        *)
(* cluster there for good.                                                 *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCMembershipApplied.
EXTENDS MCMembershipLiveness
===============================================================================
