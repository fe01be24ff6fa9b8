------------------------------ MODULE SafeStart -----------------------------
(***************************************************************************)
(* The invariant holds at first, from every valid start.                   *)
(***************************************************************************)
EXTENDS SafeInvariant

USE DEF ConstantFacts, StartShape, IsNat, Terms, Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected,
  Follower, Candidate, Leader

LEMMA StartTypes ==
  /\ DOMAIN Start.currentTerm = Server /\ DOMAIN Start.votedFor = Server
  /\ DOMAIN Start.log = Server /\ DOMAIN Start.commitIndex = Server
  /\ LeaderAt(Start) \in Server \cup {Nil} /\ \A s \in Server : IsNat(Len(Start.log[s]))
  BY StartIsValid DEF Starts, LeaderAt

THEOREM InitGivesInv == ASSUME ConstantFacts, Init, NoteInit, AlsoNoteInit PROVE Inv
<1> DEFINE first == Start.firstTerm  leader == LeaderAt(Start)
<1> IsStart(Dialect, Start) /\ leader \in Server \cup {Nil}  BY StartIsValid, StartTypes
<1> /\ messages = {} /\ currentTerm = Start.currentTerm /\ votedFor = Start.votedFor
    /\ log = Start.log /\ commitIndex = Start.commitIndex /\ exits.back = {}
  BY DEF Init, InitWith, NetworkInit
<1> \A s \in Server : /\ role[s] = Follower /\ agreed[s] = 0 /\ lastApplied[s] = 0 /\ votesGranted[s] = {}
                      /\ promised[s] = Len(log[s]) /\ shown[s].term = currentTerm[s] /\ shown[s].vote = votedFor[s]
                      /\ campaigned[s] = IF s = leader THEN first ELSE 0
  BY DEF Init, InitWith, Each
<1> Len(committed) = Past /\ \A k \in 1 .. Past : committed[k].term = 0 /\ committed[k].entry = Start.committed[k]
  BY DEF Init, InitWith, Past
<1> \A t \in Terms : /\ leaderOf[t] = IF WonBefore(t) THEN leader ELSE Nil
                     /\ termLog[t] = IF WonBefore(t) THEN log[leader] ELSE Start.committed
                     /\ refuser[t] = IF t < first THEN leader ELSE Nil
                     /\ electors[t] = {}
  BY DEF NoteInit
<1> \A s \in Server : /\ IsNat(currentTerm[s]) /\ IsNat(Len(log[s]))
                      /\ commitIndex[s] \in 0 .. Len(log[s]) /\ commitIndex[s] <= Past
                      /\ \A i \in 1 .. commitIndex[s] : log[s][i] = Start.committed[i]
                      /\ s = leader => s \notin WitnessesIn(Dialect) /\ currentTerm[s] = first /\ commitIndex[s] = Past
  BY StartTypes DEF IsStart, Past
<1> USE DEF WonBefore, Past
<1> ServerDomains
  <2> /\ DOMAIN voteOf = Server /\ DOMAIN acked = Server
      /\ \A s \in Server : DOMAIN voteOf[s] = Terms /\ DOMAIN acked[s] = Terms
    BY ONLY NoteInit DEF NoteInit
  <2> QED BY StartTypes DEF ServerDomains, Init, InitWith, Each
<1> TermDomains  BY ONLY Init, NoteInit, AlsoNoteInit DEF TermDomains, Init, InitWith, NoteInit, AlsoNoteInit
<1> CommitDomains  BY DEF CommitDomains, Init, InitWith

\* Servers and votes
<1> ServerShape /\ LastLedIsTrue
  <2> \A s \in Server : IF s = leader
                        THEN lastLed[s].term = first /\ lastLed[s].log = log[s] /\ lastLed[s].commitIndex = commitIndex[s]
                        ELSE lastLed[s].term = 0 /\ Len(lastLed[s].log) = 0 /\ lastLed[s].commitIndex = 0
    BY ONLY Init DEF Init, InitWith, NeverLed
  <2> QED BY DEF ServerShape, LastLedIsTrue, CommittedBy
<1> ElectionShape /\ LeadersAreRecorded
  <2> \A e \in elections : leader # Nil /\ e = [term |-> first, leader |-> leader]  BY ONLY Init DEF Init, InitWith
  <2> QED BY DEF ElectionShape, LeadersAreRecorded
<1> VotesAreRecorded  BY DEF VotesAreRecorded, NoteInit
<1> VoterShape /\ LeaderShape /\ ElectorShape /\ ElectorsVoted /\ LeaderHasTermLog /\ AgreedIsTrue
  BY DEF VoterShape, LeaderShape, ElectorShape, ElectorsVoted, LeaderHasTermLog, AgreedIsTrue
<1> LeadersStoreCommands  BY DialectIsValid DEF LeadersStoreCommands, IsDialect

