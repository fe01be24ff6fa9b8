------------------------- MODULE MCMembershipOneVoter -------------------------
(***************************************************************************)
(* Changes by one voter, without a joint phase, on four servers: s1 leads  *)
(* the first term and may begin the third, s2 the second, and each may     *)
(* remove the other. This is the schedule in which the dissertation's      *)
(* error loses a committed entry (MCMembershipForgetOwnTermIsCommitted),   *)
(* with the correction in place.                                           *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCMembershipApplied.
EXTENDS MCMembership

CONSTANTS s1, s2, s3, s4

FirstLeads == LaterInit(s1, <<EmptyEntry>>)

TakesTurns(s) == s = IF currentTerm[s] = 1 THEN s2 ELSE s1

RemovesTheOther(s) == {Only(Server \ {IF s = s1 THEN s2 ELSE s1})}

\* Nothing tells these apart.
Others == Permutations({s3, s4})

=============================================================================
