---------------------- MODULE MCLivenessWithoutMajority -----------------------
(***************************************************************************)
(* Without a majority of the servers no leader is elected.                 *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCLiveness
===============================================================================
