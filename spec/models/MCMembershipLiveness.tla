------------------------- MODULE MCMembershipLiveness -------------------------
(***************************************************************************)
(* s1 leads the first term and, while timing is not kind, may begin to     *)
(* remove itself by a joint phase, of which any server may have heard or   *)
(* not.  Once timing is kind, the change is completed and s1 is out, or it *)
(* is as if it had never begun.  There is no CONSTRAINT and no SYMMETRY,   *)
(* which would hide behaviors from a liveness check.                       *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCMembershipApplied.
EXTENDS RaftMembershipLiveness, MCRaft

CONSTANTS s1, s2, s3

Commands == Configurations

WithoutFirst == [voters |-> {s1, s2, s3}, newVoters |-> {s2, s3}, learners |-> {}]

\* s1 was elected by all, and has appended nothing yet.
FirstLeads ==
  /\ messages     = {[type |-> AppendEntriesRequest, from |-> s1, term |-> 1,
                      log |-> <<>>, leaderCommit |-> 0]}
  /\ currentTerm  = [s \in Server |-> 1]
  /\ votedFor     = [s \in Server |-> s1]
  /\ log          = [s \in Server |-> <<>>]
  /\ role         = [s \in Server |-> IF s = s1 THEN Leader ELSE Follower]
  /\ commitIndex  = [s \in Server |-> 0]
  /\ lastApplied  = [s \in Server |-> 0]
  /\ votesGranted = [s \in Server |-> {}]
  /\ matchIndex   = [s \in Server |-> [p \in Server |-> 0]]
  /\ nextIndex    = [s \in Server |-> [p \in Server |-> 1]]
  /\ elections    = {}
  /\ committed    = <<>>

\* Before timing is kind: s1 begins the change, and others may hear of it.
BeginsChange(s) ==
  \/ LastIndex(s) < MaxLog /\ ReducedChangeConfiguration(s, WithoutFirst)
  \/ ReceiveEntries(s)

\* What is left of a fairness, for a model that must fail.
WithoutFairness == TRUE

\* ComesToStandstill of RaftLiveness, with the steps that RemovedStepDown is about.
MembersComeToStandstill ==
  []<>~ENABLED <<\E s \in Server : FairStep(s) \/ StepDownKindly(s)>>_livenessVars

=============================================================================
