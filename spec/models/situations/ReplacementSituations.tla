------------------------ MODULE ReplacementSituations -----------------------
(***************************************************************************)
(* The situations of SafeReplacements: see Situations.tla.                 *)
(***************************************************************************)
EXTENDS SafeReplacements

EngineHasFewerMessages == lastSent' # {} /\ lastSent' # kept'

EngineHasLaterTerm == Covers(First, Lowest) /\ First # Lowest

DifferentLogsMatch == OneLog # OtherLog /\ OneLog[1] = OtherLog[1] /\ MatchesStepwise
=============================================================================
