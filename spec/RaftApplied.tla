----------------------------- MODULE RaftApplied -----------------------------
(***************************************************************************)
(* State Machine Safety in the words of the paper's Figure 3:              *)
(*                                                                         *)
(*   If a server has applied a log entry at a given index to its state     *)
(*   machine, no other server will ever apply a different log entry for    *)
(*   the same index.                                                       *)
(*                                                                         *)
(* One state cannot show "ever", because a server forgets what it has      *)
(* applied when it restarts.  So the sentence is two formulas.  An applied *)
(* entry is the one in the history `committed`, and no step changes an     *)
(* entry of that history.                                                  *)
(***************************************************************************)
EXTENDS RaftProperties

\* Each entry that a server has applied is the committed entry of its index.
AppliesOnlyCommitted ==
  \A s \in Server : \A index \in 1 .. lastApplied[s] :
    index <= Len(committed) /\ HoldsCommitted(s, index)

\* The committed entry of an index never changes, not even at a restart.
CommittedStaysStep ==
  \A index \in 1 .. Len(committed) :
    index <= Len(committed') /\ committed'[index].entry = committed[index].entry

=============================================================================
