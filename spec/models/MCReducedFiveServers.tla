------------------------- MODULE MCReducedFiveServers -------------------------
(***************************************************************************)
(* Random behaviours of 5 servers in 5 terms with logs of up to 5 entries: *)
(* more than can be exhausted.                                             *)
(***************************************************************************)
EXTENDS MCReduced, MCPaced

PacedNext == Ticks /\ ((BoundedNext /\ IsPaced) \/ UNCHANGED vars)
PacedSpec == Init /\ clock = 0 /\ [][PacedNext]_<<vars, clock>>
===============================================================================
