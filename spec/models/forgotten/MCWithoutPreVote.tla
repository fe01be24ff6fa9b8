---------------------------- MODULE MCWithoutPreVote ----------------------------
(***************************************************************************)
(* A server that does not hear the leader begins an election, though the   *)
(* others hear it: the leader loses its majority.                          *)
(***************************************************************************)
EXTENDS MCPreVote
=============================================================================
