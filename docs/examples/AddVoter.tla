------------------------------ MODULE AddVoter ------------------------------
(***************************************************************************)
(* The leader s1 of three voters adds a fourth, s4, and reaches only that  *)
(* one.  In the next term, s2 may campaign, and reaches only s3.           *)
(* docs/change-the-spec.md tries an idea with this model.                  *)
(***************************************************************************)
EXTENDS MCMembershipRestricted

\* Each has an item for each term.
OneAfterTheOther == <<{s1}, {s2}>>
AddFourth == <<{Only({s1, s2, s3, s4})}, {}>>
Partitioned == <<{s1, s4}, {s2, s3}>>

=============================================================================
