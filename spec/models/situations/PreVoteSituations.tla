-------------------------- MODULE PreVoteSituations -------------------------
(***************************************************************************)
(* The situations of models with pre-votes: see Situations.tla.            *)
(***************************************************************************)
EXTENDS RaftPreVote

TermFollowsPreVote == \E s \in Server : MayCampaign(s) /\ currentTerm'[s] > currentTerm[s] /\ role'[s] = Candidate

\* Only its round keeps this answer from beginning a term.
OldYesIsOnItsWay == \E m \in answers : m.granted /\ IsAsking(m.to) /\ m.from \notin withoutLeader[m.to]

PreVoteLeadsToWin == elections' # elections

LeaderLacksMajority == \E s \in Server : role[s] = Leader /\ role'[s] = Follower /\ currentTerm' = currentTerm
=============================================================================
