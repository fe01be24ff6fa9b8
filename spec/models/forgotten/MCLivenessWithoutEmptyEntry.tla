--------------------- MODULE MCLivenessWithoutEmptyEntry ----------------------
(***************************************************************************)
(* A leader without an entry of its own term never learns that older       *)
(* entries are committed (section 8).                                      *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCLiveness
===============================================================================
