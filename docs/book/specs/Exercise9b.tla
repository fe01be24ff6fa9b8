---- MODULE Exercise9b ----
EXTENDS Leases

\* The last term in which a server has sent TimeoutNow, or 0.
VARIABLE handedOver

\* Your answer:
MayUseLease(l) == HasLease(l)
\* End of your answer.

ExerciseInit == Init /\ handedOver = [s \in Server |-> 0]

\* The leader sends TimeoutNow, and gives up the lease that it has.
HandOver(l) ==
  /\ role[l] = "leader"
  /\ handedOver' = [handedOver EXCEPT ![l] = term[l]]
  /\ LoseLeases({l})
  /\ UNCHANGED <<term, role, silence>>

\* TimeoutNow of its own term reaches c. Even silent servers vote for c.
TakeOver(c, voters) ==
  /\ term[c] > 0 /\ \E l \in Server \ {c} : handedOver[l] = term[c]
  /\ Win(c, voters) /\ LoseLeases(voters)
  /\ UNCHANGED <<silence, handedOver>>

Elects(c, voters) == Elect(c, voters) /\ UNCHANGED handedOver
Asks(l, servers) == Ask(l, servers) /\ UNCHANGED handedOver
TakesLease(l) == TakeLease(l, timer[l]) /\ UNCHANGED handedOver
TimePasses == Tick /\ UNCHANGED handedOver

ExerciseNext ==
  \/ TimePasses
  \/ \E l \in Server : TakesLease(l) \/ HandOver(l)
  \/ \E s \in Server, servers \in Majorities :
       Elects(s, servers) \/ Asks(s, servers) \/ TakeOver(s, servers)

NoStaleRead == \A l \in Server : MayUseLease(l) => role[l] = "leader" /\ ~IsReplaced(l)
====
