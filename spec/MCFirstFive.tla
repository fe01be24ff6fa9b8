----------------------------- MODULE MCFirstFive ----------------------------
(***************************************************************************)
(* MCFirst with five servers.  Only here can an entry reach a follower,    *)
(* and the others still elect a leader that lacks it.                      *)
(*                                                                         *)
(* To keep the model small, it follows one Plan, and s1 and s2 campaign in *)
(* turn.  It sees no other order.  To see more, make the Plan longer.      *)
(***************************************************************************)
EXTENDS MCFirst

CONSTANTS s4, s5

FiveInOrder == <<s1, s2, s3, s4, s5>>

Plan == <<"timeouts", "commands", "replications",
          "timeouts", "commands", "replications",
          "timeouts", "surprises">>

Planned(kind) == Cardinality({i \in DOMAIN Plan : Plan[i] = kind})
FiveBudgets   == {[kind \in DOMAIN IdealBudget |-> Planned(kind)]}

Spent == Len(Plan) - (left.timeouts + left.commands + left.replications + left.surprises)

IsNextInPlan(kind) ==
  /\ left[kind] > 0
  /\ ~isIdeal => kind = Plan[Spent + 1]
  /\ kind = "surprises" => inFlight = {}

TakesTurns(s) == s = IF isIdeal \/ (Planned("timeouts") - left.timeouts) % 2 = 0 THEN s1 ELSE s2
=============================================================================
