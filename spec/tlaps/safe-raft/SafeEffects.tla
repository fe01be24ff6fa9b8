----------------------------- MODULE SafeEffects ----------------------------
(***************************************************************************)
(* What a step does, as laws about a few variables each.  The modules      *)
(* Safe...Actions prove that each action obeys them.  The induction then   *)
(* reads only these laws, and no action.                                   *)
(***************************************************************************)
EXTENDS SafeInvariant

(* The actions, with the notes that their ghosts take *)

winNotes   == <<leaderOf, electors, refuser, lostIn, winOf>>
entryNotes == <<termLog, changeAt>>

NotesNothing       == UNCHANGED <<voteOf, acked, winNotes, entryNotes, commitOf>>
NotesVote(s, p)    == NoteRecordVote(s, p) /\ UNCHANGED <<acked, winNotes, entryNotes, commitOf>>
NotesRestart(s, t) == NoteTakeBack(s, t, 0) /\ UNCHANGED <<acked, winNotes, entryNotes, commitOf>>
NotesAck(s, i)     == NoteAcknowledge(s, s, i) /\ UNCHANGED <<voteOf, winNotes, entryNotes, commitOf>>
NotesWin(s)        == NoteLead(s) /\ AlsoNoteLead(s) /\ UNCHANGED <<voteOf, acked, changeAt, commitOf>>
NotesCommit(s, i, onAll) == RecordCommit(s, i, onAll) /\ UNCHANGED <<voteOf, acked, winNotes, entryNotes>>

\* c is the latest change as of the new entry: see AlsoNotePropose and AlsoNoteChangeVoterSets.
NotesEntry(s, c) ==
  /\ CopyLog(s) /\ changeAt' = [changeAt EXCEPT ![currentTerm[s]][LastIndex(s) + 1] = c]
  /\ UNCHANGED <<voteOf, acked, winNotes, commitOf>>

ChangeTo(s, next) == [now |-> next, before |-> Latest(s), term |-> currentTerm[s], base |-> commitIndex[s]]

\* These three have the actions that take no note.
Speaks(s) ==
  \/ StoreLog(s) \/ \E m \in messages : GrantVote(s, m)
  \/ \E p \in Server, i \in 0 .. LastIndex(s), t \in Terms : AskForVoteWith(s, p, i, t)
  \/ \E p \in Server, prev, last, commit \in 0 .. LastIndex(s) : SendEntries(s, p, prev, last, commit)
  \/ \E p \in Server, i \in 0 .. LastIndex(s), done \in BOOLEAN : SendSnapshot(s, p, i, done)

KeepsBooks(s) ==
  \/ Campaign(s) \/ StepDown(s) \/ Resume(s)
  \/ \E t \in Terms : RaiseTerm(s, t)
  \/ \E m \in messages : CountVote(s, m) \/ CountAck(s, m)
  \/ \E i \in 0 .. LastIndex(s) : Apply(s, i)

Follows(s) ==
  \/ \E i \in 0 .. LastIndex(s) : Drop(s, i)
  \/ \E m \in messages : Take(s, m) \/ MatchCommit(s, m) \/ InstallSnapshot(s, m) \/ RecoverLog(s, m)
  \/ \E m \in messages, i \in 0 .. LastIndex(s) :
       Agree(s, m, i) \/ Release(s, m, i) \/ LearnCommit(s, m, i) \/ ReleaseBySnapshot(s, m, i)

NotedNext ==
  \/ UNCHANGED vars /\ NotesNothing
  \/ \E s \in Server :
       \/ (Speaks(s) \/ KeepsBooks(s) \/ Follows(s)) /\ NotesNothing
       \/ Lead(s) /\ NotesWin(s)
       \/ \E p \in Server : RecordVote(s, p) /\ NotesVote(s, p)
       \/ \E t \in Terms, n \in 0 .. LastIndex(s) : TakeBack(s, t, n) /\ NotesRestart(s, t)
       \/ \E p \in Server, i \in 0 .. LastIndex(s) : Acknowledge(s, p, i) /\ NotesAck(s, i)
       \/ \E i \in 0 .. LastIndex(s) : Commit(s, i) /\ NotesCommit(s, i, FALSE)
       \/ \E i \in 0 .. LastIndex(s) : CommitOnAll(s, i) /\ NotesCommit(s, i, TRUE)
       \/ \E command \in Command : Propose(s, command) /\ NotesEntry(s, LastChange(s))
       \/ \E command \in Command, v, w \in SUBSET Server, M \in MiddleSets :
            ChangeVoterSets(s, command, v, w, M) /\ NotesEntry(s, ChangeTo(s, NextVoterSets(s, v, w, M)))

