----------------------------- MODULE RaftHistory ----------------------------
(***************************************************************************)
(* The ghosts rule out no behavior of Raft.  They have first values, and   *)
(* next values for each step.  So any behavior of Spec can be given        *)
(* ghosts, state by state, until it satisfies History too.                 *)
(*                                                                         *)
(* MayNote(g) says that g is a tuple of next values.  It reads the present *)
(* ghosts and the step of Raft, and no primed ghost.                       *)
(***************************************************************************)
EXTENDS RaftGhosts

ghosts      == <<voteOf, leaderOf, electors, termLog, acked, lostIn, commitOf, holders>>
IsGhosts(g) == g = <<g[1], g[2], g[3], g[4], g[5], g[6], g[7], g[8]>>

FirstGhosts ==
  <<[s \in Server |-> [t \in Terms |-> Nil]], [t \in Terms |-> Nil], [t \in Terms |-> {}],
    [t \in Terms |-> <<>>], [s \in Server |-> [t \in Terms |-> 0]],
    [t \in Terms |-> [i \in Indexes |-> 0]], [t \in Terms |-> 0], [t \in Terms |-> {}]>>

\* The values that the notes of RaftLemmas assign.
NewVotes(s)   == [voteOf EXCEPT ![s][currentTerm'[s]] = votedFor'[s]]
InTerm(s, f, value) == [f EXCEPT ![currentTerm[s]] = value]
OwnAck(s)     == [acked EXCEPT ![s][currentTerm[s]] = Len(log'[s])]
NewAck(s, m)  == IF Accepts(s, m) THEN [acked EXCEPT ![s][m.term] = Max(@, LastIndexOf(m))] ELSE acked
NewLosses(s)  ==
  LET u == currentTerm[s]
  IN  [t \in Terms |-> [i \in Indexes |-> IF t < u /\ ~Has(log[s], t, i) /\ ~LostBy(t, i, u) THEN u ELSE lostIn[t][i]]]

AfterVote(s)       == <<NewVotes(s), leaderOf, electors, termLog, acked, lostIn, commitOf, holders>>
AfterWin(s)        == <<voteOf, InTerm(s, leaderOf, s), InTerm(s, electors, votesGranted[s]),
                        InTerm(s, termLog, log'[s]), OwnAck(s), NewLosses(s), commitOf, holders>>
AfterEntry(s)      == <<voteOf, leaderOf, electors, InTerm(s, termLog, log'[s]), OwnAck(s), lostIn, commitOf, holders>>
AfterRequest(s, m) == <<voteOf, leaderOf, electors, termLog, NewAck(s, m), lostIn, commitOf, holders>>
AfterCommit(s, i)  == <<voteOf, leaderOf, electors, termLog, acked, lostIn,
                        InTerm(s, commitOf, i), InTerm(s, holders, HoldersOf(s, i))>>

MayVote(s)   == Timeout(s) \/ \E m \in messages : HandleRequestVoteRequest(s, m)
AddsEntry(s) == AppendNoOp(s) \/ \E c \in Command : ClientRequest(s, c)
NeedsNoNote(s) ==
  \/ Restart(s) \/ SendSomeEntries(s)
  \/ \E m \in messages : HandleRequestVoteResponse(s, m) \/ HandleAppendEntriesResponse(s, m)
  \/ \E i \in Nat : Apply(s, i)

MayNote(g) ==
  \/ UNCHANGED vars /\ g = ghosts
  \/ \E s \in Server :
       \/ NeedsNoNote(s)  /\ g = ghosts
       \/ MayVote(s)      /\ g = AfterVote(s)
       \/ BecomeLeader(s) /\ g = AfterWin(s)
       \/ AddsEntry(s)    /\ g = AfterEntry(s)
       \/ \E m \in messages : HandleAppendEntriesRequest(s, m) /\ g = AfterRequest(s, m)
       \/ \E i \in Nat : AdvanceCommitIndex(s, i) /\ g = AfterCommit(s, i)

Note    == MayNote(ghosts')
History == ghosts = FirstGhosts /\ [][Note]_<<vars, ghosts>>

-----------------------------------------------------------------------------
THEOREM GhostsCanBegin == IsGhosts(FirstGhosts)
<1>1. \A a, b, c, d, e, f, g, h : IsGhosts(<<a, b, c, d, e, f, g, h>>)  BY DEF IsGhosts
<1> QED BY <1>1 DEF FirstGhosts

THEOREM GhostsCanFollow == [Next]_vars => \E g : IsGhosts(g) /\ MayNote(g)
<1>1. /\ IsGhosts(ghosts)
      /\ \A s : IsGhosts(AfterVote(s)) /\ IsGhosts(AfterWin(s)) /\ IsGhosts(AfterEntry(s))
      /\ \A s, x : IsGhosts(AfterRequest(s, x)) /\ IsGhosts(AfterCommit(s, x))
  BY DEF IsGhosts, ghosts, AfterVote, AfterWin, AfterEntry, AfterRequest, AfterCommit
<1>2. [Next]_vars =>
        \/ MayNote(ghosts)
        \/ \E s \in Server : \/ MayNote(AfterVote(s)) \/ MayNote(AfterWin(s)) \/ MayNote(AfterEntry(s))
                             \/ \E m \in messages : MayNote(AfterRequest(s, m))
                             \/ \E i \in Nat : MayNote(AfterCommit(s, i))
  BY DEF Next, MayNote, NeedsNoNote, MayVote, AddsEntry
<1> QED BY <1>1, <1>2

-----------------------------------------------------------------------------
(* History takes the notes of RaftLemmas *)

LEMMA NotedStart == ghosts = FirstGhosts => NoteInit
  BY DEF ghosts, FirstGhosts, NoteInit

LEMMA NotedStep == [Note]_<<vars, ghosts>> => GhostNext
<1>1. [Note]_<<vars, ghosts>> => Note  BY DEF Note, MayNote
<1>2. \A s \in Server : AddsEntry(s) /\ NotesEntry(s) => \E c \in Command \cup {NoOp} : DoAppend(s, c)
  BY DEF AddsEntry, AppendNoOp, ClientRequest, TakesCommands, DoAppend
<1> USE DEF SameVotes, SameElections, SameLogs, SameCommits, InTerm, OwnAck, NoteAppendEntry
<1>3. ghosts' = ghosts => NotesNothing  BY DEF ghosts, NotesNothing
<1>4. \A s : ghosts' = AfterVote(s) => NotesVote(s)  BY DEF ghosts, AfterVote, NewVotes, NotesVote, NoteTimeout
<1>5. \A s : ghosts' = AfterWin(s) => NotesWin(s)  BY DEF ghosts, AfterWin, NewLosses, NotesWin, NoteLead
<1>6. \A s : ghosts' = AfterEntry(s) => NotesEntry(s)  BY DEF ghosts, AfterEntry, NotesEntry
<1>7. \A s, m : ghosts' = AfterRequest(s, m) => NotesRequest(s, m)
  BY DEF ghosts, AfterRequest, NewAck, NotesRequest, NoteHandleAppendEntriesRequest
<1>8. \A s, i : ghosts' = AfterCommit(s, i) => NotesCommit(s, i)
  BY DEF ghosts, AfterCommit, NotesCommit, NoteCommit
<1>9. Note => GhostNext
  BY <1>2, <1>3, <1>4, <1>5, <1>6, <1>7, <1>8
  DEF Note, MayNote, NeedsNoNote, SendSomeEntries, Peers, MayVote, GhostNext, DoNothing, DoTimeout,
      DoVoteRequest, DoVoteResponse, DoLead, DoSend, DoAppendRequest, DoAppendResponse, DoCommit,
      DoApply, DoRestart
<1> QED BY <1>1, <1>9
=============================================================================
