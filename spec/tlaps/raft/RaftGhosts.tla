----------------------------- MODULE RaftGhosts -----------------------------
(***************************************************************************)
(* Raft with the ghosts of RaftLemmas, and the inductive invariant.  This  *)
(* module has only definitions.                                            *)
(***************************************************************************)
EXTENDS RaftLemmas, Integers

SameVotes     == UNCHANGED voteOf
SameElections == UNCHANGED <<leaderOf, electors, lostIn>>
SameLogs      == UNCHANGED <<termLog, acked>>
SameCommits   == UNCHANGED <<commitOf, holders>>

\* What a step does to the ghosts: a Note of RaftLemmas, and nothing else.
NotesNothing       == SameVotes /\ SameElections /\ SameLogs /\ SameCommits
NotesVote(s)       == NoteTimeout(s) /\ SameElections /\ SameLogs /\ SameCommits
NotesWin(s)        == NoteLead(s) /\ SameVotes /\ SameCommits
NotesEntry(s)      == NoteAppendEntry(s, NoOp) /\ SameVotes /\ SameElections /\ SameCommits
NotesCommit(s, i)  == NoteCommit(s, i) /\ SameVotes /\ SameElections /\ SameLogs
NotesRequest(s, m) == /\ NoteHandleAppendEntriesRequest(s, m)
                      /\ UNCHANGED termLog /\ SameVotes /\ SameElections /\ SameCommits

\* The actions of Raft, each with its note.  DoAppend covers ClientRequest and AppendNoOp.
DoTimeout(s)           == Timeout(s) /\ NotesVote(s)
DoVoteRequest(s, m)    == HandleRequestVoteRequest(s, m) /\ NotesVote(s)
DoVoteResponse(s, m)   == HandleRequestVoteResponse(s, m) /\ NotesNothing
DoLead(s)              == BecomeLeader(s) /\ NotesWin(s)
DoAppend(s, c)         == role[s] = Leader /\ AppendEntry(s, c) /\ NotesEntry(s)
DoSend(s, p, i, n)     == SendAppendEntries(s, p, i, n) /\ NotesNothing
DoAppendRequest(s, m)  == HandleAppendEntriesRequest(s, m) /\ NotesRequest(s, m)
DoAppendResponse(s, m) == HandleAppendEntriesResponse(s, m) /\ NotesNothing
DoCommit(s, i)         == AdvanceCommitIndex(s, i) /\ NotesCommit(s, i)
DoApply(s, i)          == Apply(s, i) /\ NotesNothing
DoRestart(s)           == Restart(s) /\ NotesNothing
DoNothing              == UNCHANGED vars /\ NotesNothing

GhostNext ==
  DoNothing \/ \E s \in Server :
    \/ DoTimeout(s) \/ DoLead(s) \/ DoRestart(s)
    \/ \E m \in messages : \/ DoVoteRequest(s, m)   \/ DoVoteResponse(s, m)
                           \/ DoAppendRequest(s, m) \/ DoAppendResponse(s, m)
    \/ \E c \in Command \cup {NoOp} : DoAppend(s, c)
    \/ \E p \in Server, i \in Nat, n \in Nat : DoSend(s, p, i, n)
    \/ \E i \in Nat : DoCommit(s, i) \/ DoApply(s, i)

-----------------------------------------------------------------------------
(* The invariant *)

\* The next four lemmas take the place of RaftShapes, point by point.  The solver loops on
\* f \in [Nat -> Nat], and often on f[t] \in Nat.
IsNat(n) == n \in Int /\ n >= 0
HasTerms(a) == IsNat(Len(a)) /\ \A i \in 1 .. Len(a) : IsNat(a[i].term)

Typed ==
  /\ Nil \notin Server
  /\ \A s \in Server :
       /\ IsNat(currentTerm[s]) /\ IsNat(commitIndex[s]) /\ IsNat(lastApplied[s])
       /\ HasTerms(log[s]) /\ votesGranted[s] \subseteq Server
  /\ \A s, p \in Server : IsNat(matchIndex[s][p]) /\ IsNat(nextIndex[s][p])
  /\ \A s \in Server, t \in Nat : IsNat(acked[s][t])
  /\ \A t \in Nat : /\ HasTerms(termLog[t]) /\ IsNat(commitOf[t])
                    /\ electors[t] \subseteq Server /\ holders[t] \subseteq Server
  /\ \A t, i \in Nat : IsNat(lostIn[t][i])
  /\ \A e \in elections : IsNat(e.term) /\ e.leader \in Server
  /\ HasTerms(committed)

Names ==
  /\ \A s \in Server, t \in Nat : voteOf[s][t] = Nil \/ voteOf[s][t] \in Server
  /\ \A t \in Nat : leaderOf[t] = Nil \/ leaderOf[t] \in Server

Contents ==
  /\ \A s \in Server : log[s] \in Entries
  /\ elections \subseteq [term : Nat, leader : Server]
  /\ committed \in Seq([term : Nat, entry : Entry])

