----------------------------- MODULE RaftTheorem -----------------------------
(***************************************************************************)
(* Raft is safe, for any number of servers, terms and entries.             *)
(*                                                                         *)
(* proofs/RaftProof.tla extends this module, and `lockstep prove Raft`     *)
(* proves it.  tlaps/raft/RaftSafety.tla has the same for TLAPS.           *)
(***************************************************************************)
EXTENDS RaftProperties, RaftApplied

\* The five properties of the paper's Figure 3.  Election Safety has two formulas: not even the
\* same server wins a term twice.  State Machine Safety has three: StateMachineSafety is about what a
\* server may apply, and the last line is about what it has applied.
THEOREM Safety ==
  Spec => /\ [](ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety)
          /\ [][ElectionSafetyStep /\ LeaderAppendOnlyStep]_vars
          /\ []AppliesOnlyCommitted /\ [][CommittedStaysStep]_vars

=============================================================================
