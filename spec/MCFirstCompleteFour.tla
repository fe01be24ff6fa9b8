------------------------- MODULE MCFirstCompleteFour -------------------------
(***************************************************************************)
(* MCFirstComplete with four servers.  Only here can two leaders each      *)
(* remove one voter, so that their majorities do not meet.  And only here  *)
(* can three voters have a learner.                                        *)
(***************************************************************************)
EXTENDS MCFirstComplete

CONSTANT s4

FourInOrder == <<s1, s2, s3, s4>>

ThreeOrFourVoters == {voters \in SUBSET Server : Cardinality(voters) >= 3}

FourBudgets == {
  \* two leaders, each with its change
  [Nothing EXCEPT !.timeouts = 1, !.replications = 1, !.changes = 2],
  \* a learner, and a new leader
  [Nothing EXCEPT !.timeouts = 1, !.replications = 2, !.changes = 1, !.isEager = TRUE]}
=============================================================================
