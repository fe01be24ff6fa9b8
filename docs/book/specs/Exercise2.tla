---- MODULE Exercise2 ----
EXTENDS Votes
CONSTANT Big

\* Your answer:
Enough(voters) == Cardinality(voters) >= 2
\* End of your answer.

WinByWeight(c) == Enough(Voters(c)) /\ BecomeLeader(c)

ExerciseNext ==
  \/ \E s \in Server : Timeout(s) \/ WinByWeight(s)
  \/ \E v, c \in Server : Vote(v, c)
====
