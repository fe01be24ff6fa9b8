--------------------------- MODULE SafeSituations ---------------------------
(* The situations that the models of SafeRaft exist for.                   *)
EXTENDS SafeRaft

BeginsToLead(s) == role[s] # Leader /\ role'[s] = Leader
CommitsMore(s)  == committed' # committed /\ commitIndex'[s] > commitIndex[s]

LeaderInheritsCommit == \E s \in Server : BeginsToLead(s) /\ Len(committed) > Len(Start.committed)

PromiseIsReleased == \E s \in Server : promised'[s] < promised[s]

ChangeIsDropped == \E s \in Server : Len(log'[s]) < Latest(s).index

SecondChangeCommits == \E s \in Server : CommitsMore(s) /\ Previous(s).index > 0 /\ commitIndex'[s] >= Latest(s).index

OnlyPreviousElects == \E s \in Server : BeginsToLead(s) /\ ~Elects(s, Latest(s))

OnlyPreviousCommits == \E s \in Server : CommitsMore(s) /\ ~Commits(s, Latest(s), commitIndex'[s])

JointVotersElect == \E s \in Server : BeginsToLead(s) /\ IsJoint(Latest(s))

HalfOfVotersCommit == \E s \in Server : CommitsMore(s) /\ ~IsMajority(HoldersOf(s, commitIndex'[s]), Server)

SnapshotReplacesLog ==
  \E s \in Server : commitIndex'[s] > commitIndex[s] /\ \E i \in 1 .. Min(LastIndex(s), Len(log'[s])) : log'[s][i] # log[s][i]

WitnessDecidesCommit ==
  \E s \in Server : CommitsMore(s) /\ ~IsMajority(HoldersOf(s, commitIndex'[s]) \ WitnessesIn(Dialect), Server)
=============================================================================
