----------------------------- MODULE RaftActions ----------------------------
(***************************************************************************)
(* Each action of Raft has the Effect.  The proofs have the same plan:     *)
(* frame, contents, the server, messages, kind of step, step properties.   *)
(* The USE line of each proof lists the rules of its action.               *)
(***************************************************************************)
EXTENDS RaftEffects, RaftOneState

USE DEF Inv, Terms, Indexes, Follower, Candidate, Leader, RequestVoteRequest, RequestVoteResponse,
        AppendEntriesRequest, AppendEntriesResponse, Sent, Elected, Min, Max, LastIndex, IsNat, HasTerms

\* The step changes no server but s.  So most of a proof can speak of s alone.
Only(s) ==
  \A p \in Server : p # s =>
    /\ currentTerm'[p] = currentTerm[p] /\ votedFor'[p] = votedFor[p] /\ log'[p] = log[p]
    /\ role'[p] = role[p] /\ commitIndex'[p] = commitIndex[p] /\ lastApplied'[p] = lastApplied[p]
    /\ votesGranted'[p] = votesGranted[p] /\ voteOf'[p] = voteOf[p]
    /\ nextIndex'[p] = nextIndex[p] /\ matchIndex'[p] = matchIndex[p]

\* What Typed and ServerBounds say of s.
InBounds(s) ==
  /\ IsNat(currentTerm[s]) /\ IsNat(commitIndex[s]) /\ IsNat(lastApplied[s]) /\ IsNat(Len(log[s]))
  /\ role[s] \in {Follower, Candidate, Leader} /\ (role[s] # Follower => currentTerm[s] > 0)
  /\ lastApplied[s] <= commitIndex[s] /\ votesGranted[s] \subseteq Server
  /\ \A p \in Server : /\ IsNat(matchIndex[s][p]) /\ IsNat(nextIndex[s][p])
                       /\ matchIndex[s][p] < nextIndex[s][p] /\ nextIndex[s][p] <= Len(log[s]) + 1

OfServer(s) == InBounds(s)' /\ AsVoter(s) /\ AsCandidate(s) /\ AsLeader(s)
OfMessages  == MessageShapes' /\ MessagesChange

USE DEF InBounds, AsVoter, AsCandidate, AsLeader

\* All that a proof of OfServer(s) needs from the invariant.
Before(s) ==
  /\ InBounds(s) /\ s # Nil
  /\ voteOf[s][currentTerm[s]] = votedFor[s] /\ (role[s] # Follower => votedFor[s] = s)
  /\ \A t \in Nat : t > currentTerm[s] => voteOf[s][t] = Nil

LEMMA InvGivesBefore == Inv => \A s \in Server : Before(s)
  BY DEF Before, Typed, ServerBounds, VotesAreRecorded, LeaderVotedForItself

LEMMA Received ==
  ASSUME Inv, NEW m \in messages PROVE IsMessage(m) /\ m.term <= currentTerm[m.from]
  BY DEF MessageShapes, NoMessageIsAhead

LEMMA TermsInLog ==
  ASSUME Inv, NEW s \in Server, NEW i \in 0 .. Len(log[s])
  PROVE  TermAt(log[s], i) \in Nat /\ TermAt(log[s], i) <= currentTerm[s]
  BY DEF Typed, TermAt, NoEntryIsAhead

LEMMA HistoryAfter ==
  ASSUME Inv, NEW s \in Server, NEW n \in Nat, n <= Len(log[s]), committed' = CommittedAfter(s, n)
  PROVE  committed' \in Seq([term : Nat, entry : Entry]) /\ Records(s, n)
<1> DEFINE R == [term : Nat, entry : Entry]  k == Max(Len(committed), n)  u == currentTerm[s]
<1>1. committed \in Seq(R) /\ log[s] \in Seq(Entry) /\ u \in Nat /\ k \in Nat  BY DEF Contents, Entries, Typed
<1>2. ASSUME NEW i \in 1 .. k
      PROVE  /\ committed'[i] \in R
             /\ committed'[i].entry = IF i > Len(committed) THEN log[s][i] ELSE committed[i].entry
             /\ committed'[i].term = IF i > Len(committed) \/ (i <= n /\ u < committed[i].term)
                                     THEN u ELSE committed[i].term
  <2>1. \A r \in R, t \in Nat : [r EXCEPT !.term = t] = [term |-> t, entry |-> r.entry]  OBVIOUS
  <2>2. CASE i > Len(committed)  BY <1>1, <2>2 DEF CommittedAfter
  <2>3. CASE i <= Len(committed)
    <3>1. committed[i] \in R  BY <1>1, <2>3
    <3> QED BY <1>1, <2>1, <2>3, <3>1 DEF CommittedAfter
  <2> QED BY <1>1, <2>2, <2>3
<1> HIDE DEF R
<1>3. Len(committed') = k  BY <1>1 DEF CommittedAfter
<1>4. committed' \in Seq(R)  BY <1>1, <1>2, <1>3 DEF CommittedAfter
<1> QED BY <1>2, <1>3, <1>4 DEF Records, R

LEMMA Assemble ==
  ASSUME Inv, NEW s \in Server, Domains', Only(s), Contents', OfServer(s), OfMessages, FiveKinds,
         StepProperties
  PROVE  Effect
<1>1. ASSUME NEW p \in Server PROVE OfServer(p)
  <2> SUFFICES ASSUME p # s, Before(p) PROVE OfServer(p)  BY InvGivesBefore
  <2> QED BY DEF Only, Before, OfServer
<1>2. \A p \in Server : InBounds(p)'  BY <1>1 DEF OfServer
<1>3. /\ \A p \in Server : HasTerms(log'[p])
      /\ \A e \in elections' : IsNat(e.term) /\ e.leader \in Server
      /\ HasTerms(committed')
  BY DEF Contents, Entries, Entry
<1>4. Typed'
  <2> USE DEF FiveKinds, Wins, Appends, Takes, Counts, Rests, Publishes, NobodyWins, Typed
  <2>1. \A p \in Server, t \in Nat : IsNat(acked'[p][t])  BY <1>3
  <2>2. \A t \in Nat : HasTerms(termLog'[t])  BY <1>3
  <2>3. \A t \in Nat : IsNat(commitOf'[t]) /\ electors'[t] \subseteq Server /\ holders'[t] \subseteq Server
    BY DEF HoldersOf, Peers
  <2>4. \A t, i \in Nat : IsNat(lostIn'[t][i])  OBVIOUS
  <2> QED BY ONLY <1>2, <1>3, <2>1, <2>2, <2>3, <2>4, NilIsNoServer
<1>5. ServerBounds'  BY <1>2 DEF ServerBounds
<1> HIDE DEF InBounds, AsVoter, AsCandidate, AsLeader
<1> QED BY <1>1, <1>4, <1>5 DEF Effect, OfServer, OfMessages, VotesChange, CandidatesChange, LeadersChange

\* These open together with OfMessages and StepProperties.
USE DEF MessagesChange,
        ElectionSafetyStep, LeaderAppendOnlyStep, OneVoteATermStep, TermGrowsStep,
        TermsBeginWithElectionsStep, FollowersIssueNoRequestsStep, RequestTypes,
        OnlyOwnTermIsCountedStep, MatchIndexGrowsStep, CommitIndexGrowsStep, LastAppliedGrowsStep

\* What most actions share.
USE DEF Domains, Entries, Send, Peers, persistentVars, volatileVars, historyVars,
        VolatileStateEndsWithRole, TermAfter, VoteAfter, RoleAfter, TermIsLarger, TermIsStale,
        VoteInLargerTerm, RoleInLargerTerm,
        SameVotes, SameElections, SameLogs, SameCommits, NotesNothing, NobodyWins

-----------------------------------------------------------------------------
LEMMA TimeoutEffect ==
  ASSUME Inv, NEW s \in Server, DoTimeout(s) PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoTimeout, Timeout, NotesVote, NoteTimeout, TermOfElection
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY TermsInLog DEF OfMessages, MessageShapes, IsMessage, LastTerm, Before
<1>5. Rests  BY DEF Rests
<1>6. StepProperties  BY DEF Typed, StepProperties
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA VoteRequestEffect ==
  ASSUME Inv, NEW s \in Server, NEW m \in messages, DoVoteRequest(s, m) PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoVoteRequest, HandleRequestVoteRequest, NotesVote, NoteTimeout, VoteIsFree, IsMessage
<1> IsMessage(m) /\ m.term <= currentTerm[m.from]  BY Received
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY DEF OfMessages, MessageShapes, Before
<1>5. Rests  BY DEF Rests
<1>6. StepProperties  BY DEF Typed, StepProperties
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA VoteResponseEffect ==
  ASSUME Inv, NEW s \in Server, NEW m \in messages, DoVoteResponse(s, m) PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoVoteResponse, HandleRequestVoteResponse, AdoptTerm, Ignore, VoteIsOfThisTerm,
            VoteIsGranted, IsMessage
<1> IsMessage(m) /\ m.term <= currentTerm[m.from]  BY Received
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY DEF OfMessages, MessageShapes, Before
<1>5. Rests  BY DEF Rests
<1>6. StepProperties  BY DEF Typed, StepProperties
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA LeadEffect ==
  ASSUME Inv, NEW s \in Server, DoLead(s) PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoLead, BecomeLeader, Lead, NotesWin, NoteLead, NoteAppendEntry
<1> IsTrueMajority(votesGranted[s])  BY DEF IsMajority, IsTrueMajority
<1> ~Elected(currentTerm[s])  BY FirstWinner
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'
  <2>1. elections' = elections \cup {[term |-> currentTerm[s], leader |-> s]} /\ UNCHANGED <<log, committed>>
    OBVIOUS
  <2> HIDE DEF DoLead
  <2> QED BY <2>1 DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY DEF OfMessages, MessageShapes, Before
<1>5. Wins(s)  BY DEF Typed, Wins, Publishes
<1>6. StepProperties  BY DEF Typed, StepProperties, LeadersAreRecorded
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA AppendEffect ==
  ASSUME Inv, NEW s \in Server, NEW c \in Command \cup {NoOp}, DoAppend(s, c) PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoAppend, AppendEntry, NotesEntry, NoteAppendEntry
<1> log[s] \in Entries  BY DEF Contents
<1> [term |-> currentTerm[s], command |-> c] \in Entry  BY DEF Entry, Before
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY DEF OfMessages, MessageShapes, Before
<1>5. Appends(s)  BY DEF Typed, Appends, Publishes, Agree, LeadersAreRecorded, LeaderHasTermLog
<1>6. StepProperties  BY DEF Typed, StepProperties
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA SendEffect ==
  ASSUME Inv, NEW s \in Server, NEW p \in Server, NEW i \in Nat, NEW n \in Nat, DoSend(s, p, i, n)
  PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoSend, SendAppendEntries, NextIndexChoices
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages
  BY TermsInLog DEF OfMessages, MessageShapes, Contents, IsMessage, IsSliceOf, LastIndexOf, Before
<1>5. Rests  BY DEF Rests
<1>6. StepProperties  BY DEF Typed, StepProperties
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA RejectEffect ==
  ASSUME Inv, NEW s \in Server, NEW m \in messages, DoAppendRequest(s, m), ~Accepts(s, m) PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoAppendRequest, HandleAppendEntriesRequest, HearLeader, RoleUnderLeader, IsMessage,
            NotesRequest, NoteHandleAppendEntriesRequest, Accepts
<1> IsMessage(m) /\ m.term <= currentTerm[m.from]  BY Received
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY DEF OfMessages, MessageShapes, Before
<1>5. Rests  BY DEF Rests
<1>6. StepProperties  BY DEF Typed, StepProperties
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA AcceptEffect ==
  ASSUME Inv, NEW s \in Server, NEW m \in messages, DoAppendRequest(s, m), Accepts(s, m) PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoAppendRequest, HandleAppendEntriesRequest, HearLeader, RoleUnderLeader, IsMessage,
            NotesRequest, NoteHandleAppendEntriesRequest, Accepts,
            AcknowledgedIndex, CommitIndexAfter, CommitIndexWithin
<1> IsMessage(m) /\ m.term <= currentTerm[m.from]  BY Received
<1> LogAfter(s, m) \in Entries /\ LastIndexOf(m) \in Nat  BY AcceptedLog
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY DEF OfMessages, MessageShapes, Before
<1>5. Takes(s, LastIndexOf(m))
  <2>1. Elected(m.term) /\ CommittedBy(m.leaderCommit, m.term)
    BY DEF RequestsAreSlices, CommitIndexesAreTrue
  <2>2. CommittedBy(CommitIndexWithin(s, m), m.term)  BY <2>1 DEF Typed, CommittedBy
  <2> QED BY <2>1, <2>2, AcceptedLog DEF Typed, Takes
<1>6. StepProperties  BY DEF Typed, StepProperties
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA AppendResponseEffect ==
  ASSUME Inv, NEW s \in Server, NEW m \in messages, DoAppendResponse(s, m) PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoAppendResponse, HandleAppendEntriesResponse, AdoptTerm, Ignore, ResponseIsOfThisTerm,
            IsAcknowledgement, MatchIndexAfter, IndexAnswered, NextIndexChoices, IsMessage
<1> IsMessage(m) /\ m.term <= currentTerm[m.from]  BY Received
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY DEF OfMessages, MessageShapes, Before
<1>5. Rests  BY DEF Rests
<1>6. StepProperties  BY DEF Typed, StepProperties
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA CommitEffect ==
  ASSUME Inv, NEW s \in Server, NEW n \in Nat, DoCommit(s, n) PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoCommit, AdvanceCommitIndex, Commit, NotesCommit, NoteCommit, EntryIsOfThisTerm, TermAt
<1>0. committed' \in Seq([term : Nat, entry : Entry]) /\ Records(s, n)  BY HistoryAfter DEF Before
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY <1>0 DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY DEF OfMessages, MessageShapes, Before
<1>5. Counts(s, n)  BY <1>0 DEF Typed, Counts, Has, IsMajority, IsTrueMajority
<1>6. StepProperties  BY DEF Typed, StepProperties
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA ApplyEffect ==
  ASSUME Inv, NEW s \in Server, NEW n \in Nat, DoApply(s, n) PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoApply, Apply, MayApply
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY DEF OfMessages, MessageShapes, Before
<1>5. Rests  BY DEF Rests
<1>6. StepProperties  BY DEF Typed, StepProperties
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA RestartEffect ==
  ASSUME Inv, NEW s \in Server, DoRestart(s) PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoRestart, Restart, RecoveredCurrentTerm, RecoveredVotedFor, RecoveredLog
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY DEF OfMessages, MessageShapes, Before
<1>5. Rests  BY DEF Rests
<1>6. StepProperties  BY DEF Typed, StepProperties, IsRestartOf, ExchangesNothing
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

LEMMA StutterEffect ==
  ASSUME Inv, NEW s \in Server, DoNothing PROVE Effect
<1> Before(s)  BY InvGivesBefore
<1> USE DEF DoNothing, vars
<1>1. Domains' /\ Only(s)  BY DEF Only
<1>2. Contents'  BY DEF Contents, Before
<1>3. OfServer(s)  BY DEF OfServer, Before
<1>4. OfMessages  BY DEF OfMessages, MessageShapes, Before
<1>5. Rests  BY DEF Rests
<1>6. StepProperties  BY DEF Typed, StepProperties
<1> QED BY Assemble, <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF FiveKinds

HIDE DEF Inv

THEOREM NextHasEffect == Inv /\ GhostNext => Effect
  BY TimeoutEffect, VoteRequestEffect, VoteResponseEffect, LeadEffect, AppendEffect, SendEffect,
     RejectEffect, AcceptEffect, AppendResponseEffect, CommitEffect, ApplyEffect, RestartEffect,
     StutterEffect, ServersAreFinite
  DEF GhostNext
=============================================================================
