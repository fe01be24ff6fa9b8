----------------------- MODULE MCRefinesReducedPaced ------------------------
(* MCRefinesReducedSimulation at a pace at which entries are committed. *)
EXTENDS MCRefinesReducedSimulation, MCPaced

PacedNext == Ticks /\ ((RecordedNext /\ IsPaced) \/ UNCHANGED <<vars, led, mapped>>)
PacedSpec == RecordedInit /\ clock = 0 /\ [][PacedNext]_<<vars, led, mapped, clock>>
=============================================================================
