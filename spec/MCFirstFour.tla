----------------------------- MODULE MCFirstFour ----------------------------
(***************************************************************************)
(* MCFirst with four servers, where half of them are no majority.  A pass  *)
(* is no proof: these budgets are smaller than those of MCFirst.           *)
(***************************************************************************)
EXTENDS MCFirst

CONSTANT s4

FourInOrder == <<s1, s2, s3, s4>>

FourBudgets ==
  {Budget(2, 1, 2, 0),  \* a commit, and the next leader
   Budget(2, 0, 0, 1)}  \* a split vote
=============================================================================
