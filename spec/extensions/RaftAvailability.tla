-------------------------- MODULE RaftAvailability ---------------------------
(***************************************************************************)
(* When Raft is available (sections 2 and 5.6), for any number of servers. *)
(* This module has the five hypotheses and the promises.  The theorems are *)
(* in proofs/AvailabilityProof.tla.                                        *)
(*                                                                         *)
(* At first, anything may happen that Raft.tla allows.  The hypotheses say *)
(* that the cluster is stable from some moment on.  Even then, timeouts    *)
(* may overlap, and votes may split any number of times.                   *)
(***************************************************************************)
EXTENDS RaftProperties

CONSTANTS
  Working,  \* any majority: the servers that work and reach each other once the cluster is stable
  Bound,    \* any number that none of their terms exceeds at that moment
  Index     \* any index of the log; only the promises use it

ASSUME WorkingIsMajority == Working \subseteq Server /\ IsTrueMajority(Working)
ASSUME BoundsAreNumbers  == Bound \in Nat /\ Index \in Nat

VARIABLE
  \* History, for hypothesis 4.
  wentBack  \* [c][p]: whether the leader c has lowered nextIndex for p since matchIndex last rose

allVars == <<vars, wentBack>>

\* This gives `wentBack` its value after any step.  It forbids no step.
TrackWentBack ==
  wentBack' = [c \in Server |-> [p \in Server |->
                /\ role[c] = Leader /\ matchIndex'[c][p] = matchIndex[c][p]
                /\ wentBack[c][p] \/ nextIndex'[c][p] < nextIndex[c][p]]]

TrackedInit == Init /\ wentBack = [c \in Server |-> [p \in Server |-> FALSE]]
TrackedNext == Next /\ TrackWentBack

\* Raft.tla with that history.
TrackedSpec == TrackedInit /\ [][TrackedNext]_allVars

-----------------------------------------------------------------------------
(***************************************************************************)
(* Hypothesis 1: a majority works.  Its servers do not restart any more.   *)
(* The others may take any step, and their messages may arrive for ever,   *)
(* but none with a term above Bound.                                       *)
(***************************************************************************)

\* Hypothesis 1: when the cluster becomes stable, no working server has a term above Bound.
TermsAreBounded == \A s \in Working : currentTerm[s] <= Bound

\* Hypothesis 1: from then on, no working server restarts.
MayRestart(s) == s \notin Working

\* Hypothesis 1: no term above Bound reaches them from the other servers.
IsHeard(m) == m.from \in Working \/ m.term <= Bound

-----------------------------------------------------------------------------
(***************************************************************************)
(* Hypothesis 2: heartbeats come more often than timeouts.  So a working   *)
(* follower does not time out while it follows a working leader.  At any   *)
(* other moment it may, and a candidate always may.                        *)
(*                                                                         *)
(* Hypothesis 3 comes last, because it uses definitions of hypothesis 5.   *)
(***************************************************************************)

\* p has answered a request of the leader c, with success or not, in the term of c.
HasAnsweredLeader(p, c) ==
  \E m \in messages :
    m.type = AppendEntriesResponse /\ m.from = p /\ m.to = c /\ m.term = currentTerm[c]

Follows(p, c) ==
  /\ role[c] = Leader /\ role[p] = Follower /\ currentTerm[p] = currentTerm[c]
  /\ HasAnsweredLeader(p, c)

\* Hypothesis 2: a working server does not time out while this holds.
HearsHeartbeats(p) == \E c \in Working : Follows(p, c)

-----------------------------------------------------------------------------
(***************************************************************************)
(* Hypothesis 4: a leader lowers nextIndex after a rejection, and does     *)
(* not raise it again until matchIndex rises.  Otherwise nextIndex is as   *)
(* free as in Raft.tla.  So a leader may pipeline: it may raise nextIndex  *)
(* when it sends.                                                          *)
(***************************************************************************)

\* m rejects a request that began between matchIndex and nextIndex.  A rejection that shows a log
\* shorter than matchIndex is out of date.
RefusesPending(c, m) ==
  /\ m.term = currentTerm[c] /\ ~m.success
  /\ matchIndex[c][m.from] < m.prevLogIndex /\ m.prevLogIndex < nextIndex[c][m.from]
  /\ matchIndex[c][m.from] <= m.lastLogIndex

\* Hypothesis 4: a working leader lowers nextIndex after a rejection.
GoesBack(c, m) == RefusesPending(c, m) => nextIndex'[c][m.from] < nextIndex[c][m.from]

\* Hypothesis 4: it does not raise it again until matchIndex rises.
StaysBack(c, p) ==
  wentBack[c][p] /\ matchIndex'[c][p] = matchIndex[c][p] => nextIndex'[c][p] <= nextIndex[c][p]

