---------------------- MODULE MCMembershipReplicatedLog ----------------------
(***************************************************************************)
(* Raft implements ReplicatedLog across a change of its members: s1 leads  *)
(* the first term and removes itself by joint consensus, s2 may lead the   *)
(* second and end the change where it has heard of it.                     *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCMembershipApplied.
EXTENDS MCMembership, RaftIsReplicatedLog

CONSTANTS s1, s2, s3

FirstLeads == LaterInit(s1, <<>>)

WithoutFirst(s) == {{s2, s3}}

SecondFollows(s) == s = s2

=============================================================================
