----------------------------- MODULE SafeHistory ----------------------------
(***************************************************************************)
(* The ghosts rule out no behavior.  They have first values, and next      *)
(* values for each step.  So any behavior of ClientsSpec can be given      *)
(* ghosts, state by state, until it satisfies History too.                 *)
(*                                                                         *)
(* MayNote(g) says that g is a tuple of next values.  MayNoteRead(h) says  *)
(* the same of the one ghost of the clients.  Neither reads a primed       *)
(* ghost.  No action and no property reads a ghost at all.                 *)
(***************************************************************************)
EXTENDS SafeEffects, SafeClientLemmas

ghosts      == <<voteOf, acked, leaderOf, electors, refuser, lostIn, winOf, termLog, changeAt, commitOf>>
IsGhosts(g) == g = <<g[1], g[2], g[3], g[4], g[5], g[6], g[7], g[8], g[9], g[10]>>

NoDecision == [term |-> 0, length |-> 0, basis |-> 0]

FirstGhosts ==
  <<[s \in Server |-> [t \in Terms |-> IF t = Start.currentTerm[s] THEN Start.votedFor[s] ELSE Nil]],
    [s \in Server |-> [t \in Terms |-> 0]],
    [t \in Terms |-> IF WonBefore(t) THEN LeaderAt(Start) ELSE Nil],
    [t \in Terms |-> {}],
    [t \in Terms |-> IF t < Start.firstTerm THEN LeaderAt(Start) ELSE Nil],
    [t \in Terms |-> [i \in Indexes |-> 0]],
    [t \in Terms |-> NoDecision],
    [t \in Terms |-> IF WonBefore(t) THEN Start.log[LeaderAt(Start)] ELSE Start.committed],
    [t \in Terms |-> [n \in Indexes |-> NoChange]],
    [k \in Indexes |-> [decision |-> NoDecision, index |-> 0, holders |-> {}, onAll |-> FALSE]]>>

\* The values that the notes of SafeLogLemmas and SafeQuorumLemmas assign.
InTerm(s, f, value) == [f EXCEPT ![currentTerm[s]] = value]
WithPromises(votes, acks) == <<votes, acks, leaderOf, electors, refuser, lostIn, winOf, termLog, changeAt, commitOf>>

AfterVote(s, p) == WithPromises([voteOf EXCEPT ![s][currentTerm[s]] = p], acked)
AfterAck(s, i)  == WithPromises(voteOf, [acked EXCEPT ![s][currentTerm[s]] = Max(@, i)])

AfterRestart(s, t) ==
  WithPromises([voteOf EXCEPT ![s] = [u \in Terms |->
                  IF u < t THEN voteOf[s][u] ELSE IF u = t THEN ShownVote(s, t) ELSE Nil]],
               acked)

