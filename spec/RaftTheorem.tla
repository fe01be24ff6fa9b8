----------------------------- MODULE RaftTheorem -----------------------------
(***************************************************************************)
(* Raft is safe, for any number of servers, terms and entries.             *)
(*                                                                         *)
(* proofs/RaftProof.tla extends this module, and `lockstep prove Raft`     *)
(* proves it.  tlaps/raft/RaftSafety.tla has the same for TLAPS.           *)
(***************************************************************************)
EXTENDS RaftProperties

\* The five properties of the paper's Figure 3.  Election Safety has two formulas: not even the
\* same server wins a term twice.
THEOREM Safety ==
  Spec => /\ [](ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety)
          /\ [][ElectionSafetyStep /\ LeaderAppendOnlyStep]_vars

=============================================================================
