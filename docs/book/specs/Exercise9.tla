---- MODULE Exercise9 ----
EXTENDS Reads

\* Your answer:
MayServe(f, l) == MayRead(l)
\* End of your answer.

FollowerRead(f, l) == f # l /\ MayServe(f, l) /\ Answer(f)

\* The leader tells a follower how much of the log is committed.
LearnCommit(f, l) ==
  /\ role[l] = "leader" /\ term[f] = term[l]
  /\ commitIndex[f] < commitIndex[l]
  /\ Has(f, commitIndex[l], log[l][commitIndex[l]])
  /\ commitIndex' = [commitIndex EXCEPT ![f] = commitIndex[l]]
  /\ UNCHANGED <<term, role, log, committed, reader, missed>>

ExerciseNext == Writes \/ \E f, l \in Server : LearnCommit(f, l) \/ FollowerRead(f, l)
====
