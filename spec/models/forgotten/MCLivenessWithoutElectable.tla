---------------------- MODULE MCLivenessWithoutElectable ----------------------
(***************************************************************************)
(* Timeouts that always strike first a server that cannot win: elections   *)
(* go on failing (section 5.4.1).                                          *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCLiveness
===============================================================================
