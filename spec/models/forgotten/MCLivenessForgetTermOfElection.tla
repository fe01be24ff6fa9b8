-------------------- MODULE MCLivenessForgetTermOfElection --------------------
(***************************************************************************)
(* A candidate that does not begin a new term gets no new votes (section   *)
(* 5.2).                                                                   *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCLiveness
===============================================================================
