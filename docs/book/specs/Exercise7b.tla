---- MODULE Exercise7b ----
EXTENDS Snapshots

\* Your answer:
NeedsSnapshot(l, next) == next < snapshotIndex[l]
\* End of your answer.

SendsSnapshot(l, next) == NeedsSnapshot(l, next) /\ SendSnapshot(l)

SendsEntries(l, next) ==
  /\ role[l] = "leader" /\ ~NeedsSnapshot(l, next)
  /\ \E m \in RequestsAfter(l, next - 1), f \in Server : AppendEntries(f, m)

ExerciseNext ==
  \/ Local \/ ElectWithSnapshotTerm \/ SnapshotArrives
  \/ \E l \in Server : \E next \in 1..(LastIndex(l) + 1) :
       SendsSnapshot(l, next) \/ SendsEntries(l, next)
====
