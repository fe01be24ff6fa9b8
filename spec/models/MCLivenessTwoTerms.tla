-------------------------- MODULE MCLivenessTwoTerms --------------------------
(***************************************************************************)
(* RaftLiveness where two terms of elections, crashes and restarts come    *)
(* before timing is kind.                                                  *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCLiveness
===============================================================================
