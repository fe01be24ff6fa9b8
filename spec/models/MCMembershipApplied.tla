------------------------- MODULE MCMembershipApplied -------------------------
(***************************************************************************)
(* Servers that go by the configuration that they have applied, as those   *)
(* of etcd do. Leaders change the voters before they have committed an     *)
(* entry of their term, as in MCMembershipForgetOwnTermIsCommitted, and    *)
(* with more servers connected. Nothing is lost: that error needs a        *)
(* server that goes by a change which is undone.                           *)
(*                                                                         *)
(* A server applies a committed change whenever it likes.                  *)
(***************************************************************************)
EXTENDS MCMembershipRestricted

Everybody(s)  == TRUE
AppliedLog(s) == SubSeq(log[s], 1, lastApplied[s])

EachOther   == <<{Only({s1, s3, s4})}, {Only({s2, s3, s4})}, {}>>
Partitioned == <<{s1}, Server, Server>>

\* s2 begins term 2 once s1 has changed the voters, and s1 term 3 once s2 has committed.
InTurn(s) ==
  \/ s = s2 /\ currentTerm[s] = 1 /\ LastIndex(s1) = 2
  \/ s = s1 /\ currentTerm[s] = 2 /\ commitIndex[s2] > 1

=============================================================================
