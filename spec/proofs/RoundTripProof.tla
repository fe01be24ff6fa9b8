--------------------------- MODULE RoundTripProof ---------------------------
(***************************************************************************)
(* Why a command takes one round trip, for any number of servers.  After   *)
(* one tick its request is due.  After two, its acknowledgement is due.    *)
(* So a majority has acknowledged it before the third.                     *)
(***************************************************************************)
EXTENDS RaftClockGoesOn, RaftLemmas

THEOREM CommandsTakeOneRoundTrip == TimedSpec => []OneRoundTrip

THEOREM NothingBlocksTheClock ==
  TimedSpec => [](CanSend /\ GetsInOrder /\ CanArrive /\ CanCommit /\ CanApply /\ CanTick)

Accepted(p) == acked[p][currentTerm[Chief]]

\* The leader knows that p has the index, or one of these responses says so.
IsAnswered(p, index, responses) ==
  \/ index <= matchIndex[Chief][p]
  \/ \E m \in responses : IsResponseOf(p, m) /\ m.success /\ index <= m.matchIndex

ClockTypes == due \subseteq messages /\ arrived \subseteq messages

ClockWaits == ~isTimed => Len(age) = 0

IsSettled ==
  isTimed => /\ FastIsMajority /\ role[Chief] = Leader
             /\ \A p \in Fast : currentTerm[p] = currentTerm[Chief]

\* So the leader may commit them by counting.
NewEntriesAreOwn ==
  isTimed => \A i \in 1 .. LastIndex(Chief) : i > commitIndex[Chief] => log[Chief][i].term = currentTerm[Chief]

\* A request that arrives in order is never rejected.
RequestsAreAccepted ==
  isTimed => \A m \in arrived : m.to \in FastFollowers /\ IsRequestTo(m.to, m) => LastIndexOf(m) <= Accepted(m.to)

\* So the response goes to the leader.
RequestsAreOfLeaders == \A m \in Sent(AppendEntriesRequest) : m.from = leaderOf[m.term]

AcceptedIsAnswered == isTimed => \A p \in FastFollowers : IsAnswered(p, Accepted(p), messages)

ResponsesAreCounted ==
  isTimed => \A m \in arrived :
    m.from \in FastFollowers /\ IsResponseOf(m.from, m) /\ m.success => m.matchIndex <= matchIndex[Chief][m.from]

RequestIsDue == isTimed => \A p \in FastFollowers : IsOffered(p, Len(age), due)

ResponseIsDue ==
  isTimed => \A p \in FastFollowers : \A i \in 1 .. Len(age) : age[i] >= 2 => IsAnswered(p, i, due)

MajorityHasOldEntries ==
  isTimed /\ IsOnTime => \A i \in 1 .. Len(age) : age[i] >= 2 => IsTrueMajority(HoldersOf(Chief, i))

-----------------------------------------------------------------------------
(* The outline, and the proof hints for z3 *)

ProofInit == TimedInit
ProofNext == TimedNext

Shapes ==
  /\ PlainShapes /\ isTimed \in BOOLEAN /\ age \in Seq(Nat)
  /\ due \in SUBSET (Envelope \cup RaftFields) /\ arrived \in SUBSET (Envelope \cup RaftFields)

Types == <<RaftTypes, OnlyRaftMessages, ClockTypes>>

Lemmas ==
  <<RaftInvariant, MajorityLemmas, ClockWaits, IsSettled, NewEntriesAreOwn, RequestsAreAccepted,
    RequestsAreOfLeaders, AcceptedIsAnswered, ResponsesAreCounted, RequestIsDue, ResponseIsDue,
    OneRoundTrip>>

Consequences ==
  <<WinnerIsFirst, CommitsAreNotLost, CountedIsNotLost, LaterLeadersHaveCommits,
    LaterLeadersHaveCommitted, MajorityHasOldEntries,
    CanSend, GetsInOrder, CanArrive, CanCommit, CanApply, CanTick>>

Steps == <<>>

NewEntriesAreOwnBy      == <<IsSettled>>
RequestsAreAcceptedBy   == <<IsSettled, Leaders, Slices, AcknowledgementsAreTrue, AcknowledgedIsHeld>>
AcceptedIsAnsweredBy    == <<IsSettled, Leaders, RequestsAreOfLeaders>>
ResponsesAreCountedBy   == <<IsSettled, Leaders, AcknowledgementsAreTrue>>
RequestIsDueBy          == <<IsSettled, ClockWaits>>
ResponseIsDueBy         == <<IsSettled, ClockWaits, RequestIsDue, RequestsAreAccepted, AcceptedIsAnswered>>
MajorityHasOldEntriesBy == <<IsSettled, ResponseIsDue, ResponsesAreCounted, LargerSetHasMore>>
OneRoundTripBy          == <<IsSettled, NewEntriesAreOwn, MajorityHasOldEntries>>
CanSendBy               == <<IsSettled>>
GetsInOrderBy           == <<IsSettled, Leaders, Slices>>
CanArriveBy             == <<IsSettled, Leaders, AcknowledgementsAreTrue>>
CanCommitBy             == <<IsSettled, LargerSetHasMore>>
CanApplyBy              == <<IsSettled>>
RequestsAreOfLeadersBy  == <<Leaders>>
=============================================================================
