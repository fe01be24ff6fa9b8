--------------------------- MODULE ReadSituations ---------------------------
(***************************************************************************)
(* Situations with reads: see Situations.                                  *)
(***************************************************************************)
EXTENDS Situations, RaftReads

AnswersRead(s) == role'[s] = Leader /\ reads[s] \ reads'[s] # {}

LaterLeaderAnswers == \E s \in Server : AnswersRead(s) /\ log[s][1].term < currentTerm[s]

DeposedLeaderHasRead == \E s \in Server : \E read \in reads[s] : read.committedBefore > read.index

RestartDropsRead == \E s \in Server : reads[s] # {} /\ commitIndex'[s] < commitIndex[s]

StaleQuestionIsAnswered ==
  \E m \in messages :
    m.type = ConfirmLeadershipResponse /\ m.round = 0 /\ m.term = currentTerm[m.to] /\ reads[m.to] # {}

=============================================================================