-----------------------------------------------------------------------------
(* The steps of a stable cluster: those of Next, with hypotheses 1, 2 and 4 as guards *)

StableTimeout(s) == Timeout(s) /\ (s \in Working => ~HearsHeartbeats(s))

StableReceive(s, m) ==
  \/ HandleRequestVoteRequest(s, m)
  \/ HandleRequestVoteResponse(s, m)
  \/ HandleAppendEntriesRequest(s, m)
  \/ /\ HandleAppendEntriesResponse(s, m)
     /\ s \in Working /\ role'[s] = Leader => GoesBack(s, m) /\ StaysBack(s, m.from)

StableSend(s, p, prevLogIndex, count) ==
  SendAppendEntries(s, p, prevLogIndex, count) /\ (s \in Working => StaysBack(s, p))

StableStep(s) ==
  \/ StableTimeout(s)
  \/ \E m \in messages : (s \in Working => IsHeard(m)) /\ StableReceive(s, m)
  \/ BecomeLeader(s)
  \/ \E command \in Command : ClientRequest(s, command)
  \/ AppendNoOp(s)
  \/ \E p \in Peers(s), prevLogIndex \in 0 .. LastIndex(s) :
       \E count \in 0 .. (LastIndex(s) - prevLogIndex) : StableSend(s, p, prevLogIndex, count)
  \/ \E index \in 1 .. LastIndex(s) : AdvanceCommitIndex(s, index)
  \/ \E index \in 1 .. LastIndex(s) : Apply(s, index)
  \/ MayRestart(s) /\ Restart(s)

StableNext == (\E s \in Server : StableStep(s)) /\ TrackWentBack

BecomesStable == <>(TermsAreBounded /\ [][StableNext]_allVars)

-----------------------------------------------------------------------------
(***************************************************************************)
(* Hypothesis 5: the working servers do what they can do, and what they    *)
(* keep sending to each other arrives.  All of this is weak fairness.  No  *)
(* single message must arrive, only one of a kind.  Below, c is a          *)
(* candidate or a leader, and p is another server.                         *)
(***************************************************************************)

\* The log of c is at least as up-to-date as that of p (section 5.4.1).
KnowsAsMuch(c, p) ==
  \/ LastTerm(c) > LastTerm(p)
  \/ LastTerm(c) = LastTerm(p) /\ LastIndex(c) >= LastIndex(p)

\* p can vote for c, in a term from which no leader can be heard.
OwesVote(p, c) ==
  /\ votedFor[p] \in {Nil, c}
  /\ KnowsAsMuch(c, p)
  /\ \A m \in messages : m.type = AppendEntriesRequest /\ IsHeard(m) => m.term # currentTerm[c]

\* The candidate c has had the answers of all working servers, and they are not enough.
HasLost(c) ==
  /\ ~IsTrueMajority(votesGranted[c])
  /\ \A p \in Working \ {c} :
       currentTerm[p] = currentTerm[c] /\ (OwesVote(p, c) => p \in votesGranted[c])

\* Only a timeout can help now, so fairness asks for one.  This forbids no earlier timeout.
NeedsTimeout == \A c \in Working : role[c] # Leader /\ (role[c] = Candidate => HasLost(c))

\* A request of the present role and term of c.
IsRequest(c, p, m) ==
  /\ m.from = c /\ m.to = p /\ m.term = currentTerm[c] /\ role[c] # Follower
  /\ m.type = IF role[c] = Leader THEN AppendEntriesRequest ELSE RequestVoteRequest

\* A request that reaches beyond matchIndex.  While p lacks entries, each one from nextIndex does.
IsProbe(c, p, m) ==
  /\ role[c] = Leader /\ IsRequest(c, p, m)
  /\ m.prevLogIndex < nextIndex[c][p] /\ LastIndexOf(m) > matchIndex[c][p]

\* A request with more committed than p knows, while p has acknowledged the whole log.
IsCommitNews(c, p, m) ==
  /\ role[c] = Leader /\ IsRequest(c, p, m) /\ matchIndex[c][p] = LastIndex(c)
  /\ Min(m.leaderCommit, m.prevLogIndex) > commitIndex[p]

\* A response that shows c a later term.
IsLaterTerm(c, p, m) ==
  /\ m.from = p /\ m.to = c /\ m.term > currentTerm[c] /\ role[c] # Follower
  /\ m.type = IF role[c] = Leader THEN AppendEntriesResponse ELSE RequestVoteResponse

\* A vote for c in its present election.
IsVote(c, p, m) ==
  /\ m.from = p /\ m.to = c /\ m.term = currentTerm[c] /\ role[c] = Candidate
  /\ m.type = RequestVoteResponse /\ m.voteGranted

\* The answer to a probe.
IsAnswer(c, p, m) ==
  /\ m.from = p /\ m.to = c /\ m.term = currentTerm[c] /\ role[c] = Leader
  /\ m.type = AppendEntriesResponse
  /\ IF m.success THEN m.matchIndex > matchIndex[c][p] ELSE RefusesPending(c, m)

