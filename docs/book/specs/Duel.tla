---- MODULE Duel ----
EXTENDS Integers
CONSTANTS Server, MaxTerm, Leader, Away
VARIABLES leader, leaderTerm, lastTerm

\* Only the link between Leader and Away is broken. Servers ask first, but do not stick to a leader.
Ends == {Leader, Away}
Others == Server \ Ends

\* lastTerm is the term of a server's last entry.
Init == leader = Leader /\ leaderTerm = 1 /\ lastTerm = [s \in Server |-> 1]

\* The end that hears no leader gets the pre-votes of the others, and then their votes.
Depose(c) ==
  /\ c # leader /\ leaderTerm < MaxTerm
  /\ \A v \in Others : lastTerm[v] <= lastTerm[c]
  /\ leader' = c /\ leaderTerm' = leaderTerm + 1

\* A new leader appends nothing.
QuietNext == \E c \in Ends : Depose(c) /\ UNCHANGED lastTerm

\* Heartbeats are quick, so the no-op is with the others before the next timeout.
AppendNoOp(c) ==
  lastTerm' = [s \in Server |-> IF s = c \/ s \in Others THEN leaderTerm' ELSE lastTerm[s]]

Next == \E c \in Ends : Depose(c) /\ AppendNoOp(c)

AtMostOneChange == leaderTerm <= 2
====
