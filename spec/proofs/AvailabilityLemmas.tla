------------------------- MODULE AvailabilityLemmas --------------------------
(***************************************************************************)
(* What the two proofs of availability share.                              *)
(*                                                                         *)
(* Each claim of Kept holds once the cluster is stable.  Each stage holds  *)
(* from some later moment on: by its Rank, by the fairness of its Help, or *)
(* by its proof hints alone.  docs/change-the-spec.md has these rules.  The     *)
(* parameters of a stage range over Working.  A list quotes such a name.   *)
(***************************************************************************)
EXTENDS RaftLemmas, RaftAvailability

\* What safety did not need: a candidate has asked everyone, and counts itself.
CandidatesHaveAsked ==
  \A c \in Server : role[c] = Candidate =>
    /\ c \in votesGranted[c]
    /\ \A p \in Peers(c) : \E m \in Sent(RequestVoteRequest) :
         m.from = c /\ m.to = p /\ m.term = currentTerm[c]

\* A request that begins within what p has acknowledged is accepted.
AcknowledgedFits ==
  \A c, p \in Server, m \in messages :
    role[c] = Leader /\ currentTerm[p] = currentTerm[c] /\ IsRequest(c, p, m) /\ m.prevLogIndex <= matchIndex[c][p]
      => Accepts(p, m)

Shapes       == PlainShapes /\ wentBack \in [Server -> [Server -> BOOLEAN]]
Types        == <<RaftTypes, OnlyRaftMessages>>
Lemmas       == <<RaftInvariant, MajorityLemmas, CandidatesHaveAsked>>
Consequences == <<RaftConsequences, AcknowledgedFits, ReplicationIsEnabled, CommitIsEnabled>>
Steps        == <<RoundIsKept>>
StageServers == Working

AcknowledgedFitsBy     == <<RequestsAreSlices, AcknowledgementsAreTrue, AcknowledgedIsHeld>>
ReplicationIsEnabledBy == <<AcknowledgedFits, LeadersAreRecorded, AcknowledgementsAreTrue, LeaderHasTermLog>>
CommitIsEnabledBy      == <<LargerSetHasMore>>

-----------------------------------------------------------------------------
(* A term above Bound belongs to the working servers *)

IsFresh(s)  == currentTerm[s] > Bound
IsActive(s) == role[s] # Follower
IsOnTop(c)  == \A p \in Working : currentTerm[p] <= currentTerm[c]

FreshlySent(type) == {m \in Sent(type) : m.from \in Working /\ m.term > Bound}

\* The highest term, if it is above Bound, has a candidate or a leader.
TopIsActive == (\E p \in Working : IsFresh(p)) => \E c \in Working : IsActive(c) /\ IsOnTop(c)

\* A leader of such a term leads for as long as it is in that term.
SendersStillLead ==
  \A m \in FreshlySent(AppendEntriesRequest) : currentTerm[m.from] = m.term => role[m.from] = Leader

\* A vote in such a term that is not for c is for a working rival of c, which has asked for votes.
OtherVotesAreForRivals ==
  \A c, p \in Working : IsFresh(p) /\ votedFor[p] \notin {Nil, c} =>
    \E m \in FreshlySent(RequestVoteRequest) : m.from = votedFor[p] /\ m.term = currentTerm[p]

Kept == <<TopIsActive, SendersStillLead, OtherVotesAreForRivals>>

TopIsActiveBy            == <<NoMessageIsAhead, SendersStillLead>>
SendersStillLeadBy       == <<NoMessageIsAhead>>
OtherVotesAreForRivalsBy == <<NoMessageIsAhead>>

-----------------------------------------------------------------------------
(* Timeouts end: an undisturbed server wins, and all follow it, so no timeout comes after that *)

Flag(condition) == IF condition THEN 1 ELSE 0
Below(n, limit) == limit - Min(n, limit)

OldTermsSettle(s)     == ~IsFresh(s) => currentTerm'[s] = currentTerm[s]
OldTermsSettleRank(s) == Below(currentTerm[s], Bound + 1)

\* Rivals that do not work can still take the votes of a term up to Bound.
IsAlone(c) == HasNoRival(c) /\ \E p \in Working : IsFresh(p)

AloneIsOnTop(c) ==
  IsAlone(c) =>
    /\ IsFresh(c) /\ IsActive(c) /\ IsOnTop(c)
    /\ \A p \in Working : currentTerm[p] = currentTerm[c] => votedFor[p] \in {Nil, c}
AloneIsOnTopBy == <<TopIsActive, OtherVotesAreForRivals, LeaderVotedForItself>>

IsChosen(c) == IsAlone(c) /\ WasUndisturbed(c)

ChosenGetsVote(c, p) == IsChosen(c) /\ role[c] = Candidate /\ p # c => \E m \in messages : IsVote(c, p, m)
ChosenGetsVoteBy     == <<"AloneIsOnTop", VoteRequestsAreTrue>>

