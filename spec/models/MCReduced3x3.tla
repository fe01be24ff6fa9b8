----------------------------- MODULE MCReduced3x3 -----------------------------
(***************************************************************************)
(* RaftReduced exhausted: 3 servers, 3 terms and logs of up to 3 entries.  *)
(* Crashes and restarts, loss, duplication, delay and reordering have no   *)
(* bound; a leader's empty entry is left out, since it is to everything    *)
(* but the state machine one more command.                                 *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCReduced
===============================================================================
