------------------------- MODULE AvailableSituations ------------------------
(***************************************************************************)
(* The situations of the theorems of availability: see Situations.tla.     *)
(***************************************************************************)
EXTENDS RaftAvailability

WorkingServersApply == \A s \in Working : lastApplied'[s] >= Index

RoundCanBegin == \E c \in Working : \E p \in Peers(c) : HasOwnEntry(c) /\ IsCaughtUp(c, p)

MajorityIsCounted ==
  \E c \in Working : HasOwnEntry(c) /\ commitIndex[c] < Index /\ \A p \in Working \ {c} : EntryIsCounted(c, p)
=============================================================================
