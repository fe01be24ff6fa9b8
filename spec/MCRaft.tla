------------------------------- MODULE MCRaft -------------------------------
(***************************************************************************)
(* The bounds that make Raft finite for TLC.  Most models extend this      *)
(* module.  With MCRaft.cfg it is a model itself:                          *)
(*                                                                         *)
(*     java -cp tla2tools.jar tlc2.TLC MCRaft                              *)
(*                                                                         *)
(* That tries every order of steps of Spec, with two servers and one term. *)
(* It grows fast with more.  To test an edit, use MCFirst.                 *)
(*                                                                         *)
(* LeaderCompleteness and OnlyOwnTermIsCounted cannot fail without a       *)
(* leader of a second term.  So MCRaft.cfg leaves them out.  MCFirst       *)
(* checks both.                                                            *)
(***************************************************************************)
EXTENDS RaftProperties, TLC

CONSTANTS
  MaxTerm,      \* no server begins a term above this one
  MaxLog        \* no leader appends beyond this length

ASSUME SomeTermIsBegun == MaxTerm \in Nat \ {0}
ASSUME MaxLogIsALength == MaxLog \in Nat

\* A leader that may send any slice loses no behavior by a fixed nextIndex, since no
\* guard reads it.
LowestNextIndex(s, match) == {match + 1}

\* Within the bounds: a state beyond them is not explored further.
WithinBounds ==
  \A s \in Server : currentTerm[s] <= MaxTerm /\ Len(log[s]) <= MaxLog

Symmetry == Permutations(Server)

\* What was sent to s.
MessagesTo(s) == {m \in messages : m.to = s}

\* Election Safety where one server wins a term twice, which `elections` cannot tell.
NoTermIsWonTwice == [][role' # role => ElectionSafetyStep]_role

=============================================================================
