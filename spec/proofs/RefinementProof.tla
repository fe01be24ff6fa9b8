--------------------------- MODULE RefinementProof ---------------------------
(***************************************************************************)
(* Raft.tla refines SafeRaft.tla.  In the joint specification, SafeRaft    *)
(* takes only its own steps, and it always catches up with Raft.  So each  *)
(* behavior of Raft has a behavior of SafeRaft that passes through the     *)
(* same terms, votes, roles and logs, and makes the same claims.           *)
(*                                                                         *)
(* The invariant says that each difference between the two has evidence    *)
(* that SafeRaft accepts.  The stages say that the differences end.        *)
(***************************************************************************)
EXTENDS RaftLemmas, RaftRefinesSafeRaft

THEOREM TakesOwnSteps == BothSpec => []IsValidInstance /\ [][IsStepOfSafeRaft]_safeVars

THEOREM CatchesUp == RaftWaits => <>[]InStep

-----------------------------------------------------------------------------
(* Types, and what holds of SafeRaft alone *)

SafeShapes ==
  /\ sMessages \in SUBSET (Envelope \cup
                           [type : STRING, from : Server, to : Server, term : Nat, lastLogIndex : Nat,
                            lastLogTerm : Nat, prevLogIndex : Nat, prevLogTerm : Nat,
                            entries : Seq(Safe!Entry), leaderCommit : Nat, matchIndex : Nat,
                            commit : Nat, commitTerm : Nat])
  /\ sTerm       \in [Server -> Nat]
  /\ sVote       \in [Server -> Server \cup {Nil}]
  /\ sRole       \in [Server -> STRING]
  /\ sLog        \in [Server -> Seq(Safe!Entry)]
  /\ sPromised   \in [Server -> Nat]
  /\ sAgreed     \in [Server -> Nat]
  /\ sCommit     \in [Server -> Nat]
  /\ sApplied    \in [Server -> Nat]
  /\ sVotes      \in [Server -> SUBSET Server]
  /\ sMatch      \in [Server -> [Server -> Nat]]
  /\ sCampaigned \in [Server -> Nat]
  /\ sShown      \in [Server -> [term : Nat, vote : Server \cup {Nil}]]
  /\ sLastLed    \in [Server -> [term : Nat, log : Seq(Safe!Entry), commitIndex : Nat]]
  /\ sElections  \in SUBSET [term : Nat, leader : Server]
  /\ sCommitted  \in Seq([term : Nat, entry : Safe!Entry])
  /\ sExits      \in [back : SUBSET Nat, early : SUBSET Nat]

NeverChanges(entries) == \A i \in 1 .. Len(entries) : entries[i].configuration = AllVote

SafeMessageTypes ==
  \A m \in sMessages :
    /\ m.from \in Server /\ m.to \in Server /\ m.type \in {"Ask", "Vote", "Entries", "Ack"}
    /\ m.type = "Ask" => {"lastLogIndex", "lastLogTerm"} \subseteq DOMAIN m
    /\ m.type = "Ack" => "matchIndex" \in DOMAIN m
    /\ m.type = "Entries" =>
         /\ {"prevLogIndex", "prevLogTerm", "entries", "leaderCommit"} \subseteq DOMAIN m
         /\ m.prevLogIndex \in Nat /\ NeverChanges(m.entries)

SafeServerTypes ==
  \A s \in Server :
    /\ NeverChanges(sLog[s]) /\ sPromised[s] \in Nat /\ sCommit[s] \in Nat /\ sAgreed[s] \in 0 .. Len(sLog[s])
    /\ \A p \in Server : sMatch[s][p] \in Nat

SafeRolesAreTrue ==
  \A s \in Server :
    /\ sCampaigned[s] <= sTerm[s]
    /\ sVote[s] = s => s \in sVotes[s]
    /\ sRole[s] = Leader => sAgreed[s] = Len(sLog[s])

-----------------------------------------------------------------------------
(* Two facts of Raft about a request that a server accepts *)

RequestsMatchLogs ==
  \A s \in Server, m \in Sent(AppendEntriesRequest) : \A k \in 1 .. Len(m.entries) :
    m.prevLogIndex + k <= LastIndex(s) =>
      LET own == log[s][m.prevLogIndex + k]
      IN  /\ own.term = m.entries[k].term => own.command = m.entries[k].command
          /\ currentTerm[s] <= m.term /\ m.prevLogIndex + k <= commitIndex[s] => own.term = m.entries[k].term

