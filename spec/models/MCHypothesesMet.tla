--------------------------- MODULE MCHypothesesMet --------------------------
(***************************************************************************)
(* The behaviors of proofs/MCHypotheses.tla that meet all hypotheses of    *)
(* RaftAvailability and of RaftServerAvailability.  The votes split six    *)
(* times.  Then the steps that fairness asks for come in every order.      *)
(***************************************************************************)
EXTENDS MCHypotheses, RaftServerAvailability

OnlyMet == {"Met"}

\* From here on, BreaksOnlyItsHypothesis allows only the steps of a stable cluster.
StableTimeBegins == step = OpeningSteps => TermsAreBounded

MeetsServerHypotheses == <>[](\A p \in Working : ~ENABLED (OutsiderStepsDown(p) \/ ElectionBeginsAfterPreVote))
=============================================================================
