--------------------------- MODULE RaftAddresses ----------------------------
(***************************************************************************)
(* RaftComplete, and entries that change only the addresses of members.    *)
(*                                                                         *)
(* The spec has no addresses.  So such an entry repeats the leader's       *)
(* configuration.  It counts as a change: the next one waits until it is   *)
(* committed.  The leader need not have committed an entry of its term,    *)
(* since no voter comes or goes.                                           *)
(*                                                                         *)
(* A trace shows the step as a ClientRequest.  The check of traces takes   *)
(* its entry for a command, so it lets the next change begin at once.      *)
(***************************************************************************)
EXTENDS RaftComplete

\* The leader s may append its own configuration once more.
MayRepeat(s, next) ==
  /\ MembersChange
  /\ next = ConfigurationOf(s)
  /\ ~IsJoint(next)
  /\ LatestChangeIsCommitted(s)
  /\ EveryChangeIsApplied(s)

AddressesNext ==
  \/ CompleteNext
  \/ \E s \in Server : \E command \in {next \in Configurations : MayRepeat(s, next)} :
       DoClientRequest(s, command)

AddressesSpec == CompleteInit /\ [][AddressesNext]_completeVars

=============================================================================
