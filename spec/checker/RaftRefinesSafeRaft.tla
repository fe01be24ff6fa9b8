------------------------- MODULE RaftRefinesSafeRaft -------------------------
(***************************************************************************)
(* SafeRaft can do all that Raft.tla does.  The theorems are in            *)
(* proofs/RefinementProof.tla.                                             *)
(*                                                                         *)
(* One step of Raft is several steps of SafeRaft, so no mapping of states  *)
(* can show this.  Instead the two run side by side.  Raft takes any step  *)
(* when they are in step.  Then SafeRaft takes its own steps until they    *)
(* are in step again.  RaftIsSafeRaft.tla does the same with snapshots and *)
(* changes of the members, for TLC.                                        *)
(***************************************************************************)
EXTENDS Raft

VARIABLES  \* those of SafeRaft
  sMessages, sTerm, sVote, sRole, sLog, sPromised, sAgreed, sCommit, sApplied, sVotes, sMatch,
  sCampaigned, sShown, sLastLed, sElections, sCommitted, sExits

safeVars == <<sMessages, sTerm, sVote, sRole, sLog, sPromised, sAgreed, sCommit, sApplied, sVotes,
              sMatch, sCampaigned, sShown, sLastLed, sElections, sCommitted, sExits>>

bothVars == <<vars, safeVars>>

Majorities == [voters |-> Server, goesByApplied |-> FALSE, electionQuorum |-> 0, commitQuorum |-> 0]
AllVote    == [index |-> 0, voters |-> Server, newVoters |-> {}, middleSets |-> {}]

\* This is <<>>, written so that the prover sees the type of its elements.
NoEntries == SubSeq(<<[term |-> 1, command |-> NoOp, configuration |-> AllVote]>>, 1, 0)

Nothing == [currentTerm |-> [s \in Server |-> 0], votedFor |-> [s \in Server |-> Nil],
            log |-> [s \in Server |-> NoEntries], commitIndex |-> [s \in Server |-> 0],
            committed |-> NoEntries, firstTerm |-> 1]

Safe == INSTANCE SafeRaft WITH
  Command <- Command \cup {NoOp}, Dialect <- Majorities, Start <- Nothing,
  messages <- sMessages, currentTerm <- sTerm, votedFor <- sVote, role <- sRole, log <- sLog,
  campaigned <- sCampaigned, promised <- sPromised, agreed <- sAgreed, commitIndex <- sCommit,
  lastApplied <- sApplied, votesGranted <- sVotes, matchIndex <- sMatch, elections <- sElections,
  committed <- sCommitted, shown <- sShown, lastLed <- sLastLed, exits <- sExits

\* What SafeRaft assumes of these two constants.
IsValidInstance ==
  /\ Majorities \in Safe!Dialects /\ Safe!IsDialect(Majorities)
  /\ Nothing \in Safe!Starts /\ Safe!IsStart(Majorities, Nothing)

-----------------------------------------------------------------------------
(* In step.  SafeRaft holds the most that a server may know, so some of its values may be larger. *)

SameEntry(e, f) == e.term = f.term /\ e.command = f.command

SameTerm(s)   == sTerm[s] = currentTerm[s]
SameBallot(s) == sVote[s] = votedFor[s] /\ sRole[s] = role[s]
SameLog(s)    == Len(sLog[s]) = LastIndex(s) /\ \A i \in 1 .. LastIndex(s) : SameEntry(sLog[s][i], log[s][i])
SameMarks(s)  == commitIndex[s] <= sCommit[s] /\ sApplied[s] = lastApplied[s]

HasCounted(s, p) ==
  /\ role[s] = Candidate /\ p \in votesGranted[s] => p \in sVotes[s]
  /\ role[s] = Leader /\ p # s => matchIndex[s][p] <= sMatch[s][p]

\* A rejection claims nothing, so SafeRaft has no message for it.
IsClaim(r) ==
  \/ r.type \in {RequestVoteRequest, AppendEntriesRequest}
  \/ r.type = RequestVoteResponse /\ r.voteGranted
  \/ r.type = AppendEntriesResponse /\ r.success

\* The message m of SafeRaft makes the claim r of Raft.
Says(m, r) ==
  /\ m.from = r.from /\ m.to = r.to /\ m.term = r.term
  /\ r.type = RequestVoteRequest =>
       m.type = "Ask" /\ m.lastLogIndex = r.lastLogIndex /\ m.lastLogTerm = r.lastLogTerm
  /\ r.type = RequestVoteResponse => m.type = "Vote"
  /\ r.type = AppendEntriesRequest =>
       /\ m.type = "Entries" /\ m.leaderCommit = r.leaderCommit
       /\ m.prevLogIndex = r.prevLogIndex /\ m.prevLogTerm = r.prevLogTerm
       /\ Len(m.entries) = Len(r.entries)
       /\ \A k \in 1 .. Len(r.entries) : SameEntry(m.entries[k], r.entries[k])
  /\ r.type = AppendEntriesResponse => m.type = "Ack" /\ m.matchIndex = r.matchIndex

IsUnsaid(r) == IsClaim(r) /\ ~\E m \in sMessages : Says(m, r)

InStep ==
  /\ \A s \in Server : SameTerm(s) /\ SameBallot(s) /\ SameLog(s) /\ SameMarks(s)
  /\ \A s, p \in Server : HasCounted(s, p)
  /\ \A r \in messages : ~IsUnsaid(r)