WinnerHasNoOwnEntry ==
  \A s \in Server : role[s] = Candidate /\ IsTrueMajority(votesGranted[s]) => LastTerm(s) < currentTerm[s]

-----------------------------------------------------------------------------
(* Each difference has its evidence *)

BallotCanFollow ==
  \A s \in Server :
    /\ sTerm[s] <= currentTerm[s]
    /\ SameTerm(s) => sVote[s] \in {Nil, votedFor[s]}
    /\ role[s] = Candidate /\ ~(SameTerm(s) /\ sRole[s] = Candidate) => sCampaigned[s] < currentTerm[s]
    /\ role[s] = Leader => SameTerm(s) /\ sRole[s] # Follower

WinCanFollow ==
  \A s \in Server : role[s] = Leader /\ sRole[s] # Leader =>
    /\ sRole[s] = Candidate /\ IsTrueMajority(sVotes[s])
    /\ Len(sLog[s]) = LastIndex(s) /\ LastTerm(s) < currentTerm[s]

CountsCanFollow ==
  \A s, p \in Server : p # s =>
    /\ role[s] = Candidate /\ p \in votesGranted[s] => \E m \in sMessages : IsFor(s, m, "Vote") /\ m.from = p
    /\ role[s] = Leader /\ matchIndex[s][p] > 0 => \E m \in sMessages : IsAck(s, p, m)

CommandsAgree ==
  \A s \in Server : \A i \in 1 .. Min(Len(sLog[s]), LastIndex(s)) :
    sLog[s][i].term = log[s][i].term => sLog[s][i].command = log[s][i].command

\* Only a follower has a conflict, and only after its commit index.
ConflictsAreLate ==
  \A s \in Server :
    /\ \A i \in Nat : Differs(s, i) => role[s] = Follower
    /\ Len(sLog[s]) > LastIndex(s) => HasConflict(s)

AppendCanFollow ==
  \A s \in Server : role[s] # Follower /\ Len(sLog[s]) < LastIndex(s) =>
    role[s] = Leader /\ Len(sLog[s]) + 1 = LastIndex(s) /\ LastTerm(s) = currentTerm[s]

EntriesCanFollow ==
  \A s \in Server : role[s] = Follower /\ (Len(sLog[s]) < LastIndex(s) \/ HasConflict(s)) =>
    \E m \in sMessages :
      Brings(s, m) /\ m.prevLogIndex <= Len(sLog[s]) /\ \A i \in Nat : Differs(s, i) => i > m.prevLogIndex

\* The last entry that m shows is in the log of s.
Confirms(s, m) ==
  /\ IsFor(s, m, "Entries") /\ LastIndexOf(m) <= LastIndex(s)
  /\ Safe!TermIn(m, LastIndexOf(m)) = TermAt(log[s], LastIndexOf(m))

CommitCanFollow ==
  \A s \in Server :
    \/ commitIndex[s] <= sCommit[s] /\ \A i \in Nat : Differs(s, i) => i > commitIndex[s]
    \/ /\ role[s] = Leader /\ commitIndex[s] > 0 /\ log[s][commitIndex[s]].term = currentTerm[s]
       /\ IsTrueMajority(HoldersOf(s, commitIndex[s]))
    \/ \E m \in sMessages : Confirms(s, m) /\ commitIndex[s] <= Min(m.leaderCommit, LastIndexOf(m))

\* An unsaid claim is true of the present state of its sender.
ClaimsCanFollow ==
  \A r \in messages : IsUnsaid(r) =>
    LET s == r.from
    IN  /\ r.term = currentTerm[s]
        /\ r.type = RequestVoteRequest =>
             role[s] = Candidate /\ r.lastLogIndex = LastIndex(s) /\ r.lastLogTerm = LastTerm(s)
        /\ r.type = RequestVoteResponse =>
             votedFor[s] = r.to /\ \E m \in sMessages : IsFor(s, m, "Ask") /\ m.from = r.to /\ LogIsUpToDate(s, m)
        /\ r.type = AppendEntriesRequest =>
             /\ role[s] = Leader /\ r.leaderCommit = commitIndex[s] /\ LastIndexOf(r) <= LastIndex(s)
             /\ r.prevLogTerm = TermAt(log[s], r.prevLogIndex)
             /\ \A k \in 1 .. Len(r.entries) : SameEntry(r.entries[k], log[s][r.prevLogIndex + k])
        /\ r.type = AppendEntriesResponse => \E m \in sMessages : Confirms(s, m) /\ LastIndexOf(m) = r.matchIndex

