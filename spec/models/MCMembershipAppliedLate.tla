----------------------- MODULE MCMembershipAppliedLate ----------------------
(***************************************************************************)
(* Servers that go by the configuration that they have applied, and are    *)
(* two changes behind: they apply late, or restart. s1 removes s3 and then *)
(* s2. Then s2 campaigns, and s3 votes for it.                             *)
(***************************************************************************)
EXTENDS MCMembershipRestricted

Everybody(s) == TRUE
Shrinks      == <<{Only({s1, s2}), Only({s1})}, {}>>
Partitioned  == <<{s1, s2}, Server>>
Second(s)    == s = s2 /\ currentTerm[s] = 1
HasApplied(s) == lastApplied[s] > 0

=============================================================================