AfterWin(s) ==
  LET u == currentTerm[s]
  IN  <<voteOf, acked, InTerm(s, leaderOf, s), InTerm(s, electors, votesGranted[s]),
        [t \in Terms |-> IF t < u /\ ~IsRefused(t, acked[s][t] + 1) THEN s ELSE refuser[t]],
        [t \in Terms |-> [i \in Indexes |-> IF t < u /\ ~Has(log[s], t, i) /\ ~IsLost(t, i) THEN u ELSE lostIn[t][i]]],
        InTerm(s, winOf, Win(s)), InTerm(s, termLog, log'[s]), changeAt, commitOf>>

AfterEntry(s, c) ==
  <<voteOf, acked, leaderOf, electors, refuser, lostIn, winOf, InTerm(s, termLog, log'[s]),
    [changeAt EXCEPT ![currentTerm[s]][LastIndex(s) + 1] = c], commitOf>>

AfterCommit(s, i, onAll) ==
  <<voteOf, acked, leaderOf, electors, refuser, lostIn, winOf, termLog, changeAt,
    [k \in Indexes |-> IF k \in 1 .. i /\ ~CommittedBy(k, currentTerm[s])
                       THEN [decision |-> Count(s, i), index |-> i, holders |-> HoldersOf(s, i), onAll |-> onAll]
                       ELSE commitOf[k]]>>

ActsWith(s, g) ==
  \/ (Speaks(s) \/ KeepsBooks(s) \/ Follows(s)) /\ g = ghosts
  \/ Lead(s) /\ g = AfterWin(s)
  \/ \E p \in Server : RecordVote(s, p) /\ g = AfterVote(s, p)
  \/ \E t \in Terms, n \in 0 .. LastIndex(s) : TakeBack(s, t, n) /\ g = AfterRestart(s, t)
  \/ \E p \in Server, i \in 0 .. LastIndex(s) : Acknowledge(s, p, i) /\ g = AfterAck(s, i)
  \/ \E i \in 0 .. LastIndex(s) : Commit(s, i) /\ g = AfterCommit(s, i, FALSE)
  \/ \E i \in 0 .. LastIndex(s) : CommitOnAll(s, i) /\ g = AfterCommit(s, i, TRUE)
  \/ \E command \in Command : Propose(s, command) /\ g = AfterEntry(s, LastChange(s))
  \/ \E command \in Command, v, w \in SUBSET Server, M \in MiddleSets :
       ChangeVoterSets(s, command, v, w, M) /\ g = AfterEntry(s, ChangeTo(s, NextVoterSets(s, v, w, M)))

MayNote(g) == IF UNCHANGED vars THEN g = ghosts ELSE \E s \in Server : ActsWith(s, g)

BeginsRead(s) == \E n \in 0 .. LastIndex(s) : BeginRead(s, n)
AfterRead(s)  == [nextTermThen EXCEPT ![s][NextTime(s)] = [t \in Terms |-> NextTerm(t)]]

MayNoteRead(h) ==
  IF \E s \in Server : BeginsRead(s) THEN \E s \in Server : BeginsRead(s) /\ h = AfterRead(s) ELSE h = nextTermThen

Note     == MayNote(ghosts')
ReadNote == MayNoteRead(nextTermThen')

\* NoteNoClientsInit is an equation that gives nextTermThen its first value.
ServerHistory == ghosts = FirstGhosts /\ [][Note]_<<vars, ghosts>>
ClientHistory == NoteNoClientsInit /\ [][ReadNote]_<<clientVars, nextTermThen>>
History       == ServerHistory /\ ClientHistory

-----------------------------------------------------------------------------
LEMMA Tuples == \A a, b, c, d, e, f, g, h, i, j : IsGhosts(<<a, b, c, d, e, f, g, h, i, j>>)  BY DEF IsGhosts

THEOREM GhostsCanBegin == IsGhosts(FirstGhosts)  BY Tuples DEF FirstGhosts

THEOREM GhostsCanFollow == [Next]_vars => \E g : IsGhosts(g) /\ MayNote(g)
<1>1. IsGhosts(ghosts)  BY Tuples DEF ghosts
<1>2. \A s, g : ActsWith(s, g) => IsGhosts(g)
  <2> \A s, x : /\ IsGhosts(AfterVote(s, x)) /\ IsGhosts(AfterAck(s, x))
                /\ IsGhosts(AfterRestart(s, x)) /\ IsGhosts(AfterEntry(s, x))
    BY Tuples DEF AfterVote, AfterAck, AfterRestart, WithPromises, AfterEntry
  <2> (\A s : IsGhosts(AfterWin(s))) /\ \A s, i, onAll : IsGhosts(AfterCommit(s, i, onAll))
    BY Tuples DEF AfterWin, AfterCommit
  <2> QED BY <1>1 DEF ActsWith
<1>3. Next => \E s \in Server :
        \/ ActsWith(s, ghosts) \/ ActsWith(s, AfterWin(s)) \/ ActsWith(s, AfterEntry(s, LastChange(s)))
        \/ \E p \in Server : ActsWith(s, AfterVote(s, p))
        \/ \E t \in Terms : ActsWith(s, AfterRestart(s, t))
        \/ \E i \in 0 .. LastIndex(s) :
             \/ ActsWith(s, AfterAck(s, i))
             \/ ActsWith(s, AfterCommit(s, i, FALSE)) \/ ActsWith(s, AfterCommit(s, i, TRUE))
        \/ \E command \in Command, v, w \in SUBSET Server, M \in MiddleSets :
             ChangeVoterSets(s, command, v, w, M) /\ ActsWith(s, AfterEntry(s, ChangeTo(s, NextVoterSets(s, v, w, M))))
  BY DEF Next, ChangeConfiguration, ActsWith, Speaks, KeepsBooks, Follows
<1>4. Next => \E s \in Server : \E g : IsGhosts(g) /\ ActsWith(s, g)  BY <1>2, <1>3
<1> QED BY <1>1, <1>4 DEF MayNote

LEMMA ClientsLeaveServers == [ClientsNext]_<<vars, clientVars>> => [Next]_vars
  BY DEF ClientsNext, Hear, TakeStatus, BeginRead, AnswerRead, AnswerReadByEntry, Serve, AnswerCommand, Refuse, Carry

THEOREM AllGhostsCanFollow ==
  [ClientsNext]_<<vars, clientVars>> => \E g, h : IsGhosts(g) /\ MayNote(g) /\ MayNoteRead(h)
<1> MayNoteRead(nextTermThen) \/ \E s \in Server : MayNoteRead(AfterRead(s))  BY DEF MayNoteRead
<1> QED BY GhostsCanFollow, ClientsLeaveServers

-----------------------------------------------------------------------------
(* History takes the notes of SafeLogLemmas and SafeQuorumLemmas *)

LEMMA NotedStart == ghosts = FirstGhosts => NoteInit /\ AlsoNoteInit
  BY DEF ghosts, FirstGhosts, NoteInit, AlsoNoteInit, NoDecision

LEMMA NotedStep == [Note]_<<vars, ghosts>> => NotedNext /\ (UNCHANGED vars => NotesNothing)
<1> USE DEF winNotes, entryNotes, InTerm, WithPromises, CopyLog
<1>1. ghosts' = ghosts => NotesNothing  BY DEF ghosts, NotesNothing
<1>2. ASSUME NEW s, NEW p PROVE ghosts' = AfterVote(s, p) => NotesVote(s, p)
  BY DEF ghosts, AfterVote, NotesVote, NoteRecordVote
<1>3. ASSUME NEW s, NEW i PROVE ghosts' = AfterAck(s, i) => NotesAck(s, i)
  BY DEF ghosts, AfterAck, NotesAck, NoteAcknowledge
<1>4. ASSUME NEW s, NEW t PROVE ghosts' = AfterRestart(s, t) => NotesRestart(s, t)
  BY DEF ghosts, AfterRestart, NotesRestart, NoteTakeBack
<1>5. ASSUME NEW s PROVE ghosts' = AfterWin(s) => NotesWin(s)  BY DEF ghosts, AfterWin, NotesWin, NoteLead, AlsoNoteLead
<1>6. ASSUME NEW s, NEW c PROVE ghosts' = AfterEntry(s, c) => NotesEntry(s, c)  BY DEF ghosts, AfterEntry, NotesEntry
<1>7. ASSUME NEW s, NEW i, NEW onAll PROVE ghosts' = AfterCommit(s, i, onAll) => NotesCommit(s, i, onAll)
  BY DEF ghosts, AfterCommit, NotesCommit, RecordCommit
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7 DEF Note, MayNote, ActsWith, NotedNext
=============================================================================
