--------------------------- MODULE SafeRaftSafety ---------------------------
(***************************************************************************)
(* The three theorems of SafeRaftProof.tla, proved with TLAPS: for any     *)
(* number of servers, terms and entries, in every dialect, from every      *)
(* start, and with changing members.  Read this module first.              *)
(*                                                                         *)
(* Each theorem has one more hypothesis, History: the ghosts take notes.   *)
(* SafeHistory proves that the ghosts always have values to take.          *)
(***************************************************************************)
EXTENDS SafeHistory, SafeStart, SafeInduction, SafeClientFacts, SafeClientInduction, SafeCounting,
        ForgottenSafeRules, ForgottenClientRules, TLAPS

\* This part needs no clients.
LEMMA ServersAlways == Spec /\ ServerHistory => []Inv /\ [][LeaderAppendOnlyStep /\ CommittedStaysStep]_vars
<1>1. Init /\ ghosts = FirstGhosts => Inv  BY ConstantsAreSound, NotedStart, InitGivesInv
<1>2. Inv /\ [Note]_<<vars, ghosts>> => Inv' /\ [LeaderAppendOnlyStep /\ CommittedStaysStep]_vars
  BY NotedStep, NextIsStep, StepKeepsInv, StepProperties
<1> QED BY <1>1, <1>2, PTL DEF Spec, ServerHistory

LEMMA Always == ClientsSpec /\ History => []Inv /\ []ClientInv /\ [][LeaderAppendOnlyStep /\ CommittedStaysStep]_vars
<1>1. Inv /\ Init /\ NoClientsInit /\ ghosts = FirstGhosts /\ NoteNoClientsInit => ClientInv
  BY NotedStart, InitGivesClientInv
<1>2. /\ Inv /\ ClientInv /\ [ClientsNext]_<<vars, clientVars>>
      /\ [Note]_<<vars, ghosts>> /\ [ReadNote]_<<clientVars, nextTermThen>>
      => ClientInv'
  BY NotedStep, NextIsStep, ClientInvGivesDerived, StepKeepsClientInv
  DEF ClientStep, ReadNote, MayNoteRead, BeginsRead, AfterRead, NoteBeginRead
<1> QED BY <1>1, <1>2, ServersAlways, ClientsLeaveServers, PTL
        DEF ClientsSpec, ClientsInit, Spec, History, ServerHistory, ClientHistory

-----------------------------------------------------------------------------
THEOREM Safety ==
  ClientsSpec /\ History => /\ [](ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety)
                            /\ [][LeaderAppendOnlyStep /\ CommittedStaysStep]_vars
  BY Always, InvGivesProperties, PTL

THEOREM Witnesses == ClientsSpec /\ History => [](WitnessesSendNoCommands /\ CommandsSurvive)
  BY Always, InvGivesProperties, PTL

THEOREM Clients == ClientsSpec /\ History => [](AcknowledgedIsCommitted /\ RefusedNeverRuns /\ ReadsAreFresh)
  BY Always, ClientInvGivesProperties, PTL
=============================================================================
