--------------------------- MODULE MCReducedPaced ---------------------------
(* MCReducedFiveServers at a pace at which entries are committed. *)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCReducedFiveServers, MCPaced

PacedNext == Ticks /\ ((BoundedNext /\ IsPaced) \/ UNCHANGED vars)
PacedSpec == Init /\ clock = 0 /\ [][PacedNext]_<<vars, clock>>
===============================================================================
