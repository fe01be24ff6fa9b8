---------------------------- MODULE MCRefinesSafe ---------------------------
(* Every behavior of Raft.tla within the bounds, with SafeRaft beside it.  *)
EXTENDS RaftIsSafeRaft, MCRaft

NoConfigurations == {}

StepOfRaft == InStep /\ Next /\ UNCHANGED <<snapshotIndex, readVars>> /\ SafeWaits

BothSpec == CompleteInit /\ SafeInit /\ [][StepOfRaft \/ Follow]_<<completeVars, safeVars, unsent>>
=============================================================================
