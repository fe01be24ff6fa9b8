------------------------------ MODULE MCLeases ------------------------------
(***************************************************************************)
(* RaftLeases within bounds.  Each leader commits one empty entry.  Time   *)
(* and restarts have no bound.                                             *)
(*                                                                         *)
(* The messages of leases and TimeoutNow may be lost, or take any time.  A *)
(* request for a vote or with entries reaches one server, and is answered  *)
(* before anything else happens.                                           *)
(***************************************************************************)
EXTENDS RaftLeases, TLC

CONSTANTS
  s1, s2, s3,
  Candidates,  \* by term: the servers that may campaign in it
  LeaseTerms,  \* the terms whose leaders ask for leases
  MaxRound,
  Restarters,  \* the servers that may restart
  Successors   \* those to which the leader of term 1 may hand over

modelVars == <<vars, readVars, leaseVars>>

LowestNextIndex(s, match) == {match + 1}

MayBeLate(m) == m.type \in {ConfirmLeadershipRequest, ConfirmLeadershipResponse, TimeoutNow}

\* For Send: a reply replaces its request.
SendAndDrop(sent) ==
  LET IsAnswered(m) == \E reply \in sent : reply.type = ConfirmLeadershipResponse /\ m.type = ConfirmLeadershipRequest
  IN  messages' = {m \in messages : MayBeLate(m) /\ ~IsAnswered(m)} \cup sent

Urgent == {m \in messages : ~MayBeLate(m)}

HasTurn(s) == currentTerm[s] < Len(Candidates) /\ s \in Candidates[currentTerm[s] + 1]

\* What a server does as soon as it can.
CanWin(s)    == role[s] = Candidate /\ IsMajority(votesGranted[s])
CanAppend(s) == role[s] = Leader /\ LastTerm(s) < currentTerm[s]
CanCommit(s) == role[s] = Leader /\ commitIndex[s] < LastIndex(s) /\ IsMajority(HoldersOf(s, LastIndex(s)))
CanApply(s)  == role[s] = Leader /\ lastApplied[s] < commitIndex[s]

IsBusy == Urgent # {} \/ \E s \in Server : CanWin(s) \/ CanAppend(s) \/ CanCommit(s) \/ CanApply(s)

CountVote(s, m)   == HandleRequestVoteResponse(s, m) /\ KeepsTimers(s)
BeginTerm(s)      == AppendNoOp(s) /\ KeepsTimers(s)
SendLog(s, p)     == matchIndex[s][p] < LastIndex(s) /\ SendAppendEntries(s, p, 0, LastIndex(s)) /\ KeepsTimers(s)
TakeEntries(s, m) == HandleAppendEntriesRequest(s, m) /\ KeepsTimers(s)
CountAck(s, m)    == HandleAppendEntriesResponse(s, m) /\ KeepsTimers(s)
CommitLog(s)      == AdvanceCommitIndex(s, LastIndex(s)) /\ KeepsTimers(s)
ApplyLog(s)       == CanApply(s) /\ Apply(s, commitIndex[s]) /\ KeepsTimers(s)

ModelNext ==
  IF IsBusy
  THEN \/ \E m \in Urgent : HearCandidate(m.to, m) \/ CountVote(m.to, m) \/ TakeEntries(m.to, m) \/ CountAck(m.to, m)
       \/ \E s \in Server : Win(s) \/ BeginTerm(s) \/ CommitLog(s) \/ ApplyLog(s)
  ELSE \/ Tick
       \/ \E s \in Server :
            \/ HasTurn(s) /\ Campaign(s)
            \/ \E p \in Peers(s) : SendLog(s, p)
            \/ currentTerm[s] \in LeaseTerms /\ round[s] < MaxRound /\ AskForLease(s)
            \/ ReadUnderLease(s)
            \/ s \in Restarters /\ Reboot(s)
            \/ \E p \in Successors : currentTerm[s] = 1 /\ handedOver = {} /\ HandOver(s, p)
       \/ \E m \in messages : GrantLease(m.to, m) \/ CountGrant(m.to, m) \/ (HasTurn(m.to) /\ TakeOver(m.to, m))

ModelSpec == LeasesInit /\ [][ModelNext]_modelVars

\* The clock of s jumps ahead, and its promise ends at once.  No bound on the drift allows that.
ClockJumps(s) ==
  /\ ~IsBusy
  /\ silentFor' = [silentFor EXCEPT ![s] = 0]
  /\ UNCHANGED <<vars, readVars, leaseLeft, handedOver, invited>>

WrongClockNext == ModelNext \/ \E s \in Server : ClockJumps(s)
WrongClockSpec == LeasesInit /\ [][WrongClockNext]_modelVars

\* For MayBeLate: a request for a vote may take any time too.  Its rejection then has a later term.
VoteRequestsToo(m) == m.type \in {ConfirmLeadershipRequest, ConfirmLeadershipResponse, RequestVoteRequest}

LateRequestsNext == ModelNext \/ (~IsBusy /\ \E m \in messages : HearCandidate(m.to, m))
LateRequestsSpec == LeasesInit /\ [][LateRequestsNext]_modelVars

-----------------------------------------------------------------------------
(* What the configurations choose from *)

Anybody    == <<Server, Server>>
TwoTerms   == <<{s1}, {s3}>>
ThreeTerms == <<{s1}, {s2}, {s3}>>
WithRival  == <<{s1, s2}, {s3}>>
Renamings  == Permutations(Server)

\* The rules, forgotten.
Always(s)          == TRUE
AlwaysWith(s, any) == TRUE
NoSilence(s)       == 0
OfAnyRound(s, r)   == {s} \cup {p \in Peers(s) : confirmedRound[s][p] > 0}

FromAnswer(s, m) ==
  [r \in 1 .. Len(leaseLeft[s]) |->
     IF r = m.round /\ confirmedRound[s][m.from] < r THEN LongestLease ELSE leaseLeft[s][r]]
=============================================================================
