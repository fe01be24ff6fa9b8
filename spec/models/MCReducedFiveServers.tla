------------------------- MODULE MCReducedFiveServers -------------------------
(***************************************************************************)
(* Random behaviors of 5 servers in 5 terms with logs of up to 5 entries:  *)
(* more than can be exhausted.                                             *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCReduced
===============================================================================
