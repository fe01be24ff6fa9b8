---- MODULE Reads ----
EXTENDS Acks
VARIABLES commitIndex, reader, missed

ReadsInit ==
  /\ CommitsInit
  /\ commitIndex = [s \in Server |-> 0]
  /\ reader = "none"
  /\ missed = 0

NewLeader == Election /\ UNCHANGED <<commitIndex, reader, missed>>

LogGrows == Spread /\ UNCHANGED <<commitIndex, reader, missed>>

LeaderCommits(l, i) ==
  /\ CommitAcknowledged(l, i)
  /\ commitIndex' = [commitIndex EXCEPT ![l] = i]
  /\ UNCHANGED <<reader, missed>>

Writes ==
  \/ \E l \in Server, i \in 1..MaxLen : LeaderCommits(l, i)
  \/ LogGrows
  \/ NewLeader

Answer(s) ==
  /\ reader' = s
  /\ missed' = Len(committed) - commitIndex[s]
  /\ UNCHANGED <<term, role, log, committed, commitIndex>>

\* The first design: a leader answers from its own state.
LocalRead(l) == role[l] = "leader" /\ Answer(l)

LocalNext == Writes \/ \E l \in Server : LocalRead(l)

HasCommittedInTerm(l) == commitIndex[l] > 0 /\ log[l][commitIndex[l]] = term[l]

IsConfirmed(l) == IsMajority({s \in Server : term[s] <= term[l]})

\* The second design: the leader first commits an entry of its own term.
InformedRead(l) == role[l] = "leader" /\ HasCommittedInTerm(l) /\ Answer(l)

InformedNext == Writes \/ \E l \in Server : InformedRead(l)

\* Raft also asks a majority whether the leader has been replaced.
MayRead(l) == role[l] = "leader" /\ HasCommittedInTerm(l) /\ IsConfirmed(l)

Read(l) == MayRead(l) /\ Answer(l)

ReadsNext == Writes \/ \E l \in Server : Read(l)

NoStaleRead == missed = 0
====
