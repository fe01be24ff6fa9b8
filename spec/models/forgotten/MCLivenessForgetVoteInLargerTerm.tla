------------------- MODULE MCLivenessForgetVoteInLargerTerm -------------------
(***************************************************************************)
(* A server that keeps its vote in a larger term: elections go on failing  *)
(* (section 5.1).                                                          *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCLiveness
===============================================================================
