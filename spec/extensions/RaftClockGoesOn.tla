--------------------------- MODULE RaftClockGoesOn --------------------------
(***************************************************************************)
(* A clock that stood still would keep any bound.  But each step for which *)
(* Tick waits is enabled, and gets its work done.  The leader sends its    *)
(* whole log, and that request arrives.  All other requests are then in    *)
(* order, and the due messages arrive.  Last, the leader commits and       *)
(* applies.  None of these steps gives it a new entry.                     *)
(***************************************************************************)
EXTENDS RaftRoundTrip

\* Some step of Raft reaches the goal.
CanReach(goal) == ENABLED (AnyStep /\ goal /\ Len(log'[Chief]) = LastIndex(Chief))

HasWholeLog(p, m) == IsRequestTo(p, m) /\ m.prevLogIndex = 0 /\ LastIndexOf(m) = LastIndex(Chief)

CanSend ==
  isTimed => \A p \in FastFollowers : CanReach(\E m \in messages' : HasWholeLog(p, m))

GetsInOrder ==
  isTimed => \A m \in messages :
    /\ m.to \in FastFollowers /\ IsRequestTo(m.to, m)
    /\ m.prevLogIndex = 0 \/ IsOffered(m.to, LastIndex(Chief), arrived)
    => IsInOrder(m)

CanArrive ==
  isTimed => \A m \in messages :
    IsFast(m) /\ m \notin arrived /\ IsInOrder(m) => ENABLED (Arrive(m) /\ m \in arrived' /\ log'[Chief] = log[Chief])

CanCommit ==
  isTimed => \A index \in 1 .. LastIndex(Chief) :
    (ENABLED AdvanceCommitIndex(Chief, index)) => index > commitIndex[Chief] /\ CanReach(commitIndex'[Chief] = index)

CanApply ==
  isTimed /\ lastApplied[Chief] # commitIndex[Chief] => CanReach(lastApplied'[Chief] > lastApplied[Chief])

\* Tick waits for nothing else.
CanTick ==
  /\ isTimed /\ due \subseteq arrived /\ lastApplied[Chief] = commitIndex[Chief]
  /\ \A p \in FastFollowers : \E m \in messages : HasWholeLog(p, m)
  /\ \A index \in 1 .. LastIndex(Chief) : ~ENABLED AdvanceCommitIndex(Chief, index)
  => ENABLED Tick

=============================================================================
