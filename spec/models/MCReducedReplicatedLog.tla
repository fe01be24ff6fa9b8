----------------------- MODULE MCReducedReplicatedLog ------------------------
(***************************************************************************)
(* RaftReduced implements ReplicatedLog, at bounds that Raft.tla with      *)
(* every message kept does not reach.                                      *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCReduced, RaftIsReplicatedLog
=============================================================================