\* All unsaid claims are of one step, so one message to each server says them all.
UnsaidAreAlike ==
  \A q, r \in messages : IsUnsaid(q) /\ IsUnsaid(r) =>
    /\ q.from = r.from /\ q.type = r.type
    /\ r.type = AppendEntriesRequest => q.prevLogIndex = r.prevLogIndex /\ Len(q.entries) = Len(r.entries)
    /\ r.type = AppendEntriesResponse => q.matchIndex = r.matchIndex

ProofInit == BothInit
ProofNext == BothNext
Shapes    == PlainShapes /\ SafeShapes
Types     == <<RaftTypes, OnlyRaftMessages, SafeMessageTypes, SafeServerTypes>>

Lemmas ==
  <<RaftInvariant, MajorityLemmas, SafeRolesAreTrue, BallotCanFollow, WinCanFollow, CountsCanFollow, CommandsAgree,
    ConflictsAreLate, AppendCanFollow, EntriesCanFollow, CommitCanFollow, ClaimsCanFollow, UnsaidAreAlike>>

Consequences == <<RaftConsequences, RequestsMatchLogs, WinnerHasNoOwnEntry, IsValidInstance>>
Steps        == <<IsStepOfSafeRaft>>

RequestsMatchLogsBy   == <<Slices, LogsFollowLeaders, TermLogsFollowLeaders, Commits>>
WinnerHasNoOwnEntryBy == <<WinnerIsFirst, LogsFollowLeaders, NoEntryIsAhead>>
SafeRolesAreTrueBy    == <<BallotCanFollow>>
BallotCanFollowBy     == <<SafeRolesAreTrue>>
WinCanFollowBy        == <<BallotCanFollow, WinnerHasNoOwnEntry, ConflictsAreLate, LargerSetHasMore>>
CommandsAgreeBy       == <<RequestsMatchLogs, AppendCanFollow>>
ConflictsAreLateBy    == <<AppendCanFollow, BallotCanFollow>>
AppendCanFollowBy     == <<ConflictsAreLate>>
EntriesCanFollowBy    == <<RequestsMatchLogs>>
CommitCanFollowBy     == <<RequestsMatchLogs, AppendCanFollow, BallotCanFollow, LargerSetHasMore>>
ClaimsCanFollowBy     == <<RequestsMatchLogs>>
IsStepOfSafeRaftBy    == <<"Witnesses", ClaimsCanFollow>>

-----------------------------------------------------------------------------
(* While Raft waits, each kind of step comes to an end *)

Flag(condition) == IF condition THEN 1 ELSE 0
Below(n, limit) == limit - Min(n, limit)

TermRests(s)     == sTerm'[s] = sTerm[s]
TermRestsRank(s) == Flag(~SameTerm(s))