RequestArrives(c, p)    == \E m \in messages : IsRequest(c, p, m) /\ StableReceive(p, m)
ProbeArrives(c, p)      == \E m \in messages : IsProbe(c, p, m) /\ StableReceive(p, m)
CommitNewsArrives(c, p) == \E m \in messages : IsCommitNews(c, p, m) /\ StableReceive(p, m)
LaterTermArrives(c, p)  == \E m \in messages : IsLaterTerm(c, p, m) /\ StableReceive(c, m)
AnswerArrives(c, p)     == \E m \in messages : IsAnswer(c, p, m) /\ StableReceive(c, m)
VoteArrives(c, p)       == \E m \in messages : IsVote(c, p, m) /\ OwesVote(p, c) /\ StableReceive(c, m)

\* The leader sends from nextIndex: at least one entry, if it has one there.
SendsNext(c, p) ==
  LET rest == LastIndex(c) + 1 - nextIndex[c][p]
  IN  \E count \in Min(1, rest) .. rest : StableSend(c, p, nextIndex[c][p] - 1, count)

ElectionBegins == \E s \in Working : Timeout(s) /\ NeedsTimeout
Advances(s)    == \E index \in 1 .. LastIndex(s) : AdvanceCommitIndex(s, index)
Applies(s)     == \E index \in (lastApplied[s] + 1) .. LastIndex(s) : Apply(s, index)

