---- MODULE Exercise7 ----
EXTENDS Acks

\* Your answer:
Restart(s) ==
  /\ role' = [role EXCEPT ![s] = "follower"]
  /\ log' = [log EXCEPT ![s] = <<>>]
  /\ UNCHANGED <<term, committed>>
\* End of your answer.

ExerciseNext == AcksNext \/ \E s \in Server : Restart(s)
====
