----------------------------- MODULE MCFirstFive ----------------------------
(***************************************************************************)
(* MCFirst with five servers.  Only here can an entry reach a follower,    *)
(* and the others still elect a leader that lacks it.                      *)
(*                                                                         *)
(* To keep the model small, a behavior with commands follows one Plan, in  *)
(* which s1 and s2 campaign in turn.  The model sees no other order of     *)
(* those steps.  To see more, make the Plan longer.                        *)
(***************************************************************************)
EXTENDS MCFirst

CONSTANTS s4, s5

FiveInOrder == <<s1, s2, s3, s4, s5>>

Plan == <<"timeouts", "commands", "replications",
          "timeouts", "commands", "replications",
          "timeouts", "surprises">>

Planned(kind) == Cardinality({i \in DOMAIN Plan : Plan[i] = kind})

FiveBudgets ==
  {[kind \in DOMAIN IdealBudget |-> Planned(kind)],
   Budget(2, 0, 0, 1)}  \* troubled elections, in any order

FollowsPlan == ~isIdeal /\ (left.commands > 0 \/ \E s \in Server : log[s] # <<>>)

Spent == Len(Plan) - (left.timeouts + left.commands + left.replications + left.surprises)

IsNextInPlan(kind) ==
  /\ left[kind] > 0
  /\ FollowsPlan => kind = Plan[Spent + 1] /\ (kind = "surprises" => inFlight = {})

TakesTurns(s) ==
  IF FollowsPlan THEN s = Order[1 + ((Planned("timeouts") - left.timeouts) % 2)] ELSE InTurn(s)
=============================================================================