BallotRests(s)     == sVote'[s] = sVote[s] /\ sRole'[s] = sRole[s]
BallotRestsRank(s) == Flag(sVote[s] # votedFor[s]) + Flag(sRole[s] # role[s])
BallotRestsBy      == <<"TermRests">>

DroppingEnds(s)     == Len(sLog'[s]) >= Len(sLog[s]) /\ sPromised'[s] >= sPromised[s]
DroppingEndsRank(s) == IF HasConflict(s) THEN 1 + Len(sLog[s]) + sPromised[s] ELSE 0
DroppingEndsBy      == <<AppendCanFollow, ConflictsAreLate>>

LogRests(s)     == Len(sLog'[s]) = Len(sLog[s])
LogRestsRank(s) == Below(Len(sLog[s]), LastIndex(s))
LogRestsBy      == <<"DroppingEnds">>

MarksRest(s)     == sAgreed'[s] = sAgreed[s] /\ sCommit'[s] = sCommit[s] /\ sApplied'[s] = sApplied[s]
MarksRestRank(s) == Len(sLog[s]) - sAgreed[s] + Flag(sCommit[s] < commitIndex[s]) + Flag(sApplied[s] # lastApplied[s])
MarksRestBy      == <<"TermRests", "BallotRests", "LogRests">>

CountsRest(s, p)     == (p \in sVotes'[s] <=> p \in sVotes[s]) /\ sMatch'[s][p] = sMatch[s][p]
CountsRestRank(s, p) == Flag(p \notin sVotes[s]) + Flag(sMatch[s][p] < Wanted(s, p))
CountsRestBy         == <<"TermRests">>

OwnAckRests(s)     == HasAcknowledged(s)' => HasAcknowledged(s)
OwnAckRestsRank(s) == Flag(~HasAcknowledged(s))

IsOwed(p) == \E r \in messages : r.to = p /\ IsUnsaid(r)

ClaimsRest(p)     == IsOwed(p) => IsOwed(p)'
ClaimsRestRank(p) == Flag(IsOwed(p))

Rest ==
  <<"TermRests", "BallotRests", "DroppingEnds", "LogRests", "MarksRest", "CountsRest", "OwnAckRests", "ClaimsRest">>

\* Any step would break one of these.  So by fairness none is possible.
IsIdle(s)     == ~ENABLED Follows(s)
IsIdleHelp(s) == Follows(s)
IsIdleBy      == <<Rest, ClaimsCanFollow, UnsaidAreAlike>>

-----------------------------------------------------------------------------
(* A difference would make a step possible *)

BallotIsSame(s) == SameTerm(s) /\ SameBallot(s)
BallotIsSameBy  == <<"IsIdle", BallotCanFollow, WinCanFollow, ConflictsAreLate, LargerSetHasMore>>

ConflictsAreShown(s) ==
  \A i \in Nat : Differs(s, i) => \E m \in sMessages : IsFor(s, m, "Entries") /\ Safe!Conflicts(s, m, i)
ConflictsAreShownBy == <<ConflictsAreLate, EntriesCanFollow>>

ConflictsEnd(s) == ~HasConflict(s)
ConflictsEndBy  == <<"IsIdle", "BallotIsSame", "ConflictsAreShown", ConflictsAreLate>>

\* A shorter log could take an entry, or its leader could propose one.
NextIsShown(s) ==
  role[s] = Follower /\ Len(sLog[s]) < LastIndex(s) =>
    \E m \in sMessages : Brings(s, m) /\ Safe!PreviousTermMatches(s, m)
NextIsShownBy == <<"ConflictsEnd", EntriesCanFollow>>

FollowerLacksNothing(s) == role[s] = Follower => Len(sLog[s]) >= LastIndex(s)
FollowerLacksNothingBy  == <<"IsIdle", "BallotIsSame", "ConflictsEnd", "NextIsShown">>

LeaderLacksNothing(s) == role[s] # Follower => Len(sLog[s]) >= LastIndex(s)
LeaderLacksNothingBy  == <<"IsIdle", "BallotIsSame", AppendCanFollow>>

LogIsSame(s) == SameLog(s)
LogIsSameBy  == <<"FollowerLacksNothing", "LeaderLacksNothing", "ConflictsEnd", ConflictsAreLate, CommandsAgree>>

AllAreCounted(s, p) == HasCounted(s, p) /\ (role[s] = Leader => commitIndex[s] <= sMatch[s][s])
AllAreCountedBy     ==
  <<"IsIdle", "BallotIsSame", "LogIsSame", CountsCanFollow, SafeRolesAreTrue, LeaderVotedForItself>>

AllIsAgreed(s) == \A m \in sMessages : Confirms(s, m) => LastIndexOf(m) <= sAgreed[s]
AllIsAgreedBy  == <<"IsIdle", "BallotIsSame", "LogIsSame">>

MarksAreSame(s) == SameMarks(s)
MarksAreSameBy  ==
  <<"IsIdle", "BallotIsSame", "LogIsSame", "AllAreCounted", "AllIsAgreed", CommitCanFollow, LargerSetHasMore>>

AllIsSaid(s) == \A r \in messages : r.from = s => ~IsUnsaid(r)
AllIsSaidBy  == <<"IsIdle", "BallotIsSame", "LogIsSame", "AllIsAgreed", "MarksAreSame", ClaimsCanFollow>>

InStepBy == <<"BallotIsSame", "LogIsSame", "AllAreCounted", "MarksAreSame", "AllIsSaid">>

StageServers == Server
Stages ==
  <<Rest, "IsIdle", "BallotIsSame", "ConflictsAreShown", "ConflictsEnd", "NextIsShown", "FollowerLacksNothing",
    "LeaderLacksNothing", "LogIsSame", "AllAreCounted", "AllIsAgreed", "MarksAreSame", "AllIsSaid", InStep>>
=============================================================================
