-------------------- MODULE MCMembershipLivenessWithoutEnd --------------------
(***************************************************************************)
(* A leader that does not have to end the joint phase may leave the        *)
(* cluster there for good.                                                 *)
(***************************************************************************)
EXTENDS MCMembershipLiveness
===============================================================================
