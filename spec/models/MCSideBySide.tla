---------------------------- MODULE MCSideBySide ----------------------------
(***************************************************************************)
(* RaftRefinesSafeRaft within bounds: one leader commits one entry, and    *)
(* SafeRaft follows each step.                                             *)
(***************************************************************************)
EXTENDS RaftRefinesSafeRaft

CONSTANT s1

LowestNextIndex(s, match) == {match + 1}

\* For Nat, from which SafeRaft chooses an index.
SmallNumbers == 0 .. 2

WithinBounds ==
  /\ \A s \in Server : currentTerm[s] <= 1 /\ LastIndex(s) <= 1 /\ votedFor[s] \in {Nil, s1}
  /\ \A m \in messages : m.type = AppendEntriesRequest => m.entries = <<[term |-> 1, command |-> NoOp]>>

SafeRaftCanFollow == InStep \/ ENABLED SafeRaftFollows
=============================================================================
