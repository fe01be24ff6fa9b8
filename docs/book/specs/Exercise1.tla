---- MODULE Exercise1 ----
EXTENDS Copies, Integers, FiniteSets

\* Your answer:
MayAccept == TRUE
\* End of your answer.

CarefulAccept(s, v) == MayAccept /\ Accept(s, v)

ExerciseNext ==
  \/ \E s \in Server, v \in Value : CarefulAccept(s, v)
  \/ \E s, t \in Server : Learn(s, t)
====
