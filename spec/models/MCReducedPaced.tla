--------------------------- MODULE MCReducedPaced ---------------------------
(* MCReducedFiveServers at a pace at which entries are committed. *)
EXTENDS MCReducedFiveServers, MCPaced

PacedNext == Ticks /\ ((BoundedNext /\ IsPaced) \/ UNCHANGED vars)
PacedSpec == Init /\ clock = 0 /\ [][PacedNext]_<<vars, clock>>
===============================================================================