-----------------------------------------------------------------------------
(* Three kinds of steps change the history: a leader is elected, appends, or commits *)

LossesNoted(s) ==
  \A t \in Terms, i \in Indexes :
    lostIn'[t][i] = IF t < currentTerm[s] /\ ~Has(log[s], t, i) /\ ~IsLost(t, i) THEN currentTerm[s] ELSE lostIn[t][i]

RefusersNoted(s) ==
  \A t \in Terms : refuser'[t] = IF t < currentTerm[s] /\ ~IsRefused(t, acked[s][t] + 1) THEN s ELSE refuser[t]

ElectionNoted(s) == elections' = elections \cup {[term |-> currentTerm[s], leader |-> s]}

ElectStep(s) ==
  LET u == currentTerm[s]
  IN  /\ Wins(s) /\ StoresCommands(s) /\ role'[s] = Leader /\ Past <= commitIndex'[s]
      /\ shown'[s].term = u /\ shown'[s].vote = votedFor[s]
      /\ leaderOf'[u] = s /\ electors'[u] = votesGranted[s] /\ termLog'[u] = log[s] /\ winOf'[u] = Win(s)
      /\ \A t \in Terms : t # u =>
           leaderOf'[t] = leaderOf[t] /\ electors'[t] = electors[t] /\ termLog'[t] = termLog[t] /\ winOf'[t] = winOf[t]
      /\ LossesNoted(s) /\ RefusersNoted(s) /\ ElectionNoted(s) /\ TermDomains'
      /\ UNCHANGED <<currentTerm, campaigned, log, voteOf, acked, changeAt, exits, committed>>

\* The rule of ChangesFollowRules, with the exits e.
FollowsRules(c, e) ==
  IF IsJoint(c.before)
  THEN \/ LastSet(c.before) \in SetsOf(c.now) /\ (IsSettled(c) \/ c.before.index \in e.early)
       \/ IsSettled(c) /\ c.before.index \in e.back
  ELSE IsSettled(c) \/ LastSet(c.before) \in SetsOf(c.now) \/ Cardinality(c.before.voters) = 1

ExitsGrow == (\A i \in exits.back : i \in exits'.back) /\ (\A i \in exits.early : i \in exits'.early) /\ ExitsDiffer'