\* While A is possible, it happens again and again.  A stuttering A step counts.  So this
\* is weaker than WF_vars(A), which would force every message of the kind to arrive.
IsDue(A) == ~ENABLED (A /\ vars' = vars)
Fair(A)  == WF_vars(IsDue(A) /\ A)

\* Hypothesis 5: working servers do what they can do, and what they keep sending arrives.
Fairness ==
  /\ Fair(ElectionBegins)
  /\ \A s \in Working :
       Fair(BecomeLeader(s)) /\ Fair(AppendNoOp(s)) /\ Fair(Advances(s)) /\ Fair(Applies(s))
  /\ \A c, p \in Working :
       /\ Fair(SendsNext(c, p))
       /\ Fair(RequestArrives(c, p)) /\ Fair(LaterTermArrives(c, p)) /\ Fair(VoteArrives(c, p))
       /\ Fair(ProbeArrives(c, p)) /\ Fair(AnswerArrives(c, p)) /\ Fair(CommitNewsArrives(c, p))

-----------------------------------------------------------------------------
(***************************************************************************)
(* Hypothesis 3: timeouts are random.  If they go on for ever, then again  *)
(* and again a server with the best log is undisturbed: its election has   *)
(* no rival, and runs to its end before the next timeout.  All other       *)
(* elections may be split or cut short.                                    *)
(*                                                                         *)
(* This says when a timeout comes.  It does not say that a vote is         *)
(* granted, or that the election is won.  That follows from the rules.     *)
(***************************************************************************)

TimesOut(s) == role'[s] = Candidate /\ currentTerm'[s] > currentTerm[s]

SomeoneTimesOut == \E s \in Working : TimesOut(s)

HasBestLog(c) == \A p \in Working : KnowsAsMuch(c, p)

\* c has timed out into its present term.  No other working server has, nor into a later term.
HasNoRival(c) ==
  /\ votedFor[c] = c
  /\ \A m \in messages :
       m.type = RequestVoteRequest /\ m.from \in Working \ {c} => m.term < currentTerm[c]

\* p has answered the candidate c, with a vote or a rejection: a repeat of the request would send nothing new.
HasAnsweredCandidate(p, c) ==
  \E m \in messages :
    IsRequest(c, p, m) /\ ENABLED (HandleRequestVoteRequest(p, m) /\ messages' \subseteq messages)

\* The requests of c have reached all working servers.  Any votes have come back, and c has acted
\* on them.  If c leads, a first request of that role has reached them too.
HasHadTime(c) ==
  /\ ~ENABLED BecomeLeader(c)
  /\ \A p \in Working \ {c} :
       /\ role[c] = Candidate => HasAnsweredCandidate(p, c)
       /\ \A m \in messages : IsVote(c, p, m) => p \in votesGranted[c]
       /\ role[c] = Leader => HasAnsweredLeader(p, c)

WasUndisturbed(c) == HasBestLog(c) /\ HasNoRival(c) /\ HasHadTime(c)

\* A timeout that comes only after such an election.
LateTimeout == SomeoneTimesOut /\ \E c \in Working : WasUndisturbed(c)

\* Hypothesis 3: if timeouts go on for ever, a server with the best log is undisturbed again and again.
TimeoutsAreRandom == []<><<SomeoneTimesOut>>_allVars => []<><<LateTimeout>>_allVars

Hypotheses == TrackedSpec /\ BecomesStable /\ TimeoutsAreRandom /\ Fairness

-----------------------------------------------------------------------------
(* The promises.  Each holds from some moment on, for ever. *)

\* c leads, and all other working servers follow it.
LeadsAll(c) ==
  /\ role[c] = Leader
  /\ \A p \in Working \ {c} : role[p] = Follower /\ currentTerm[p] = currentTerm[c]

HasLeader == \E c \in Working : LeadsAll(c)

NoRoleChanges == \A s \in Working : role'[s] = role[s] /\ currentTerm'[s] = currentTerm[s]

\* All working servers have applied the log of their leader up to Index, if it is that long.  So
\* every command that this leader takes is executed.
IsAvailable ==
  \E c \in Working :
    /\ LeadsAll(c)
    /\ Index <= LastIndex(c) =>
         \A p \in Working : lastApplied[p] >= Index /\ \A i \in 1 .. Index : log[p][i] = log[c][i]

\* All working servers have applied the entry at Index, if any leader has ever committed it.
CommittedIsApplied ==
  Index \in 1 .. Len(committed) => \A p \in Working : lastApplied[p] >= Index /\ HoldsCommitted(p, Index)

-----------------------------------------------------------------------------
(***************************************************************************)
(* The steps of the round that commits the entry at Index are enabled, one *)
(* after the other.  This needs no hypothesis.  It does not say that the   *)
(* steps are taken, or how long they take.  Working is any majority here.  *)
(***************************************************************************)

\* The action A is possible, and each way to take it makes the goal true.
Achieves(A, goal) == ENABLED A /\ ~ENABLED (A /\ ~goal')

\* c leads, and has an entry of its own term at Index.
HasOwnEntry(c) ==
  role[c] = Leader /\ Index \in 1 .. LastIndex(c) /\ log[c][Index].term = currentTerm[c]

\* p has acknowledged all that c has sent to it.
IsCaughtUp(c, p) == nextIndex[c][p] = matchIndex[c][p] + 1

CarriesEntry(c, p, m) ==
  /\ role[c] = Leader /\ IsRequest(c, p, m)
  /\ m.prevLogIndex <= matchIndex[c][p] /\ LastIndexOf(m) >= Index

AcknowledgesEntry(c, p, m) ==
  /\ m.type = AppendEntriesResponse /\ m.from = p /\ m.to = c /\ m.term = currentTerm[c]
  /\ m.success /\ m.matchIndex >= Index

EntryIsSent(c, p)         == \E m \in messages : CarriesEntry(c, p, m)
EntryIsAcknowledged(c, p) == \E m \in messages : AcknowledgesEntry(c, p, m)
EntryIsCounted(c, p)      == matchIndex[c][p] >= Index

SendsRest(c, p) == SendAppendEntries(c, p, nextIndex[c][p] - 1, LastIndex(c) + 1 - nextIndex[c][p])

TakesEntry(c, p) == \E m \in messages : CarriesEntry(c, p, m) /\ HandleAppendEntriesRequest(p, m)

TakesAcknowledgement(c, p) ==
  \E m \in messages : AcknowledgesEntry(c, p, m) /\ HandleAppendEntriesResponse(c, m)

\* For a follower that is caught up, three steps are enabled in turn: the leader sends one request,
\* the follower acknowledges it, and the leader counts that follower.
ReplicationIsEnabled ==
  \A c \in Server : \A p \in Peers(c) : HasOwnEntry(c) =>
    /\ IsCaughtUp(c, p) => Achieves(SendsRest(c, p), EntryIsSent(c, p))
    /\ EntryIsSent(c, p) /\ currentTerm[p] = currentTerm[c] => Achieves(TakesEntry(c, p), EntryIsAcknowledged(c, p))
    /\ EntryIsAcknowledged(c, p) => Achieves(TakesAcknowledgement(c, p), EntryIsCounted(c, p))

\* No step of any server undoes a part of the round, as long as c leads.
RoundIsKept ==
  \A c, p \in Server : HasOwnEntry(c) /\ role'[c] = Leader =>
    /\ HasOwnEntry(c)'
    /\ EntryIsSent(c, p) => EntryIsSent(c, p)'
    /\ EntryIsAcknowledged(c, p) => EntryIsAcknowledged(c, p)'
    /\ EntryIsCounted(c, p) => EntryIsCounted(c, p)'

\* Once it has counted a majority, the leader's step that commits is enabled, in any state of the others.
CommitIsEnabled ==
  \A c \in Working :
    HasOwnEntry(c) /\ commitIndex[c] < Index /\ (\A p \in Working \ {c} : EntryIsCounted(c, p))
      => Achieves(AdvanceCommitIndex(c, Index), commitIndex[c] >= Index)
=============================================================================
