---- MODULE Exercise11 ----
EXTENDS FixedLeader, Integers, FiniteSets

\* Your answer:
Lemma == Agreement
\* End of your answer.

Start ==
  /\ copy \in [Server -> Value \cup {None}]
  /\ down = {}
  /\ Lemma
====
