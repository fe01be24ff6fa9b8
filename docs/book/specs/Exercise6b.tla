---- MODULE Exercise6b ----
EXTENDS Messages

\* Your answer:
NextAfterRefusal(l, f, lastLogIndex) == lastLogIndex + 1
\* End of your answer.

LeaderJumpsBack ==
  \E m \in Responses :
    ~m.success /\ GoBack(m.to, m, NextAfterRefusal(m.to, m.from, m.lastLogIndex))

ExerciseNext == Common \/ LeaderJumpsBack \/ FollowerMerges \/ LeaderRecords
====
