---- MODULE Exercise7c ----
EXTENDS Snapshots

\* Your answer:
IndexToAcknowledge(f, lastIncludedIndex) == LastIndex(f)
\* End of your answer.

KeepsLog(f, m) == HasLastEntry(f, m) /\ KeepLog(f, m, IndexToAcknowledge(f, m.lastIncludedIndex))

ExerciseNext ==
  \/ Common \/ ElectWithSnapshotTerm \/ EntriesArrive
  \/ \E m \in sent, f \in Server : KeepsLog(f, m) \/ InstallIfNeeded(f, m)
====
