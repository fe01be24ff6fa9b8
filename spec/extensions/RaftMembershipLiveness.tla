------------------------ MODULE RaftMembershipLiveness ------------------------
(***************************************************************************)
(* A change that has begun is completed, once timing is kind and while     *)
(* majorities are up: RaftLiveness across changes of the members.          *)
(*                                                                         *)
(* RaftLiveness asks in four places for a majority of `Server`.  The .cfg  *)
(* puts those of a configuration there:                                    *)
(*                                                                         *)
(*   ReducedBecomeLeader <- ReducedBecomeLeaderByVoters                    *)
(*   CommitEntries       <- CommitByVoters                                 *)
(*   MayBeElected        <- MayBeElectedByVoters                           *)
(*   AreEnough           <- AreEnoughForAll                                *)
(*                                                                         *)
(* A server that knows that it is removed begins no elections any more, or *)
(* nobody hears it: it could win, step down, and win again without an end. *)
(***************************************************************************)
EXTENDS RaftLiveness, RaftMembershipReduced

\* Majorities are up: by whatever configuration a server goes.
AreEnoughForAll(servers) ==
  \A s \in Server : CanDecide(ConfigurationOf(s), servers)

MayBeElectedByVoters(s) ==
  /\ ~IsRemoved(s)
  /\ AreEnoughFor(s, {p \in available : WouldVoteFor(p, s)})

\* The leader s ends the joint phase.
EndJointPhase(s) ==
  /\ IsJoint(ConfigurationOf(s))
  /\ ReducedChangeConfiguration(s, NewVotersAlone(ConfigurationOf(s)))

EndJointPhaseKindly(s) == Kindly(s) /\ EndJointPhase(s)
StepDownKindly(s)      == Kindly(s) /\ ReducedStepDown(s)

MembershipLivenessNext ==
  \/ LivenessNext
  \/ \E s \in Server : EndJointPhaseKindly(s) \/ StepDownKindly(s)

JointPhasesEnd  == \A s \in Server : WF_livenessVars(EndJointPhaseKindly(s))
RemovedStepDown == \A s \in Server : WF_livenessVars(StepDownKindly(s))

MembershipLivenessSpec ==
  /\ LivenessInit
  /\ [][MembershipLivenessNext]_livenessVars
  /\ Fairness
  /\ JointPhasesEnd
  /\ RemovedStepDown

-----------------------------------------------------------------------------
(***************************************************************************)
(* What is promised                                                        *)
(***************************************************************************)

\* No change is under way for s: its configuration is committed, and no joint one.
HasCompletedChange(s) ==
  ~IsJoint(ConfigurationOf(s)) /\ LatestChangeIsCommitted(s)

\* Once timing is kind, a change that has begun is completed or forgotten in the end, and a
\* voter of the new set leads.
ChangesAreCompleted ==
  <>[](timing = "Kind" =>
         \E s \in available :
           LeadsAll(s) /\ HasCompletedChange(s) /\ s \in ConfigurationOf(s).voters)

=============================================================================
