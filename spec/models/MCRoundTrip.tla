----------------------------- MODULE MCRoundTrip ----------------------------
(***************************************************************************)
(* RaftRoundTrip within bounds.  Electors make Chief the leader of term 1, *)
(* and the clock starts.  Chief then takes MaxLog commands at any moments, *)
(* and sends each entry once.  A server of Rivals may begin term 2.        *)
(***************************************************************************)
EXTENDS RaftRoundTrip

CONSTANTS Electors, Rivals, MaxLog

LowestNextIndex(s, match) == {match + 1}

\* Each of these is an AnyStep.
Take(action) == action /\ (isTimed => StaysSettled) /\ UNCHANGED clockVars

Elect ==
  /\ role[Chief] # Leader
  /\ Take(\/ currentTerm[Chief] = 0 /\ Timeout(Chief)
          \/ \E m \in messages : m.to \in Electors /\ Receive(m.to, m)
          \/ BecomeLeader(Chief))

TakeCommand == isTimed /\ LastIndex(Chief) < MaxLog /\ \E c \in Command : Take(ClientRequest(Chief, c))

SendNextEntry ==
  /\ isTimed
  /\ \E p \in Peers(Chief), index \in 1 .. LastIndex(Chief) :
       /\ IsOffered(p, index - 1, messages) /\ ~IsOffered(p, index, messages)
       /\ Take(SendAppendEntries(Chief, p, index - 1, 1))

Execute ==
  /\ isTimed
  /\ \E index \in 1 .. LastIndex(Chief) : Take(AdvanceCommitIndex(Chief, index) \/ Apply(Chief, index))

DeliverFast == isTimed /\ \E m \in messages : Arrive(m)

SlowStep ==
  /\ isTimed
  /\ Take(\/ \E m \in messages : ~IsFast(m) /\ m.type # RequestVoteRequest /\ Receive(m.to, m)
          \/ \E s \in Rivals : currentTerm[s] = 1 /\ Timeout(s))

ModelNext == Elect \/ StartClock \/ TakeCommand \/ SendNextEntry \/ Execute \/ DeliverFast \/ SlowStep \/ Tick

ModelSpec == TimedInit /\ [][ModelNext]_timedVars

\* A clock that stood still would keep any bound.  It waits only for steps of the fast servers that
\* can be taken, each of them once.
ClockGoesOn == isTimed => ENABLED (Tick \/ SendNextEntry \/ Execute \/ DeliverFast)

\* For the controls, which must fail.
HalfARoundTrip == \A index \in 1 .. Len(age) : age[index] <= 1

AnyServersAreFast == TRUE

AllOrNone(s, index) == IF \A p \in Peers(s) : matchIndex[s][p] >= index THEN Server ELSE {}

AnyOrder(m) == TRUE

=============================================================================