IsNextChange(s, c) ==
  \/ c = LastChange(s) /\ UNCHANGED exits
  \/ /\ c.now \in Configuration /\ c.now.index = LastIndex(s) + 1 /\ c.before = Latest(s)
     /\ c.term = currentTerm[s] /\ c.base = commitIndex[s] /\ Latest(s).index <= commitIndex[s]
     /\ Dialect.electionQuorum = 0 /\ (SetsOverlap(c) \/ NoSplit(c)) /\ FollowsRules(c, exits') /\ ExitsGrow

ChangeNoted(s) ==
  LET c == changeAt'[currentTerm[s]][LastIndex(s) + 1]
  IN  /\ IsNextChange(s, c) /\ log'[s][LastIndex(s) + 1].configuration = c.now
      /\ \A t \in Terms, n \in Indexes : t # currentTerm[s] \/ n # LastIndex(s) + 1 => changeAt'[t][n] = changeAt[t][n]

AppendStep(s) ==
  LET u == currentTerm[s]  n == LastIndex(s)
  IN  /\ role[s] = Leader /\ Len(log'[s]) = n + 1 /\ log'[s][n + 1].term = u
      /\ \A j \in 1 .. n : log'[s][j] = log[s][j]
      /\ \A p \in Server : p # s => log'[p] = log[p]
      /\ termLog'[u] = log'[s] /\ \A t \in Terms : t # u => termLog'[t] = termLog[t]
      /\ ChangeNoted(s) /\ TermDomains'
      /\ UNCHANGED <<currentTerm, role, lastLed, acked, winNotes, elections, committed>>

IsCountOf(c, s, i) ==
  IF c.onAll THEN AllServersHold(s, i)
  ELSE Counts(s, i) /\ CommandIsStored(s, i) /\ c.decision = Count(s, i) /\ c.index = i /\ c.holders = HoldersOf(s, i)

CommitStep(s, i) ==
  /\ MayCount(s, i) /\ commitIndex'[s] = i /\ Len(committed') = Max(Len(committed), i) /\ CommitDomains'
  /\ \A k \in 1 .. Len(committed') :
       /\ committed'[k].entry = IF k <= Len(committed) THEN committed[k].entry ELSE log[s][k]
       /\ IF k > Len(committed) \/ (k <= i /\ committed[k].term > currentTerm[s])
          THEN committed'[k].term = currentTerm[s] /\ IsCountOf(commitOf'[k], s, i)
          ELSE committed'[k].term = committed[k].term /\ commitOf'[k] = commitOf[k]
  /\ UNCHANGED <<currentTerm, role, log, lastLed, acked, winNotes, entryNotes>>

TermLaw   == UNCHANGED <<winNotes, entryNotes, elections, exits>> \/ \E s \in Server : ElectStep(s) \/ AppendStep(s)
CommitLaw == UNCHANGED <<committed, commitOf>> \/ \E s \in Server, i \in Int : CommitStep(s, i)

-----------------------------------------------------------------------------
(* A new message tells the truth about its sender s *)

IsTrueAsk(m, s) ==
  /\ role[s] = Candidate /\ shown'[s].term = m.term /\ m.lastLogIndex \in Int /\ m.lastLogTerm \in Int
  /\ m.lastLogIndex <= LastIndex(s) /\ m.lastLogTerm <= LastTerm(s)

IsTrueVote(m, s) ==
  /\ votedFor[s] = m.to /\ shown'[s].term = m.term /\ shown'[s].vote = m.to
  /\ \E r \in Sent("Ask") : r.from = m.to /\ r.term = m.term /\ LogIsUpToDate(s, r)

IsTrueSlice(m, s) ==
  /\ role[s] = Leader /\ IsNat(m.prevLogIndex) /\ IsNat(Len(m.entries)) /\ m.leaderCommit \in 0 .. commitIndex[s]
  /\ LastIndexOf(m) <= LastIndex(s) /\ m.prevLogTerm = TermAt(log[s], m.prevLogIndex)
  /\ \A k \in 1 .. Len(m.entries) : m.entries[k] = log[s][m.prevLogIndex + k]

IsTrueSnapshot(m, s) ==
  /\ m.commit \in 1 .. commitIndex[s] /\ m.commitTerm = log[s][m.commit].term
  /\ Len(m.entries) = 0 \/ (Len(m.entries) = m.commit /\ StoresCommands(s))
  /\ \A k \in 1 .. Len(m.entries) : m.entries[k] = log[s][k]

MessageLaw ==
  \A m \in messages' : m \notin messages =>
    /\ m.from \in Server /\ m.to \in Server /\ m.term = currentTerm[m.from]
    /\ m.type = "Ask"     => IsTrueAsk(m, m.from)
    /\ m.type = "Vote"    => IsTrueVote(m, m.from)
    /\ m.type = "Entries" => IsTrueSlice(m, m.from)
    /\ m.type = "Commit"  => IsTrueSnapshot(m, m.from)
    /\ m.type = "Ack"     => m.matchIndex \in Int /\ m.matchIndex <= acked'[m.from][m.term]
    /\ m.type = "Log"     => m.entries = log[m.from]
    /\ UNCHANGED <<currentTerm, campaigned, role, log, voteOf, committed>>

-----------------------------------------------------------------------------
(* What a step may do to a server p *)

\* What others rely on is never taken back.
ShownLaw == \A p \in Server : shown[p].term <= shown'[p].term /\ Min(campaigned[p], shown[p].term) <= campaigned'[p]

FinalVoteLaw ==
  \A p \in Server, t \in Terms :
    VoteIsFinal(p, t) /\ voteOf[p][t] # Nil => VoteIsFinal(p, t)' /\ voteOf'[p][t] = voteOf[p][t]

CountedVoteLaw ==
  \A p \in Server : \A v \in votesGranted'[p] :
    /\ currentTerm'[p] = currentTerm[p] /\ campaigned[p] <= campaigned'[p]
    /\ \/ v \in votesGranted[p] /\ (votedFor[p] # Nil => votedFor'[p] = votedFor[p])
       \/ v = p /\ votedFor'[p] = p
       \/ \E m \in Sent("Vote") : m.from = v /\ m.to = p /\ m.term = currentTerm[p]

CandidateLaw ==
  \A p \in Server : role'[p] = Candidate =>
    currentTerm'[p] = currentTerm[p] /\ log'[p] = log[p] /\ (role[p] = Candidate \/ campaigned[p] < currentTerm[p])

LeaderLaw ==
  \A p \in Server : role'[p] = Leader =>
    /\ currentTerm'[p] = currentTerm[p] /\ commitIndex[p] <= commitIndex'[p] /\ (log'[p] = log[p] \/ AppendStep(p))
    /\ \/ role[p] = Leader \/ ElectStep(p)
       \/ /\ lastLed[p].term > 0 /\ lastLed[p].term = currentTerm[p] /\ lastLed[p].log = log[p]
          /\ lastLed[p].commitIndex <= commitIndex'[p] /\ lastLed'[p].term = 0

LastLedLaw ==
  \A p \in Server :
    \/ lastLed'[p] = lastLed[p] \/ lastLed'[p].term = 0
    \/ /\ role[p] = Leader /\ role'[p] = Follower
       /\ lastLed'[p].term = currentTerm[p] /\ lastLed'[p].log = log[p] /\ lastLed'[p].commitIndex = commitIndex[p]

\* Only a leader makes an entry.  A follower copies a prefix of some log.
CopyLaw ==
  \A p \in Server : log'[p] = log[p] \/ AppendStep(p) \/ (role[p] = Follower /\ \E y \in Logs : IsPrefixOf(log'[p], y))

PromiseLaw ==
  \A p \in Server : \A i \in 1 .. LastIndex(p) : i <= promised[p] /\ ~IsOverruled(p, i) =>
    i <= promised'[p] /\ i <= Len(log'[p]) /\ log'[p][i].term = log[p][i].term