\* There is no message.
<1> /\ MessageShape /\ VoteRequestsAreTrue /\ VotesAreTrue /\ WitnessesSendNoCommands /\ RequestsAreSlices
    /\ SnapshotsAreTrue /\ CandidateHasWhatVotersHad
  BY DEF MessageShape, VoteRequestsAreTrue, VotesAreTrue, WitnessesSendNoCommands, RequestsAreSlices,
         SnapshotsAreTrue, CandidateHasWhatVotersHad

\* No entry is new.
<1> ServerNumbers /\ TermShape  BY DEF ServerNumbers, TermShape, Logs
<1>1. \A x \in Logs : x = Start.committed \/ \E s \in Server : x = log[s]  BY DEF Logs
<1>2. \A x \in Logs : IsNat(Len(x)) /\ IsStartLog(Dialect, Start, x)  BY <1>1 DEF IsStart
<1> LogShape /\ NoEntryIsAhead /\ EntriesWereProposed /\ TermsRise
  BY <1>2 DEF LogShape, NoEntryIsAhead, EntriesWereProposed, TermsRise, IsStartLog, IsNew, TermShape
<1> AllLogsMatch
  <2> \A x, y \in Logs : x = y \/ LogsMatch(y, x) => LogsMatch(x, y)  BY ONLY <1>2 DEF LogsMatch
  <2> QED BY <1>1 DEF AllLogsMatch, IsStart
<1> CommitShape  BY DEF CommitShape, IsStart, IsStartLog
<1> CommitsAreInOrder /\ PastStays /\ LaterLeadersHaveCommitted /\ CommitIndexesAreTrue /\ StateMachineSafety
  BY DEF CommitsAreInOrder, PastStays, LaterLeadersHaveCommitted, CommitIndexesAreTrue, StateMachineSafety, CommittedBy,
         HoldsCommitted

\* Nothing is acknowledged or lost.
<1>3. (\A s \in Server, t \in Terms : acked[s][t] = 0) /\ (\A t \in Terms, i \in Indexes : lostIn[t][i] = 0)
  BY ONLY NoteInit DEF NoteInit
<1>4. \A s, p \in Server : matchIndex[s][p] = 0  BY ONLY Init DEF Init, InitWith, Each
<1> AckShape /\ MatchShape /\ AcknowledgementsAreTrue /\ AcknowledgedExists /\ AcknowledgedIsKept
  BY <1>3, <1>4 DEF AckShape, MatchShape, AcknowledgementsAreTrue, AcknowledgedExists, AcknowledgedIsKept,
                    CommittedBy, Acknowledged, Proposed
<1> LossShape /\ LossIsRecorded /\ LossIsTrue /\ LostWasNotAcknowledged /\ LoserReliedOnKept
  BY <1>3 DEF LossShape, LossIsRecorded, LossIsTrue, LostWasNotAcknowledged, LoserReliedOnKept, IsLost
<1> RefuserShape /\ RefusersHaveLeft /\ UnrefusedIsKept /\ LeadersHaveUnrefused
  BY <1>3 DEF RefuserShape, RefusersHaveLeft, UnrefusedIsKept, LeadersHaveUnrefused

\* There is no change, and no decision.
<1>5. \A t \in Terms, n \in Indexes : changeAt[t][n] = NoChange  BY ONLY AlsoNoteInit DEF AlsoNoteInit
<1>6. First \in Configuration  BY ONLY DialectIsValid DEF First, FirstConfiguration, OfOneSet, Configuration, IsDialect
<1> /\ ChangeShape /\ EmptyLogHasNoChange /\ ChangesStartFromCommitted /\ ChangesWereTested /\ ChangesFollowRules
    /\ ChangesWereProposed /\ ExitsDiffer
  BY <1>5, <1>6 DEF ChangeShape, EmptyLogHasNoChange, ChangesStartFromCommitted, ChangesWereTested, ChangesFollowRules,
                    ChangesWereProposed, ExitsDiffer, NoChange, CommittedBy, CommittedConfiguration
<1> ChangesAreTrue  BY <1>2, <1>5 DEF ChangesAreTrue, NoChange, IsStartLog, First
<1> WinShape  BY ONLY AlsoNoteInit DEF AlsoNoteInit, WinShape, HasNumbers
<1> /\ WinsWereDecisions /\ ElectorsDecided /\ CountShape /\ CommitsWereDecisions /\ CommitsWereAcknowledged
    /\ HoldersDecided /\ AllAcknowledged /\ SomeHolderStoresCommands
  BY DEF WinsWereDecisions, ElectorsDecided, CountShape, CommitsWereDecisions, CommitsWereAcknowledged,
         HoldersDecided, AllAcknowledged, SomeHolderStoresCommands, NewCommits, CommitsOnAll
<1> QED BY DEF Inv, InvParts, Typed
=============================================================================
