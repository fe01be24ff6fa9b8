---- MODULE CheckQuorum ----
EXTENDS Leases

\* Here answers arrive at once. asked[l] says that a majority has answered since the last check,
\* and lease[l] is the time until the next check.

\* The new leader's first heartbeat reaches its voters.
ElectAndAsk(c, voters) ==
  /\ \A v \in voters : silence[v] = 0
  /\ Win(c, voters)
  /\ silence' = Set(silence, voters \ {c}, Silence)
  /\ asked' = [Set(asked, voters, FALSE) EXCEPT ![c] = TRUE]
  /\ lease' = [Set(lease, voters, 0) EXCEPT ![c] = Lease]
  /\ UNCHANGED timer

IsCheckDue(l) == role[l] = "leader" /\ lease[l] = 0

StepDown(l) ==
  /\ role' = [role EXCEPT ![l] = "follower"]
  /\ UNCHANGED <<term, silence, asked, timer, lease>>

Check(l) == IsCheckDue(l) /\ IF asked[l] THEN TakeLease(l, Lease) ELSE StepDown(l)

\* No check is late.
TimePasses == (\A l \in Server : ~IsCheckDue(l)) /\ Tick

QuorumNext ==
  \/ \E l \in Server : Check(l)
  \/ TimePasses
  \/ \E s \in Server, servers \in Majorities : ElectAndAsk(s, servers) \/ Ask(s, servers)
====