AgreedLaw ==
  \A p \in Server : agreed'[p] > 0 /\ role'[p] # Leader =>
    /\ currentTerm'[p] = currentTerm[p]
    /\ \/ log'[p] = log[p] /\ agreed'[p] = agreed[p]
       \/ /\ Elected(currentTerm[p]) /\ agreed'[p] <= Len(termLog[currentTerm[p]])
          /\ SameUpTo(log'[p], termLog[currentTerm[p]], agreed'[p])

CommitIndexLaw ==
  \A p \in Server :
    \/ /\ commitIndex'[p] <= commitIndex[p] /\ currentTerm[p] <= currentTerm'[p]
       /\ log'[p] = log[p] \/ SameUpTo(log'[p], log[p], commitIndex'[p])
    \/ CommittedBy(commitIndex'[p], currentTerm'[p]) /\ HasCommitted(log'[p], commitIndex'[p])
    \/ CommitStep(p, commitIndex'[p])

AckLaw ==
  \A p \in Server, t \in Terms : acked'[p][t] # acked[p][t] =>
    /\ t = currentTerm[p] /\ shown'[p].term = t /\ acked'[p][t] <= promised'[p]
    /\ acked'[p][t] \in acked[p][t] .. Max(agreed[p], commitIndex[p])
    /\ UNCHANGED <<log, leaderOf, termLog, committed>>

MatchLaw ==
  \A p, v \in Server :
    \/ matchIndex'[p][v] = 0
    \/ /\ currentTerm'[p] = currentTerm[p]
       /\ \/ matchIndex'[p][v] = matchIndex[p][v]
          \/ \E m \in Sent("Ack") : m.from = v /\ m.term = currentTerm[p] /\ m.matchIndex = matchIndex'[p][v]

-----------------------------------------------------------------------------
\* An action need not prove a law whose variables it leaves alone.
VoteEffect ==
  \/ UNCHANGED <<currentTerm, votedFor, campaigned, shown, voteOf, votesGranted>>
  \/ ShownLaw /\ FinalVoteLaw /\ CountedVoteLaw /\ VotesAreRecorded'

RoleEffect == UNCHANGED <<currentTerm, role, log, commitIndex, lastLed>> \/ (CandidateLaw /\ LeaderLaw /\ LastLedLaw)

Effect ==
  /\ ServerDomains' /\ ServerShape' /\ TermLaw /\ CommitLaw /\ VoteEffect /\ RoleEffect
  /\ Send({}) \/ MessageLaw
  /\ UNCHANGED log \/ CopyLaw
  /\ UNCHANGED <<log, promised>> \/ PromiseLaw
  /\ UNCHANGED <<currentTerm, log, agreed>> \/ AgreedLaw
  /\ UNCHANGED <<currentTerm, log, commitIndex>> \/ CommitIndexLaw
  /\ UNCHANGED acked \/ AckLaw
  /\ UNCHANGED <<currentTerm, matchIndex>> \/ MatchLaw

Laws ==
  /\ ServerDomains' /\ ServerShape' /\ VotesAreRecorded' /\ TermLaw /\ CommitLaw /\ MessageLaw
  /\ ShownLaw /\ FinalVoteLaw /\ CountedVoteLaw /\ CandidateLaw /\ LeaderLaw /\ LastLedLaw
  /\ CopyLaw /\ PromiseLaw /\ AgreedLaw /\ CommitIndexLaw /\ AckLaw /\ MatchLaw

\* All that is known of the state before a step.
Before == InvParts /\ Derived
=============================================================================
