--------------------------- MODULE SafeRaftProof ---------------------------
(***************************************************************************)
(* SafeRaft has the properties of the paper's Figure 3: for any number of  *)
(* servers, terms and entries, in every dialect and from every start.      *)
(* With SafeClients, the answers to clients are true.  SafeLogLemmas,      *)
(* SafeQuorumLemmas and SafeClientLemmas state the lemmas.                 *)
(***************************************************************************)
EXTENDS SafeClientLemmas, ForgottenSafeRules, ForgottenClientRules

INSTANCE Counting

THEOREM Safety ==
  ClientsSpec => /\ [](ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety)
                 /\ [][LeaderAppendOnlyStep /\ CommittedStaysStep]_vars

THEOREM Witnesses == ClientsSpec => [](WitnessesSendNoCommands /\ CommandsSurvive)

THEOREM Clients == ClientsSpec => [](AcknowledgedIsCommitted /\ RefusedNeverRuns /\ ReadsAreFresh)

ProofInit == ClientsInit
ProofNext == ClientsNext

Decisions == [term : Nat, length : Nat, basis : Nat]
Messages ==
  [type : STRING, from : Server, to : Server, term : Nat] \cup
  [type : STRING, from : Server, to : Server, term : Nat, lastLogIndex : Nat, lastLogTerm : Nat,
   prevLogIndex : Nat, prevLogTerm : Nat, entries : Seq(Entry), leaderCommit : Nat, matchIndex : Nat,
   commit : Nat, commitTerm : Nat]

Shapes ==
  /\ messages     \in SUBSET Messages
  /\ currentTerm  \in [Server -> Nat]
  /\ votedFor     \in [Server -> Server \cup {Nil}]
  /\ campaigned   \in [Server -> Nat]
  /\ role         \in [Server -> STRING]
  /\ log          \in [Server -> Seq(Entry)]
  /\ promised     \in [Server -> Nat]
  /\ shown        \in [Server -> [term : Nat, vote : Server \cup {Nil}]]
  /\ lastLed      \in [Server -> [term : Nat, log : Seq(Entry), commitIndex : Nat]]
  /\ agreed       \in [Server -> Nat]
  /\ commitIndex  \in [Server -> Nat]
  /\ lastApplied  \in [Server -> Nat]
  /\ votesGranted \in [Server -> SUBSET Server]
  /\ matchIndex   \in [Server -> [Server -> Nat]]
  /\ elections    \in SUBSET [term : Nat, leader : Server]
  /\ committed    \in Seq([term : Nat, entry : Entry])
  /\ exits        \in [back : SUBSET Nat, early : SUBSET Nat]
  /\ voteOf       \in [Server -> [Terms -> Server \cup {Nil}]]
  /\ leaderOf     \in [Terms -> Server \cup {Nil}]
  /\ electors     \in [Terms -> SUBSET Server]
  /\ termLog      \in [Terms -> Seq(Entry)]
  /\ acked        \in [Server -> [Terms -> Nat]]
  /\ refuser      \in [Terms -> Server \cup {Nil}]
  /\ lostIn       \in [Terms -> [Indexes -> Nat]]
  /\ changeAt     \in [Terms -> [Indexes -> [now : Configuration, before : Configuration, term : Nat, base : Nat]]]
  /\ winOf        \in [Terms -> Decisions]
  /\ commitOf     \in [Indexes -> [decision : Decisions, index : Nat, holders : SUBSET Server, onAll : BOOLEAN]]
  /\ ClientShapes

Types == <<MessageFields, MessageTypes, ServerTypes, LogTypes, HistoryTypes, GhostTypes, DecisionTypes, ClientTypes>>

Lemmas ==
  <<VotesAreRecorded, VoteRequestsAreTrue, VotesAreTrue, ElectorsVoted, LeadersAreRecorded,
    LeaderHasTermLog, NoEntryIsAhead, RequestsAreSlices, EntriesWereProposed, TermsRise, AllLogsMatch,
    AgreedIsTrue, AcknowledgementsAreTrue, AcknowledgedExists, LossIsRecorded, LossIsTrue,
    AcknowledgedIsKept, CandidateHasWhatVotersHad, LostWasNotAcknowledged, CommitsAreInOrder, PastStays,
    LaterLeadersHaveCommitted, CommitIndexesAreTrue, SnapshotsAreTrue, StateMachineSafety,
    EmptyLogHasNoChange, ChangesAreTrue, ChangesStartFromCommitted, ChangesWereTested, ChangesFollowRules, ChangesWereProposed,
    WinsWereDecisions, ElectorsDecided, CommitsWereDecisions, CommitsWereAcknowledged, HoldersDecided,
    LastLedIsTrue, LoserReliedOnKept, ExitsDiffer, RefusersHaveLeft, UnrefusedIsKept, LeadersHaveUnrefused, AllAcknowledged,
    LeadersStoreCommands, SomeHolderStoresCommands, WitnessesSendNoCommands,
    ClientLemmas>>

Consequences ==
  <<TakerHasPrefix, NextEntryIsFresh, UpToDateHasAll, CommittedIsPrefix, SnapshotIsPrefix, CommittedMatches,
    CommittedIsNotAhead, CommittedIsAgreed, KeptFitsCommitted, LastChangeIsTrue, CommittedChangeIsKnown, OneChangeInATerm,
    OverlapIsEnough, RestDecides, ChangesMeet, EarlyChangeNeedsLastSet, CompetingChangesMeet,
    LogsHoldTheirBase, LatestIsDecision, PreviousIsDecision, WinnerDecides, CounterDecides, WinsHoldCommitted,
    WinnerReliesOnKept, LaterLeadersHaveHeldByAll, HeldByAllFitsCommitted, AllKeepCommitted,
    LoserHolds, LoserSees, LoserIsNear, LoserMeets, CountedIsNotLost, LaterLeadersHaveCounted, CountedFitsCommitted,
    CommitsAreNotLost, LackerHasNoHolder, LackerHolds, LackerSees, LackerIsNear, LackerMeets, WinnerLacksNothingFirst,
    WinnerHasPast, WinnerLacksNothing, WinnerHasNoOwnEntry, RivalHolds, RivalSees, RivalIsNear, WinnerIsFirst,
    WinnerHasCommitted, HoldersKeepCommitted, ElectionSafety, LogMatching, LeaderCompleteness,
    CommandsSurvive, ClientConsequences>>

Steps == <<LeaderAppendOnlyStep, CommittedStaysStep>>

-----------------------------------------------------------------------------
(* XBy lists what the proof of X may use, besides X itself and the types. *)

Votes    == <<VotesAreRecorded, VoteRequestsAreTrue, VotesAreTrue>>
Leaders  == <<WinnerIsFirst, LeadersAreRecorded, LeaderHasTermLog, LastLedIsTrue>>
Copies   == <<TakerHasPrefix, SnapshotIsPrefix>>
Promises == <<Leaders, WinnerHasNoOwnEntry, AcknowledgedExists>>
Known    == <<CommitIndexesAreTrue, CommitsAreInOrder, StateMachineSafety>>
Seeing   == <<ChangesAreTrue, CommittedMatches, ChangesStartFromCommitted>>
Nearness == <<ChangesStartFromCommitted, OneChangeInATerm>>
Meeting  == <<LargePartsMeet, ChangesMeet, CompetingChangesMeet>>

MessageTypesBy              == <<CommitIndexesAreTrue>>
ServerTypesBy               == <<LastLedIsTrue, ElectorsVoted>>
LogTypesBy                  == <<Copies>>
GhostTypesBy                == <<Leaders>>
DecisionTypesBy             == <<CommitIndexesAreTrue, LeadersAreRecorded, LeaderHasTermLog, NoEntryIsAhead, EntriesWereProposed>>
VoteRequestsAreTrueBy       == <<Votes>>
VotesAreTrueBy              == <<Votes>>
ElectorsVotedBy             == <<Votes>>
LeadersAreRecordedBy        == <<WinnerIsFirst, ElectorsVoted, VotesAreRecorded, LastLedIsTrue>>
LeaderHasTermLogBy          == <<Leaders>>
LastLedIsTrueBy             == <<Leaders, CommitIndexesAreTrue>>
NoEntryIsAheadBy            == <<LeaderHasTermLog, TermsRise>>
RequestsAreSlicesBy         == <<Leaders>>
EntriesWereProposedBy       == <<Leaders, Copies>>
TermsRiseBy                 == <<Copies, LeaderHasTermLog, NoEntryIsAhead>>
AllLogsMatchBy              == <<Copies, NextEntryIsFresh>>
AgreedIsTrueBy              == <<Leaders, TakerHasPrefix, RequestsAreSlices, AllLogsMatch, SnapshotsAreTrue, Known, LaterLeadersHaveCommitted>>
AcknowledgedExistsBy        == <<Leaders, Known, AgreedIsTrue, CommittedIsAgreed, WinnerHasCommitted>>
LossIsRecordedBy            == <<Leaders>>
LossIsTrueBy                == <<Leaders>>
AcknowledgedIsKeptBy        == <<Promises, AgreedIsTrue, CommittedIsAgreed, AcknowledgementsAreTrue, LossIsRecorded,
                                 RequestsAreSlices, AllLogsMatch, KeptFitsCommitted, SnapshotsAreTrue, CommitIndexesAreTrue>>
CandidateHasWhatVotersHadBy == <<Promises, Votes, UpToDateHasAll, AcknowledgedIsKept>>
LostWasNotAcknowledgedBy    == <<Promises, LossIsTrue, ElectorsVoted, CandidateHasWhatVotersHad>>
CommitsAreInOrderBy         == <<LeadersAreRecorded>>
PastStaysBy                 == <<LeadersAreRecorded>>
LaterLeadersHaveCommittedBy == <<Leaders, WinnerHasCommitted, LaterLeadersHaveCounted, CountedFitsCommitted,
                                 LaterLeadersHaveHeldByAll, HeldByAllFitsCommitted>>
CommitIndexesAreTrueBy      == <<CommitsAreInOrder, LastLedIsTrue>>
SnapshotsAreTrueBy          == <<StateMachineSafety>>
StateMachineSafetyBy        == <<Known, AgreedIsTrue, LaterLeadersHaveCommitted, SnapshotsAreTrue, CommittedMatches,
                                 CountedFitsCommitted, HeldByAllFitsCommitted, WinnerHasCommitted, LastLedIsTrue, AllLogsMatch>>
ChangesAreTrueBy            == <<Copies, NextEntryIsFresh, EmptyLogHasNoChange, LeaderHasTermLog, NoEntryIsAhead, EntriesWereProposed>>
ChangesStartFromCommittedBy == <<CommitIndexesAreTrue, CommittedChangeIsKnown, LastChangeIsTrue>>
ChangesFollowRulesBy        == <<StateMachineSafety>>
ChangesWereProposedBy       == <<Leaders>>
WinsWereDecisionsBy         == <<Leaders, NextEntryIsFresh, WinnerDecides, WinnerHasCommitted>>
ElectorsDecidedBy           == <<NextEntryIsFresh, WinsWereDecisions, WinnerDecides>>
CommitsWereDecisionsBy      == <<Leaders, NextEntryIsFresh, CounterDecides, CommitsAreInOrder>>
CommitsWereAcknowledgedBy   == <<Leaders, AcknowledgementsAreTrue>>
HoldersDecidedBy            == <<NextEntryIsFresh, CommitsWereDecisions, CounterDecides>>
LoserReliedOnKeptBy         == <<Leaders, LossIsTrue, WinnerDecides, WinnerReliesOnKept>>
UnrefusedIsKeptBy           == <<Leaders, AcknowledgedExists, AcknowledgementsAreTrue, LeadersHaveUnrefused, RefusersHaveLeft,
                                 AgreedIsTrue, CommittedIsAgreed, Known, WinnerHasCommitted, LaterLeadersHaveCommitted,
                                 RequestsAreSlices, SnapshotIsPrefix, AllLogsMatch>>
LeadersHaveUnrefusedBy      == <<Leaders, UnrefusedIsKept, RefusersHaveLeft, AcknowledgedExists, WinnerHasCommitted, CommitsAreInOrder>>
AllAcknowledgedBy           == <<AcknowledgementsAreTrue>>
WitnessesSendNoCommandsBy   == <<LeadersAreRecorded, LeadersStoreCommands>>

TakerHasPrefixBy            == <<RequestsAreSlices, AllLogsMatch>>
NextEntryIsFreshBy          == <<LeadersAreRecorded, LeaderHasTermLog, EntriesWereProposed>>
UpToDateHasAllBy            == <<TermsRise, EntriesWereProposed, AllLogsMatch, LossIsRecorded, NoEntryIsAhead>>
CommittedIsPrefixBy         == <<CommitsAreInOrder, LaterLeadersHaveCommitted>>
SnapshotIsPrefixBy          == <<CommittedIsPrefix, SnapshotsAreTrue, CommitIndexesAreTrue>>
CommittedMatchesBy          == <<CommittedIsPrefix, AllLogsMatch>>
CommittedIsNotAheadBy       == <<CommittedIsPrefix, NoEntryIsAhead>>
CommittedIsAgreedBy         == <<Known, LaterLeadersHaveCommitted>>
KeptFitsCommittedBy         == <<CommitsAreInOrder, LaterLeadersHaveCommitted, LossIsRecorded, AllLogsMatch>>
LastChangeIsTrueBy          == <<ChangesAreTrue, ChangesStartFromCommitted>>
CommittedChangeIsKnownBy    == <<ChangesAreTrue, ChangesStartFromCommitted, StateMachineSafety>>
OneChangeInATermBy          == <<ChangesAreTrue, ChangesStartFromCommitted, ChangesWereProposed>>
OverlapIsEnoughBy           == <<CrowdedSetsMeet>>
RestDecidesBy               == <<CrowdedSetsMeet>>
ChangesMeetBy               == <<ChangesWereTested, OverlapIsEnough, RestDecides>>
EarlyChangeNeedsLastSetBy   == <<ChangesFollowRules, ChangesMeet, SoleVoterDecides>>
CompetingChangesMeetBy      == <<EarlyChangeNeedsLastSet, ChangesFollowRules, ChangesMeet, ExitsDiffer, LargePartsMeet>>
LogsHoldTheirBaseBy         == <<ChangesStartFromCommitted, ChangesWereProposed, LaterLeadersHaveCommitted, AllLogsMatch>>
PreviousIsDecisionBy        == <<LastChangeIsTrue, ChangesAreTrue, LogsHoldTheirBase, ChangesStartFromCommitted, ChangesWereProposed, TermsRise>>
LatestIsDecisionBy          == <<PreviousIsDecisionBy, Known, CommittedChangeIsKnown>>
WinnerDecidesBy             == <<LatestIsDecision, PreviousIsDecision>>
CounterDecidesBy            == <<LatestIsDecision, PreviousIsDecision, LastChangeIsTrue, LeaderHasTermLog, NoEntryIsAhead>>
WinsHoldCommittedBy         == <<LaterLeadersHaveCommitted, WinsWereDecisions, CommittedIsNotAhead>>
LoserHoldsBy                == <<CounterDecides, WinsWereDecisions, LossIsTrue, WinsHoldCommitted, LoserReliedOnKept,
                                 LeaderHasTermLog, LeadersAreRecorded, LaterLeadersHaveCommitted, CommittedMatches>>
WinnerReliesOnKeptBy        == <<LossIsRecorded, CommitsAreInOrder, LaterLeadersHaveCommitted, EntriesWereProposed, AllLogsMatch>>
LaterLeadersHaveHeldByAllBy == <<LeadersHaveUnrefused, AcknowledgementsAreTrue, LeadersAreRecorded, LeaderHasTermLog, AllLogsMatch>>
HeldByAllFitsCommittedBy    == <<LaterLeadersHaveHeldByAll, LaterLeadersHaveCommitted, CommitsAreInOrder, LeadersAreRecorded>>
AllKeepCommittedBy          == <<AllAcknowledged, UnrefusedIsKept, CommitsAreInOrder, LaterLeadersHaveCommitted, CommittedMatches>>
LoserSeesBy                 == <<LoserHolds, Seeing, CounterDecides, WinsWereDecisions, LossIsTrue>>
LoserIsNearBy               == <<LoserSees, Nearness, CounterDecides, WinsWereDecisions, LossIsTrue>>
LoserMeetsBy                == <<LoserIsNear, Meeting>>
CountedIsNotLostBy          == <<LoserMeets, CounterDecides, ElectorsDecided, LossIsTrue, LostWasNotAcknowledged,
                                 LeaderHasTermLog, AcknowledgementsAreTrue>>
LaterLeadersHaveCountedBy   == <<CountedIsNotLost, LossIsRecorded, LeaderHasTermLog, AllLogsMatch>>
CountedFitsCommittedBy      == <<LaterLeadersHaveCounted, LaterLeadersHaveCommitted, CommitsAreInOrder, LeadersAreRecorded>>
CommitsAreNotLostBy         == <<CommitsWereAcknowledged, LossIsTrue, LaterLeadersHaveCommitted>>
LackerHasNoHolderBy         == <<CommitsAreNotLost, CommitsWereAcknowledged, CandidateHasWhatVotersHad, CommittedIsPrefix, AllLogsMatch>>
LackerHoldsBy               == <<WinnerDecides, CommitsWereDecisions, CommitsWereAcknowledged, CommittedMatches, CommittedIsPrefix>>
LackerSeesBy                == <<LackerHolds, Seeing, WinnerDecides, CommitsWereDecisions>>
LackerIsNearBy              == <<LackerSees, Nearness, WinnerDecides, CommitsWereDecisions>>
LackerMeetsBy               == <<LackerIsNear, Meeting>>
WinnerLacksNothingFirstBy   == <<LackerMeets, WinnerDecides, HoldersDecided, LackerHasNoHolder>>
WinnerHasPastBy             == <<PastStays, CommitsAreInOrder, LaterLeadersHaveCommitted, AllLogsMatch>>
WinnerLacksNothingBy        == <<"Induction", WinnerLacksNothingFirst, WinnerHasPast, CommitsWereDecisions, AllKeepCommitted>>
WinnerHasNoOwnEntryBy       == <<TermsRise>>
RivalHoldsBy                == <<WinnerDecides, WinsWereDecisions, WinnerLacksNothing, WinnerHasNoOwnEntry, LaterLeadersHaveCommitted>>
RivalSeesBy                 == <<RivalHolds, Seeing, WinnerDecides, WinsWereDecisions>>
RivalIsNearBy               == <<RivalSees, Nearness, WinnerDecides, WinsWereDecisions>>
WinnerIsFirstBy             == <<RivalIsNear, Meeting, WinnerDecides, ElectorsDecided, VotesAreTrue, ElectorsVoted, LeadersAreRecorded>>
WinnerHasCommittedBy        == <<WinnerIsFirst, WinnerLacksNothing, CommitsAreInOrder, CommittedMatches>>
HoldersKeepCommittedBy      == <<CommitsAreNotLost, CommitsWereAcknowledged, AcknowledgedIsKept, CommittedIsPrefix, AllLogsMatch>>
CommandsSurviveBy           == <<HoldersKeepCommitted, SomeHolderStoresCommands, AllKeepCommitted, LeadersStoreCommands, CommitsAreInOrder>>
ElectionSafetyBy            == <<LeadersAreRecorded>>
LogMatchingBy               == <<AllLogsMatch>>
LeaderCompletenessBy        == <<LeadersAreRecorded, LeaderHasTermLog, LaterLeadersHaveCommitted>>

Deposed == <<LatestIsDecision, PreviousIsDecision, WinsWereDecisions, LossIsTrue, LeaderHasTermLog, NoEntryIsAhead>>

AcknowledgedIsCommittedBy     == <<StateMachineSafety>>
RefusedAreRuledOutBy          == <<StateMachineSafety>>
LeaderKnowsOwnCommitsBy       == <<Leaders, CommitsAreInOrder>>
NextLeaderReliedOnEarlierBy   == <<Leaders, LossIsTrue, WinnerDecides, NoCommitIsLater>>
ReadsRecordNextTermsBy        == <<NoClockIsAhead, NoCommitIsLater>>
LeadersCoverEarlierAnswersBy  == <<NoClockIsAhead, ReadsRecordNextTerms, LeaderBoundsCommits, NoCommitIsLater, LeadersAreRecorded>>
ElectorsHaveLeftBy            == <<NoClockIsAhead, ReadsRecordNextTerms, WinnerIsFirst, LossIsTrue, ElectorsVoted>>
LeadersNeedElectorsBy         == <<NoClockIsAhead, ReadsRecordNextTerms, WinnerIsFirst, LossIsTrue, DeposedMeetsElectors,
                                   LeaderBoundsCommits, NextLeaderReliedOnEarlier, LeadersAreRecorded>>
LaterEntriesWereNotAnsweredBy == <<NoClockIsAhead, NextEntryIsNotCommitted>>
ReadsAreFreshBy               == <<StateMachineSafety, ReadsRecordNextTerms, LeadersCoverEarlierAnswers, ElectorsHaveLeft,
                                   LeadersNeedElectors, LaterEntriesWereNotAnswered>>
ClientTypesBy                 == <<LeadersAreRecorded, StateMachineSafety>>

LeaderBoundsCommitsBy         == <<LeaderKnowsOwnCommits, LeadersAreRecorded, LeaderHasTermLog, LaterLeadersHaveCommitted,
                                   CommitsAreInOrder, CommittedIsNotAhead>>
NextEntryIsNotCommittedBy     == <<NextEntryIsFresh, CommittedIsPrefix>>
NoCommitIsLaterBy             == <<CommitsAreInOrder, LossIsRecorded>>
DeposedHoldsBy                == <<Deposed, NextLeaderReliedOnEarlier, WinsHoldCommitted, LeadersAreRecorded, LeaderHasTermLog,
                                   LaterLeadersHaveCommitted, LastChangeIsTrue>>
DeposedSeesBy                 == <<Deposed, DeposedHolds, Seeing>>
DeposedIsNearBy               == <<Deposed, DeposedSees, Nearness>>
DeposedMeetsElectorsBy        == <<Deposed, DeposedIsNear, Meeting, ElectorsDecided>>
CommittedTermsRiseBy          == <<CommittedIsPrefix, TermsRise, EntriesWereProposed>>
RefusedNeverRunsBy            == <<RefusedAreRuledOut, CommittedTermsRise>>
=============================================================================