Domains ==
  /\ DOMAIN currentTerm = Server /\ DOMAIN votedFor = Server /\ DOMAIN log = Server
  /\ DOMAIN role = Server /\ DOMAIN commitIndex = Server /\ DOMAIN lastApplied = Server
  /\ DOMAIN votesGranted = Server /\ DOMAIN nextIndex = Server /\ DOMAIN matchIndex = Server
  /\ DOMAIN voteOf = Server /\ DOMAIN acked = Server
  /\ DOMAIN leaderOf = Nat /\ DOMAIN electors = Nat /\ DOMAIN termLog = Nat
  /\ DOMAIN commitOf = Nat /\ DOMAIN holders = Nat
  /\ \A s \in Server : /\ DOMAIN nextIndex[s] = Server /\ DOMAIN matchIndex[s] = Server
                       /\ DOMAIN voteOf[s] = Nat /\ DOMAIN acked[s] = Nat

\* MessageTypeOK without CASE.  It also says that m.entries is a sequence.
IsMessage(m) ==
  /\ m.from \in Server /\ m.to \in Server /\ m.to # m.from /\ m.term \in Nat
  /\ m.type \in {RequestVoteRequest, RequestVoteResponse, AppendEntriesRequest, AppendEntriesResponse}
  /\ m.type = RequestVoteRequest =>
       m.lastLogIndex \in Nat /\ m.lastLogTerm \in Nat /\ m.lastLogTerm <= m.term
  /\ m.type = RequestVoteResponse => m.voteGranted \in BOOLEAN
  /\ m.type = AppendEntriesRequest =>
       /\ m.prevLogIndex \in Nat /\ m.prevLogTerm \in Nat /\ m.prevLogTerm <= m.term
       /\ m.entries \in Entries /\ m.leaderCommit \in Nat
  /\ m.type = AppendEntriesResponse =>
       IF m.success THEN m.matchIndex \in Nat ELSE m.prevLogIndex \in Nat /\ m.lastLogIndex \in Nat

MessageShapes == \A m \in messages : IsMessage(m)

\* The parts of ServerTypes and GhostTypes that no other lemma implies.
ServerBounds ==
  \A s \in Server :
    /\ role[s] \in {Follower, Candidate, Leader}
    /\ role[s] # Follower => currentTerm[s] > 0
    /\ lastApplied[s] <= commitIndex[s]
    /\ \A p \in Server : matchIndex[s][p] < nextIndex[s][p] /\ nextIndex[s][p] <= Len(log[s]) + 1

GhostBounds ==
  \A t \in Terms :
    /\ \A s \in Server : acked[s][t] <= Len(termLog[t])
    /\ ~Elected(t) => Len(termLog[t]) = 0

\* All that the proof knows of counting.  These are constant, and RaftStart proves them.  As parts
\* of Inv they keep the library of finite sets out of the other modules, which saves much time.
MajoritiesMeet ==
  \A A, B \in SUBSET Server :
    IsTrueMajority(A) /\ IsTrueMajority(B) => \E v \in Server : v \in A /\ v \in B
MoreIsMajority == \A B \in SUBSET Server : \A A \in SUBSET B : IsTrueMajority(A) => IsTrueMajority(B)

\* Counting, the types, and then exactly the 24 lemmas of RaftInvariant and MajorityLemmas.
Inv ==
  /\ MajoritiesMeet /\ MoreIsMajority
  /\ Typed /\ Names /\ Contents /\ Domains /\ MessageShapes /\ ServerBounds /\ GhostBounds
  /\ NoMessageIsAhead /\ VotesAreRecorded /\ VoteRequestsAreTrue /\ VotesAreTrue
  /\ ElectorsVoted /\ ElectorsAreMajority /\ LeadersAreRecorded /\ LeaderVotedForItself
  /\ LeaderHasTermLog /\ NoEntryIsAhead /\ RequestsAreSlices
  /\ LogsFollowLeaders /\ TermLogsFollowLeaders
  /\ AcknowledgementsAreTrue /\ AcknowledgedIsHeld /\ LossIsRecorded /\ AcknowledgedIsKept
  /\ CandidateHasWhatVotersHad /\ LostWasNotAcknowledged
  /\ CommitsWereAcknowledged /\ HoldersAreMajority /\ CommittedWasCounted
  /\ CommitIndexesAreTrue /\ StateMachineSafety

-----------------------------------------------------------------------------
(* Words for the proofs *)

\* The logs a and b have the same first n entries.
Agree(a, b, n) == n <= Len(a) /\ n <= Len(b) /\ \A i \in 1 .. n : a[i] = b[i]

\* What the three theorems claim of each state, and of each step.
StateProperties ==
  /\ ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety
  /\ TypeOK /\ LeaderVotedForItself /\ AppliedEntriesAgree /\ CommittedOnMajority
  /\ AppliedIsCommitted /\ CommitIndexWithinLog /\ MatchIndexIsTrue /\ NextIndexAboveMatchIndex

StepProperties ==
  /\ ElectionSafetyStep /\ LeaderAppendOnlyStep
  /\ OneVoteATermStep /\ TermGrowsStep /\ TermsBeginWithElectionsStep
  /\ FollowersIssueNoRequestsStep /\ OnlyOwnTermIsCountedStep
  /\ MatchIndexGrowsStep /\ CommitIndexGrowsStep /\ LastAppliedGrowsStep
=============================================================================
