-------------------------- MODULE MemberSituations --------------------------
(***************************************************************************)
(* Situations with changes of the members: see Situations.                 *)
(***************************************************************************)
EXTENDS Situations, RaftMembership

ChangeIsCommitted == \E index \in 1 .. Len(committed') : IsConfiguration(committed'[index].entry.command)

TwoChangesInLog == \E s \in Server : Cardinality(ConfigurationIndexes(log[s])) > 1

ChangeIsErased ==
  \E s \in Server : \E index \in ConfigurationIndexes(log[s]) :
    index > Len(log'[s]) \/ log'[s][index] # log[s][index]

ElectionInJointPhase == \E s \in Server : Wins(s) /\ IsJoint(ConfigurationOf(s))

JointPhaseEnds ==
  \E s \in Server :
    role'[s] = Leader /\ log'[s] # log[s] /\ IsJoint(ConfigurationOf(s)) /\ ~IsJoint(LatestConfiguration(log'[s]))

LearnerBecomesVoter == \E s \in Server : ConfigurationOf(s).learners \cap ConfigurationOf(s)'.voters # {}

RestartDuringChange == \E s \in Server : commitIndex'[s] < commitIndex[s] /\ ~LatestChangeIsCommitted(s)

ChangeIsApplied == \E s \in Server : \E index \in UnappliedChanges(s) : index <= lastApplied'[s]

CandidateIsTwoChangesBehind ==
  \E s \in Server : role[s] = Candidate /\ AreEnoughFor(s, votesGranted[s]) /\ ~AtMostOneChangeIsUnapplied(s)

=============================================================================
