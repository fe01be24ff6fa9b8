------------------------ MODULE MCCommitIndexGoesBack ------------------------
(***************************************************************************)
(* CommitIndexGrows tells a commit index that goes back from a restart,    *)
(* which forgets it.  Without the rule CommitIndexAfter a heartbeat that   *)
(* comes late takes a follower back to 0, as a restart does, and nothing   *)
(* is applied that would show it otherwise.                                *)
(***************************************************************************)
EXTENDS MCRestricted

FirstLeads == <<{s1}>>
FirstTwo == <<{s1, s2}>>

=============================================================================
