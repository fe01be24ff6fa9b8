---------------------------- MODULE MCMembership -----------------------------
(***************************************************************************)
(* What the models that exhaust RaftMembershipReduced share: bounds, which *)
(* are guards and no CONSTRAINT, and who is asked for which change.  Loss, *)
(* duplication, delay and reordering have no bound.                        *)
(***************************************************************************)
EXTENDS RaftMembershipReduced, MCRaft

\* No client asks for anything: a configuration is an entry like any other.
Commands == Configurations

-----------------------------------------------------------------------------
(***************************************************************************)
(* Which steps are taken.  A model overrides what it needs.                *)
(***************************************************************************)

\* The election timeout of s may elapse.
MayCampaign(s) == TRUE

\* s may crash and restart.
MayRestart(s)     == TRUE
NobodyRestarts(s) == FALSE
LeaderRestartsInChange(s) == role[s] = Leader /\ ~LatestChangeIsCommitted(s)

\* The leader s may begin its term with an empty entry.
MayAppendNoOp(s) == TRUE

\* The configurations without a joint phase that the leader s may be asked for ...
AskedAlone(s) == {}

\* ... and the sets of voters after one.
AskedJointly(s) == {}

Only(voters) == [voters |-> voters, newVoters |-> {}, learners |-> {}]

-----------------------------------------------------------------------------
(***************************************************************************)
(* The steps                                                               *)
(***************************************************************************)

HasRoom(s) == Len(log[s]) < MaxLog

BoundedTimeout(s) == currentTerm[s] < MaxTerm /\ MayCampaign(s) /\ ReducedTimeout(s)
BoundedNoOp(s)    == HasRoom(s) /\ MayAppendNoOp(s) /\ ReducedAppendNoOp(s)
BoundedRestart(s) == MayRestart(s) /\ ReducedRestart(s)

ChangeAlone(s) ==
  HasRoom(s) /\ \E next \in AskedAlone(s) : ReducedChangeConfiguration(s, next)

BeginJointPhase(s) ==
  /\ HasRoom(s)
  /\ \E voters \in AskedJointly(s) :
       ReducedChangeConfiguration(s, [ConfigurationOf(s) EXCEPT !.newVoters = voters,
                                                                !.learners = @ \ voters])

EndJointPhase(s) ==
  /\ HasRoom(s)
  /\ IsJoint(ConfigurationOf(s))
  /\ ReducedChangeConfiguration(s, NewVotersAlone(ConfigurationOf(s)))

BoundedMembershipNext ==
  \E s \in Server :
    \/ BoundedTimeout(s)
    \/ ReceiveVoteRequest(s)
    \/ ReducedBecomeLeaderByVoters(s)
    \/ BoundedNoOp(s)
    \/ ReceiveEntries(s)
    \/ ReceiveRefusal(s)
    \/ CommitByVoters(s)
    \/ BoundedRestart(s)
    \/ ChangeAlone(s)
    \/ BeginJointPhase(s)
    \/ EndJointPhase(s)
    \/ ReducedStepDown(s)

BoundedMembershipSpec == Init /\ [][BoundedMembershipNext]_vars

-----------------------------------------------------------------------------
(***************************************************************************)
(* A later beginning: `leader` has led the first term for a while.  The    *)
(* entries that it has appended are on all servers and known to be         *)
(* committed.  Raft reaches this state.  What is left out are behaviors    *)
(* in which the first term began otherwise.                                *)
(***************************************************************************)

EmptyEntry == [term |-> 1, command |-> NoOp]

KnownTo(leader, entries, s, p) == IF s = leader /\ p # leader THEN Len(entries) ELSE 0

LaterInit(leader, entries) ==
  /\ messages     = {[type |-> AppendEntriesRequest, from |-> leader, term |-> 1,
                      log |-> entries, leaderCommit |-> Len(entries)]}
  /\ currentTerm  = [s \in Server |-> 1]
  /\ votedFor     = [s \in Server |-> leader]
  /\ log          = [s \in Server |-> entries]
  /\ role         = [s \in Server |-> IF s = leader THEN Leader ELSE Follower]
  /\ commitIndex  = [s \in Server |-> Len(entries)]
  /\ lastApplied  = [s \in Server |-> Len(entries)]
  /\ votesGranted = [s \in Server |-> {}]
  /\ matchIndex   = [s \in Server |-> [p \in Server |-> KnownTo(leader, entries, s, p)]]
  /\ nextIndex    = [s \in Server |-> [p \in Server |-> KnownTo(leader, entries, s, p) + 1]]
  /\ elections    = {}
  /\ committed    = [index \in 1 .. Len(entries) |-> [term |-> 1, entry |-> entries[index]]]

=============================================================================