ChosenCountsVote(c, p) == IsChosen(c) /\ role[c] = Candidate => p \in votesGranted[c]
ChosenCountsVoteBy     == <<"ChosenGetsVote", CandidatesHaveAsked>>

ChosenLeads(c) == IsChosen(c) => role[c] = Leader
ChosenLeadsBy  == <<"AloneIsOnTop", "ChosenCountsVote", LargerSetHasMore>>

ChosenIsFollowed(c, p) == IsChosen(c) /\ p # c => Follows(p, c)
ChosenIsFollowedBy     == <<"AloneIsOnTop", "ChosenLeads", NoMessageIsAhead, LeaderVotedForItself>>

NobodyMayTimeOut ==
  (\E c \in Working : WasUndisturbed(c)) =>
    \A s \in Working : IsFresh(s) => role[s] = Leader \/ HearsHeartbeats(s)
NobodyMayTimeOutBy == <<"ChosenLeads", "ChosenIsFollowed">>

TimeoutsEnd     == ~SomeoneTimesOut
TimeoutsEndLuck == TimeoutsAreRandom
TimeoutsEndRank == 0
TimeoutsEndBy   == <<"OldTermsSettle", NobodyMayTimeOut>>

RolesSettle(s)     == role'[s] = role[s] /\ (IsActive(s) => currentTerm'[s] = currentTerm[s])
RolesSettleRank(s) == Flag(IsActive(s)) + Flag(role[s] = Candidate)
RolesSettleBy      == <<TimeoutsEnd>>

LowerTermsSettle(c, p) ==
  IsActive(c) /\ currentTerm[p] < currentTerm[c] => currentTerm'[p] = currentTerm[p]
LowerTermsSettleRank(c, p) == IF IsActive(c) THEN Below(currentTerm[p], currentTerm[c]) ELSE 0
LowerTermsSettleBy         == <<"RolesSettle">>

NoRoleChangesRank == 0
NoRoleChangesBy   ==
  <<NoMessageIsAhead, TopIsActive, TimeoutsEnd, "OldTermsSettle", "RolesSettle",
    "LowerTermsSettle">>

-----------------------------------------------------------------------------
(* Now that no term or role changes, every candidate has lost, so there is a leader *)

Asked(c, p)     == IsActive(c) /\ p # c => \E m \in messages : IsRequest(c, p, m)
AskedHelp(c, p) == SendsNext(c, p)
AskedBy         == <<NoRoleChanges, CandidatesHaveAsked>>

Informed(c, p) ==
  IsActive(c) /\ p # c =>
    \/ currentTerm[p] = currentTerm[c] /\ (role[c] = Leader => role[p] = Follower)
    \/ \E m \in messages : IsLaterTerm(c, p, m)
InformedHelp(c, p) == RequestArrives(c, p)
InformedBy         == <<NoRoleChanges, "Asked", LeadersAreRecorded>>

Agree(c, p) ==
  IsActive(c) /\ p # c =>
    currentTerm[p] = currentTerm[c] /\ (role[c] = Leader => role[p] = Follower)
AgreeHelp(c, p) == LaterTermArrives(c, p)
AgreeBy         == <<NoRoleChanges, "Informed">>

Voted(c, p) ==
  role[c] = Candidate /\ p # c /\ OwesVote(p, c) => \E m \in messages : IsVote(c, p, m)
VotedHelp(c, p) == RequestArrives(c, p)
VotedBy         == <<NoRoleChanges, "Asked", "Agree", VoteRequestsAreTrue, LeaderVotedForItself>>

Counted(c, p)     == role[c] = Candidate /\ p # c /\ OwesVote(p, c) => p \in votesGranted[c]
CountedHelp(c, p) == VoteArrives(c, p)
CountedBy         == <<NoRoleChanges, "Agree", "Voted", LeaderVotedForItself>>