-----------------------------------------------------------------------------
(* How SafeRaft follows.  The bound variables have the names that they have in its Next. *)

Differs(s, i)  == i \in 1 .. Min(Len(sLog[s]), LastIndex(s)) /\ sLog[s][i].term # log[s][i].term
HasConflict(s) == \E i \in 1 .. Len(sLog[s]) : Differs(s, i)

IsFor(s, m, type) == m.type = type /\ m.to = s /\ m.term = currentTerm[s]

\* The log of s in Raft ends with the entries of m.
Brings(s, m) ==
  /\ IsFor(s, m, "Entries") /\ LastIndexOf(m) = LastIndex(s)
  /\ m.prevLogTerm = TermAt(log[s], m.prevLogIndex)
  /\ \A k \in 1 .. Len(m.entries) : SameEntry(m.entries[k], log[s][m.prevLogIndex + k])

\* In SafeRaft a leader acknowledges its entries to itself, and counts that.
Wanted(s, p)       == IF p = s THEN commitIndex[s] ELSE matchIndex[s][p]
IsAck(s, p, m)     == IsFor(s, m, "Ack") /\ m.from = p /\ m.matchIndex >= Wanted(s, p)
HasAcknowledged(s) == \E m \in sMessages : IsAck(s, s, m)

FollowTerm(s) == \E t \in {currentTerm[s]} : Safe!RaiseTerm(s, t)

FollowBallot(s) ==
  \/ \E p \in {votedFor[s]} : p # sVote[s] /\ Safe!RecordVote(s, p)
  \/ role[s] = Candidate /\ sRole[s] # Candidate /\ Safe!Campaign(s)
  \/ role[s] = Leader /\ Safe!Lead(s)
  \/ role[s] = Follower /\ sRole[s] # Follower /\ Safe!StepDown(s)

FollowLog(s) ==
  \/ /\ role[s] = Leader /\ Len(sLog[s]) < LastIndex(s)
     /\ \E command \in {log[s][LastIndex(s)].command} : Safe!Propose(s, command)
  \/ \E m \in sMessages, i \in Nat : Differs(s, i) /\ i <= sPromised[s] /\ Safe!Release(s, m, i)
  \/ \E k \in Nat : Differs(s, k) /\ \E i \in {k - 1} : Safe!Drop(s, i)
  \/ \E m \in sMessages : ~HasConflict(s) /\ Brings(s, m) /\ Safe!Take(s, m)

FollowCounts(s) ==
  \E m \in sMessages :
    \/ m.from \notin sVotes[s] /\ Safe!CountVote(s, m)
    \/ IsAck(s, m.from, m) /\ sMatch[s][m.from] < Wanted(s, m.from) /\ Safe!CountAck(s, m)

FollowAgreement(s) ==
  \E m \in sMessages : m.type = "Entries" /\ \E i \in {LastIndexOf(m)} : sAgreed[s] < i /\ Safe!Agree(s, m, i)

FollowOwnAck(s) ==
  \E p \in {s}, i \in {commitIndex[s]} : role[s] = Leader /\ ~HasAcknowledged(s) /\ Safe!Acknowledge(s, p, i)

FollowMarks(s) ==
  \/ \E i \in {commitIndex[s]} : sCommit[s] < i /\ (Safe!Commit(s, i) \/ \E m \in sMessages : Safe!LearnCommit(s, m, i))
  \/ \E i \in {lastApplied[s]} : sApplied[s] # i /\ Safe!Apply(s, i)

FollowClaim(s) ==
  \E r \in messages : \E p \in {r.to} :
    /\ r.from = s /\ IsUnsaid(r)
    /\ \/ /\ r.type = RequestVoteRequest
          /\ \E i \in {r.lastLogIndex}, t \in {r.lastLogTerm} : Safe!AskForVoteWith(s, p, i, t)
       \/ /\ r.type = RequestVoteResponse
          /\ \E m \in sMessages : m.from = p /\ Safe!GrantVote(s, m)
       \/ /\ r.type = AppendEntriesRequest
          /\ \E prev \in {r.prevLogIndex}, last \in {LastIndexOf(r)}, commit \in {r.leaderCommit} :
               Safe!SendEntries(s, p, prev, last, commit)
       \/ /\ r.type = AppendEntriesResponse
          /\ \E i \in {r.matchIndex} : Safe!Acknowledge(s, p, i)

\* The term comes first, and the log before all that is about the log.
Follows(s) ==
  /\ \/ FollowTerm(s)
     \/ SameTerm(s) /\ (FollowBallot(s) \/ FollowLog(s) \/ FollowCounts(s))
     \/ SameTerm(s) /\ SameLog(s) /\ (FollowAgreement(s) \/ FollowOwnAck(s) \/ FollowMarks(s) \/ FollowClaim(s))
  /\ UNCHANGED vars

SafeRaftFollows == \E s \in Server : Follows(s)

BothInit == Init /\ Safe!Init

\* Hypothesis: Raft takes a step only when SafeRaft has caught up.
BothNext == (Next /\ InStep /\ UNCHANGED safeVars) \/ SafeRaftFollows
BothSpec == BothInit /\ [][BothNext]_bothVars

IsStepOfSafeRaft == UNCHANGED safeVars \/ Safe!Next

\* Hypothesis: Raft waits, and SafeRaft takes the steps that it can take.
RaftWaits == BothSpec /\ <>[][SafeRaftFollows]_bothVars /\ \A s \in Server : WF_bothVars(Follows(s))
=============================================================================
