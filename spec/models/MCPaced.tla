------------------------------- MODULE MCPaced ------------------------------
(***************************************************************************)
(* For random behaviors. If servers may time out and restart on every      *)
(* step, they use up all terms before anything is committed. Here they do  *)
(* so on some steps only.                                                  *)
(***************************************************************************)
EXTENDS MCRaft

CONSTANT Period  \* of so many steps, two may be a timeout or a restart

VARIABLE clock

TimesOutOrRestarts(s) ==
  IF currentTerm'[s] > currentTerm[s] THEN role'[s] = Candidate
  ELSE IsRestartOf(s) /\ (role[s] # Follower \/ commitIndex[s] > 0)

Ticks == clock' = (clock + 1) % Period

\* A step that changes something. A timeout or restart comes on its turn, and then nothing else does.
IsPaced == vars' # vars /\ ((clock < 2) = \E s \in Server : TimesOutOrRestarts(s))

=============================================================================