CountSettles(c) ==
  IsTrueMajority(votesGranted'[c]) /\ role[c] = Candidate => IsTrueMajority(votesGranted[c])
CountSettlesRank(c) == Flag(role[c] = Candidate /\ ~IsTrueMajority(votesGranted[c]))
CountSettlesBy      == <<NoRoleChanges, LargerSetHasMore>>

Beaten(c)     == role[c] = Candidate => ~IsTrueMajority(votesGranted[c])
BeatenHelp(c) == BecomeLeader(c)
BeatenBy      == <<NoRoleChanges, "CountSettles">>

\* Each proof names the help for this stage.
SomeoneLeads   == \E c \in Working : role[c] = Leader
SomeoneLeadsBy == <<NoRoleChanges, "Agree", "Counted", "Beaten", LargeSetsMeet>>

HasLeaderBy == <<SomeoneLeads, "Agree">>

Begun(c)     == role[c] = Leader => LastTerm(c) = currentTerm[c]
BegunHelp(c) == AppendNoOp(c)
BegunBy      == <<NoRoleChanges>>

-----------------------------------------------------------------------------
(* Two numbers that stop changing.  The ranks below need them, since the log may grow for ever. *)

Greatest(S) == CHOOSE i \in S : \A k \in S : k <= i

HasEntry(c) == role[c] = Leader /\ Index <= LastIndex(c)

EntrySettles(c)     == HasEntry(c)' = HasEntry(c)
EntrySettlesRank(c) == Flag(~HasEntry(c))
EntrySettlesBy      == <<NoRoleChanges>>

\* The index of the leader's last entry of another term.
OldEnd(c) == Greatest({0} \cup {i \in 1 .. LastIndex(c) : log[c][i].term # currentTerm[c]})

OldEndStays(c)     == role[c] = Leader => OldEnd(c)' = OldEnd(c)
OldEndStaysRank(c) == 0
OldEndStaysBy      == <<NoRoleChanges>>

\* The first index from Index on that the leader may commit by counting.
Target(c) == Max(Index, OldEnd(c) + 1)

IndexesSettle(s) ==
  /\ commitIndex[s] < Index => commitIndex'[s] = commitIndex[s]
  /\ lastApplied[s] < Index => lastApplied'[s] = lastApplied[s]
  /\ commitIndex'[s] >= commitIndex[s] /\ lastApplied'[s] >= lastApplied[s]
IndexesSettleRank(s) == Below(commitIndex[s], Index) + Below(lastApplied[s], Index)

\* How far the requests reach that c sent before it committed Index.
EarlyRequests(c) == {m \in Sent(AppendEntriesRequest) : m.term = currentTerm[c] /\ m.leaderCommit < Index}
EarlyEnd(c) == Greatest({0} \cup ({LastIndexOf(m) : m \in EarlyRequests(c)} \cap (1 .. LastIndex(c))))

EarlyEndStays(c)     == role[c] = Leader /\ commitIndex[c] >= Index => EarlyEnd(c)' <= EarlyEnd(c)
EarlyEndStaysRank(c) == 0
EarlyEndStaysBy      == <<NoRoleChanges, LeadersAreRecorded, RequestsAreSlices, LeaderHasTermLog>>

-----------------------------------------------------------------------------
(* While the leader waits for a follower, matchIndex stops, and nextIndex stops falling *)

\* First it waits until p has the target, then until p knows that Index is committed.
IsAwaited(c, p) ==
  /\ HasEntry(c) /\ p # c
  /\ IF commitIndex[c] < Index THEN matchIndex[c][p] < Target(c) ELSE commitIndex[p] < Index

\* Beyond this index, p has acknowledged a request that ends the wait.
Limit(c, p) == IF commitIndex[c] < Index THEN Target(c) ELSE Max(Max(Index, LastIndex(p)), EarlyEnd(c))

WaitSettles(c, p)     == IsAwaited(c, p)' = IsAwaited(c, p)
WaitSettlesRank(c, p) == Flag(IsAwaited(c, p))
WaitSettlesBy         == <<NoRoleChanges, "EntrySettles", "OldEndStays", "IndexesSettle">>

LimitStays(c, p)     == IsAwaited(c, p) => Limit(c, p)' <= Limit(c, p)
LimitStaysRank(c, p) == 0
LimitStaysBy         ==
  <<NoRoleChanges, "Agree", "OldEndStays", "IndexesSettle", "EarlyEndStays", RequestsAreSlices, LeaderHasTermLog>>

MatchSettles(c, p)     == IsAwaited(c, p) => matchIndex'[c][p] = matchIndex[c][p]
MatchSettlesRank(c, p) == IF IsAwaited(c, p) THEN Below(matchIndex[c][p], Limit(c, p)) ELSE 0
MatchSettlesBy         ==
  <<NoRoleChanges, "Agree", "WaitSettles", "LimitStays", AcknowledgementsAreTrue, AcknowledgedIsHeld>>

GoingBackEnds(c, p)     == IsAwaited(c, p) => wentBack'[c][p] = wentBack[c][p]
GoingBackEndsRank(c, p) == Flag(IsAwaited(c, p) /\ ~wentBack[c][p])
GoingBackEndsBy         == <<"WaitSettles", "MatchSettles">>

NextStopsFalling(c, p)     == IsAwaited(c, p) => nextIndex'[c][p] >= nextIndex[c][p]
NextStopsFallingRank(c, p) == IF IsAwaited(c, p) /\ wentBack[c][p] THEN nextIndex[c][p] ELSE 0
NextStopsFallingBy         == <<NoRoleChanges, "WaitSettles", "MatchSettles", "GoingBackEnds">>

-----------------------------------------------------------------------------
(* The answer to a probe would move one of the two.  So that follower has the whole log. *)

IsBehind(c, p) == IsAwaited(c, p) /\ matchIndex[c][p] < LastIndex(c)

StaysBehind(c, p) ==
  /\ IsBehind(c, p)' = IsBehind(c, p)
  /\ IsBehind(c, p) => matchIndex'[c][p] = matchIndex[c][p] /\ nextIndex'[c][p] >= nextIndex[c][p]
StaysBehindRank(c, p) == Flag(~IsBehind(c, p))
StaysBehindBy         == <<NoRoleChanges, "WaitSettles", "MatchSettles", "NextStopsFalling">>

Probed(c, p)     == IsBehind(c, p) => \E m \in messages : IsProbe(c, p, m)
ProbedHelp(c, p) == SendsNext(c, p)
ProbedBy         == <<NoRoleChanges, "StaysBehind">>

Answered(c, p)     == IsBehind(c, p) => \E m \in messages : IsAnswer(c, p, m)
AnsweredHelp(c, p) == ProbeArrives(c, p)
AnsweredBy         == <<NoRoleChanges, "StaysBehind", "Agree", "Probed", AcknowledgedFits, MatchIndexIsTrue>>

CaughtUp(c, p)     == ~IsBehind(c, p)
CaughtUpHelp(c, p) == AnswerArrives(c, p)
CaughtUpBy         == <<NoRoleChanges, "StaysBehind", "Answered", AcknowledgementsAreTrue, LeaderHasTermLog>>

-----------------------------------------------------------------------------
(* The entry is committed, and all apply it *)

OnMajority(c) ==
  HasEntry(c) /\ commitIndex[c] < Index =>
    /\ Target(c) \in 1 .. LastIndex(c) /\ log[c][Target(c)].term = currentTerm[c]
    /\ IsTrueMajority(HoldersOf(c, Target(c)))
OnMajorityBy == <<"Begun", "CaughtUp", LargerSetHasMore>>

Decided(c)     == HasEntry(c) => commitIndex[c] >= Index
DecidedHelp(c) == Advances(c)
DecidedBy      == <<"EntrySettles", "IndexesSettle", "OnMajority", LargerSetHasMore>>

Announced(c, p)     == HasEntry(c) /\ p # c /\ commitIndex[p] < Index => \E m \in messages : IsCommitNews(c, p, m)
AnnouncedHelp(c, p) == SendsNext(c, p)
AnnouncedBy         == <<NoRoleChanges, "EntrySettles", "IndexesSettle", "CaughtUp", "Decided">>

Learned(c, p)     == HasEntry(c) => commitIndex[p] >= Index
LearnedHelp(c, p) == CommitNewsArrives(c, p)
LearnedBy         ==
  <<"EntrySettles", "IndexesSettle", "Agree", "Decided", "Announced", AcknowledgedFits, RequestsAreSlices, LeaderHasTermLog>>

Applied(c, p)     == HasEntry(c) => lastApplied[p] >= Index
AppliedHelp(c, p) == Applies(p)
AppliedBy         == <<"EntrySettles", "IndexesSettle", "Learned">>

IsAvailableBy == <<HasLeader, "Applied", StateMachineSafety>>

\* A working server acknowledged each committed entry, so none is committed in a term above the leader's.
LeaderHasCommitted(c) == LeadsAll(c) /\ Index \in 1 .. Len(committed) => HasEntry(c)
LeaderHasCommittedBy  ==
  <<LargeSetsMeet, CommittedWasCounted, HoldersAreMajority, CommitsWereAcknowledged, AcknowledgementsAreTrue,
    LaterLeadersHaveCommitted, LeadersAreRecorded, LeaderHasTermLog>>

CommittedIsAppliedBy == <<HasLeader, "LeaderHasCommitted", "Applied", StateMachineSafety>>

StagesBeforeLeader ==
  <<"OldTermsSettle", "AloneIsOnTop", "ChosenGetsVote", "ChosenCountsVote", "ChosenLeads", "ChosenIsFollowed",
    NobodyMayTimeOut, TimeoutsEnd, "RolesSettle", "LowerTermsSettle", NoRoleChanges,
    "Asked", "Informed", "Agree", "Voted", "Counted", "CountSettles", "Beaten">>

StagesWithLeader ==
  <<HasLeader, "Begun", "EntrySettles", "OldEndStays", "IndexesSettle", "EarlyEndStays",
    "WaitSettles", "LimitStays", "MatchSettles", "GoingBackEnds", "NextStopsFalling",
    "StaysBehind", "Probed", "Answered", "CaughtUp",
    "OnMajority", "Decided", "Announced", "Learned", "Applied", IsAvailable,
    "LeaderHasCommitted", CommittedIsApplied>>
=============================================================================
