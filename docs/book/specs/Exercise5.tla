---- MODULE Exercise5 ----
EXTENDS Commits

\* Your answer:
Refuses(v, c) == LastTerm(v) > LastTerm(c)
\* End of your answer.

ElectUnlessRefused(c, voters, t) ==
  /\ \A v \in voters : ~Refuses(v, c)
  /\ ElectAnyone(c, voters, t)

ExerciseNext ==
  \/ Work
  \/ \E t \in 1..MaxTerm, c \in Server, voters \in SUBSET Server : ElectUnlessRefused(c, voters, t)
====
