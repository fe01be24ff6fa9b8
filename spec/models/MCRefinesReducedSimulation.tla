---------------------- MODULE MCRefinesReducedSimulation ----------------------
(***************************************************************************)
(* Raft, every message sent by itself and every action taken, refines      *)
(* RaftReduced on random behaviours at bounds that no exhaustive search    *)
(* with concrete messages reaches.                                         *)
(***************************************************************************)
EXTENDS MCRefinesReduced, MCPaced

PacedNext == Ticks /\ ((RecordedNext /\ IsPaced) \/ UNCHANGED <<vars, led, mapped>>)
PacedSpec == RecordedInit /\ clock = 0 /\ [][PacedNext]_<<vars, led, mapped, clock>>
=============================================================================
