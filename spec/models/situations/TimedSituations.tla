--------------------------- MODULE TimedSituations --------------------------
(***************************************************************************)
(* The situations of models with a clock: see Situations.tla.              *)
(***************************************************************************)
EXTENDS RaftRoundTrip

CommandTakesTwoDelays == \E index \in 1 .. Len(age) : age[index] = 2 /\ index <= lastApplied'[Chief]

=============================================================================
