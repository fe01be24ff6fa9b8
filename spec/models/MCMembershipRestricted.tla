----------------------- MODULE MCMembershipRestricted ------------------------
(***************************************************************************)
(* A part of the behaviors of RaftMembership, in the manner of             *)
(* MCRestricted: the protocol is unchanged, only which of the enabled      *)
(* steps are taken is restricted.                                          *)
(*                                                                         *)
(* It begins where s1 has led the first term for a while: its empty entry  *)
(* is on all servers, and all know that it is committed.  Raft reaches     *)
(* this state, and a leader can change the voters only from there on.  No  *)
(* client asks for anything, and a leader sends entries to those of whom   *)
(* it does not know that they have them, one request at a time.            *)
(***************************************************************************)
EXTENDS MCRestricted, ForgottenMembershipRules

CONSTANT s4

Commands == Configurations

-----------------------------------------------------------------------------
(***************************************************************************)
(* Which steps are taken.  A model overrides what it needs.                *)
(***************************************************************************)

\* For each term, the configurations that its leader may be asked for.
Asked == [term \in 1 .. MaxTerm |-> {}]

\* The leader s may begin its term with an empty entry.
MayAppendNoOp(s) == FALSE
SecondTerm(s) == currentTerm[s] = 2

\* These voters alone, and these after a joint phase.
Only(voters) == [voters |-> voters, newVoters |-> {}, learners |-> {}]
Both(voters, newVoters) == [voters |-> voters, newVoters |-> newVoters, learners |-> {}]

\* For Slices: what p lacks, for all s knows; one request at a time.
News(s, p) ==
  IF /\ matchIndex[s][p] < LastIndex(s)
     /\ \A m \in messages : {m.from, m.to} # {s, p}
  THEN {<<1, LastIndex(s) - 1>>} ELSE {}

-----------------------------------------------------------------------------
(***************************************************************************)
(* The steps                                                               *)
(***************************************************************************)

TakeBecomeLeaderByVoters(s) ==
  /\ BecomeLeaderByVoters(s)
  /\ Ends([action |-> "BecomeLeader", server |-> s], {})

TakeAdvanceCommitIndexByVoters(s) ==
  \E index \in 1 .. LastIndex(s) :
    /\ AdvanceCommitIndexByVoters(s, index)
    /\ Ends([action |-> "AdvanceCommitIndex", server |-> s, index |-> index], {})

TakeAppendNoOp(s) ==
  /\ MayAppendNoOp(s)
  /\ Len(log[s]) < MaxLog
  /\ AppendNoOp(s)
  /\ Ends([action |-> "AppendNoOp", server |-> s], {})

TakeChangeConfiguration(s) ==
  /\ Len(log[s]) < MaxLog
  /\ \E next \in Asked[currentTerm[s]] :
       /\ ChangeConfiguration(s, next)
       /\ Ends([action |-> "ChangeConfiguration", server |-> s, configuration |-> next], {})

\* Applying matters only where it changes the configuration that a server goes by.
TakeApplyChange(s) ==
  \E index \in UnappliedChanges(s) :
    /\ Apply(s, index)
    /\ Ends([action |-> "Apply", server |-> s, index |-> index], {})

TakeStepDown(s) ==
  /\ IsRemoved(s)
  /\ StepDown(s)
  /\ Ends([action |-> "StepDown", server |-> s], {})

\* What s1 began its term with.
EmptyEntry == [term |-> 1, command |-> NoOp]

KnownToFirst(s, p) == IF s = s1 /\ p # s1 THEN 1 ELSE 0

MembershipRestrictedInit ==
  /\ messages     = {}
  /\ currentTerm  = [s \in Server |-> 1]
  /\ votedFor     = [s \in Server |-> s1]
  /\ log          = [s \in Server |-> <<EmptyEntry>>]
  /\ role         = [s \in Server |-> IF s = s1 THEN Leader ELSE Follower]
  /\ commitIndex  = [s \in Server |-> 1]
  /\ lastApplied  = [s \in Server |-> 0]
  /\ votesGranted = [s \in Server |-> {}]
  /\ matchIndex   = [s \in Server |-> [p \in Server |-> KnownToFirst(s, p)]]
  /\ nextIndex    = [s \in Server |-> [p \in Server |-> KnownToFirst(s, p) + 1]]
  /\ elections    = {[term |-> 1, leader |-> s1]}
  /\ committed    = <<[term |-> 1, entry |-> EmptyEntry]>>
  /\ sent = {}
  /\ step = [action |-> "Init"]

MembershipRestrictedNext ==
  \E s \in Server :
    \/ TakeTimeout(s)
    \/ TakeReceive(s)
    \/ TakeBecomeLeaderByVoters(s)
    \/ TakeAppendNoOp(s)
    \/ TakeSendAppendEntries(s)
    \/ TakeAdvanceCommitIndexByVoters(s)
    \/ TakeChangeConfiguration(s)
    \/ TakeStepDown(s)
    \/ TakeApplyChange(s)
    \/ TakeRestart(s)

MembershipRestrictedSpec == MembershipRestrictedInit /\ [][MembershipRestrictedNext]_modelVars

=============================================================================
