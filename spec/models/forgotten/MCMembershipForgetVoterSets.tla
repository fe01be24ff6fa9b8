--------------------- MODULE MCMembershipForgetVoterSets ----------------------
(***************************************************************************)
(* In the joint phase one majority of all voters, old and new together,    *)
(* decides in place of one of each set. {s1, s4, s5} is a majority of all  *)
(* five, and {s2, s3} one of the old set. With fewer servers any two of    *)
(* these majorities meet.                                                  *)
(***************************************************************************)
EXTENDS MCMembershipRestricted

CONSTANT s5

OneAfterTheOther == <<{s1}, {s2}>>
TwoAreReplaced == <<{Both({s1, s2, s3}, {s1, s4, s5})}, {}>>
Partitioned == <<{s1, s4, s5}, {s2, s3}>>

=============================================================================
