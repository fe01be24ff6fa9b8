------------------------------- MODULE MCSpec -------------------------------
(***************************************************************************)
(* A small model of Spec that needs only this folder and TLC.  TLC also    *)
(* evaluates the assumptions of Raft.tla, so they can be met.              *)
(***************************************************************************)
\* It has two servers and one term, and grows fast with more.  To test an edit, use MCFirst.
EXTENDS RaftProperties, RaftTyping

CONSTANTS MaxTerm, MaxLog

WithinBounds == \A s \in Server : currentTerm[s] <= MaxTerm /\ Len(log[s]) <= MaxLog
=============================================================================
