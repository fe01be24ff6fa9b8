--------------------- MODULE MCLivenessForgetTermIsLarger ---------------------
(***************************************************************************)
(* A server that does not adopt larger terms never follows the leader of   *)
(* one (section 5.1).                                                      *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCLiveness
===============================================================================
