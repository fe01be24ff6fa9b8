---------------------- MODULE ForgottenMembershipRules -----------------------
(***************************************************************************)
(* What is left of each rule of RaftMembership.tla where an implementation *)
(* forgets it, in the order of the rules, as ForgottenRules.tla has it of  *)
(* Raft.tla.  A model MCMembershipForgetXxx puts ForgottenXxx in the       *)
(* rule's place.                                                           *)
(*                                                                         *)
(* ForgottenConfigurationOf is in its own model: who forgets that rule     *)
(* keeps the configuration beside the log, in a variable.                  *)
(***************************************************************************)
EXTENDS RaftMembership

\* One majority of all voters, old and new, is taken for one of each set.
ForgottenVoterSets(configuration) == {configuration.voters \cup configuration.newVoters}

\* A learner is counted like a voter.
ForgottenCountsPeer(s, p, voters) == p \in voters \cup ConfigurationOf(s).learners

\* A leader that is leaving the cluster counts itself.
ForgottenCountsItself(s, voters) == TRUE

\* A change begins before the last one is committed.
ForgottenLatestChangeIsCommitted(s) == TRUE

\* The new voters alone decide from the start, whoever they are.
ForgottenIsOneVoterApart(voters, next) == TRUE

\* A leader changes the voters before it has committed an entry of its term.
ForgottenOwnTermIsCommitted(s) == TRUE

=============================================================================
