---- MODULE Exercise7 ----
EXTENDS Acks

\* Your answer:
Restart(s) ==
  /\ role' = [role EXCEPT ![s] = "follower"]
  /\ log' = [log EXCEPT ![s] = <<>>]
  /\ UNCHANGED <<term, committed>>

ExerciseNext == AcksNext \/ \E s \in Server : Restart(s)
====
