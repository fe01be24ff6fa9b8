--------------------- MODULE MCReadsStaleQuestionConfirms ---------------------
(***************************************************************************)
(* What is violated if the answer to a stale question confirms the round   *)
(* of that question: it counts in the later leadership of the one who      *)
(* asked.                                                                  *)
(***************************************************************************)
EXTENDS MCReadsStaleQuestion

RoundOfQuestion(s, m) == m.round

=============================================================================
