---------------------------- MODULE MCPlainPaced ----------------------------
(* MCPlainFiveServers at a pace at which entries are committed. *)
EXTENDS MCPlainFiveServers, MCPaced

\* For SendSomeEntries: one slice a step, or a leader would do little else than send.
SendEndOfLog(s) ==
  \E p \in Peers(s) :
    LET previous == IF clock % 3 = 0 THEN (clock \div 3) % (LastIndex(s) + 1) ELSE 0
    IN  SendAppendEntries(s, p, previous, LastIndex(s) - previous)

PacedNext == Ticks /\ ((BoundedNext /\ IsPaced) \/ UNCHANGED vars)
PacedSpec == Init /\ clock = 0 /\ [][PacedNext]_<<vars, clock>>
===============================================================================
