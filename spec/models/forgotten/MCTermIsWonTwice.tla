--------------------------- MODULE MCTermIsWonTwice ---------------------------
(***************************************************************************)
(* NoTermIsWonTwice sees that one server wins a term a second time, which  *)
(* ElectionSafety cannot: the set `elections` stays the same.  s1 alone    *)
(* begins elections; it restarts in term 0, since the rule                 *)
(* RecoveredCurrentTerm is forgotten, and asks for the same votes again.   *)
(***************************************************************************)
EXTENDS MCRestricted

FirstLeads == <<{s1}>>
OnlyFirstRestarts(s) == s = s1

=============================================================================
