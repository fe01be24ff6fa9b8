---- MODULE Restarts ----
EXTENDS Terms

\* The first design keeps the vote only in memory.
RestartAndForget(s) ==
  /\ role' = [role EXCEPT ![s] = "follower"]
  /\ votedFor' = [votedFor EXCEPT ![s] = None]
  /\ UNCHANGED <<term, votes>>

ForgetfulNext == Next \/ \E s \in Server : RestartAndForget(s)

\* Raft persists the term and the vote.
Restart(s) ==
  /\ role' = [role EXCEPT ![s] = "follower"]
  /\ UNCHANGED <<term, votedFor, votes>>

RestartsNext == Next \/ \E s \in Server : Restart(s)
====
