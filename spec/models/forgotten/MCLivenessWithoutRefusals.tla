---------------------- MODULE MCLivenessWithoutRefusals -----------------------
(***************************************************************************)
(* A leader that never hears that its term is over goes on, and nobody     *)
(* follows.                                                                *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCLiveness
===============================================================================
