----------------------- MODULE MCRefinesSafeSimulation ----------------------
(* The random behaviors of MCComplete, with SafeRaft beside them.          *)
EXTENDS RaftIsSafeRaft, MCComplete

BothNext == IF InStep THEN RandomNext /\ SafeWaits ELSE Follow /\ UNCHANGED <<die, unread, cutOff>>

BothSpec == RandomInit /\ SafeInit /\ [][BothNext]_<<completeVars, die, unread, cutOff, safeVars, unsent>>
=============================================================================
