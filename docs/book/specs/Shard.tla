---- MODULE Shard ----
EXTENDS Integers
VARIABLES owners, counter

Init == owners = {"A"} /\ counter = 0

Write == owners # {} /\ counter' = counter + 1 /\ UNCHANGED owners

Release == owners # {} /\ owners' = {} /\ UNCHANGED counter

Acquire(g) == owners = {} /\ owners' = {g} /\ UNCHANGED counter

Next == Write \/ Release \/ \E g \in {"A", "B"} : Acquire(g)

Spec == Init /\ [][Next]_<<owners, counter>>
====
