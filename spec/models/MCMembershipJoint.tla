-------------------------- MODULE MCMembershipJoint ---------------------------
(***************************************************************************)
(* A change by joint consensus on four servers: s1 of {s1, s2, s3} is      *)
(* replaced by s4. s1 leads the first term and begins the change; s2 may   *)
(* lead the second term and s4 the third, and commit what they have heard  *)
(* of it. Only then does a leader need an empty entry. That a later leader *)
(* also ends the change is in MCMembershipReplicatedLog.                   *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCMembershipApplied.
EXTENDS MCMembership

CONSTANTS s1, s2, s3, s4

FirstLeads == LaterInit(s1, <<>>)

ReplacesFirst(s) == IF currentTerm[s] = 1 THEN {{s2, s3, s4}} ELSE {}

HasHeardOfChange(s) == ~LatestChangeIsCommitted(s)

\* s2 begins the second term once s1 has begun the change, and s4 the third once s2 leads and
\* has appended something.
OldThenNew(s) ==
  IF currentTerm[s] = 1 THEN s = s2 /\ LastIndex(s1) > 0
  ELSE s = s4 /\ role[s2] = Leader /\ LastTerm(s2) = 2

=============================================================================
