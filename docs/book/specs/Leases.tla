---- MODULE Leases ----
EXTENDS Integers, FiniteSets, TLC
CONSTANTS Server, MaxTerm, Lease, Silence, Drift
VARIABLES term, role, silence, asked, timer, lease

Majorities == {servers \in SUBSET Server : 2 * Cardinality(servers) > Cardinality(Server)}

\* The variable f, with a new value for some servers.
Set(f, servers, value) == [s \in Server |-> IF s \in servers THEN value ELSE f[s]]

Init ==
  /\ term = [s \in Server |-> 0]
  /\ role = [s \in Server |-> "follower"]
  /\ silence = [s \in Server |-> 0]
  /\ asked = [s \in Server |-> FALSE]
  /\ timer = [s \in Server |-> 0]
  /\ lease = [s \in Server |-> 0]

LoseLeases(servers) ==
  /\ asked' = Set(asked, servers, FALSE)
  /\ timer' = Set(timer, servers, 0)
  /\ lease' = Set(lease, servers, 0)

Follow(l, servers, t) ==
  /\ l \in servers
  /\ term' = Set(term, servers, t)
  /\ role' = [Set(role, servers, "follower") EXCEPT ![l] = "leader"]

Win(c, voters) ==
  /\ term[c] < MaxTerm
  /\ \A v \in voters : term[v] <= term[c]
  /\ Follow(c, voters, term[c] + 1)

Elect(c, voters) ==
  /\ \A v \in voters : silence[v] = 0
  /\ Win(c, voters) /\ LoseLeases(voters)
  /\ UNCHANGED silence

\* A heartbeat of l reaches a majority. Their answers are now on their way.
Ask(l, servers) ==
  /\ role[l] = "leader"
  /\ \A s \in servers : term[s] <= term[l]
  /\ Follow(l, servers, term[l])
  /\ silence' = Set(silence, servers \ {l}, Silence)
  /\ asked' = [Set(asked, servers, FALSE) EXCEPT ![l] = TRUE]
  /\ timer' = [Set(timer, servers, 0) EXCEPT ![l] = Lease]
  /\ lease' = Set(lease, servers \ {l}, 0)

CountDown(f) == [s \in Server |-> IF f[s] > 0 THEN f[s] - 1 ELSE 0]

Tick ==
  /\ silence' = CountDown(silence)
  /\ timer' = CountDown(timer)
  /\ lease' = CountDown(lease)
  /\ UNCHANGED <<term, role, asked>>

Common == Tick \/ \E s \in Server, servers \in Majorities : Elect(s, servers) \/ Ask(s, servers)

\* The answers arrive, and l takes a lease of so many ticks.
TakeLease(l, ticks) ==
  /\ asked[l]
  /\ lease' = [lease EXCEPT ![l] = ticks]
  /\ asked' = [asked EXCEPT ![l] = FALSE]
  /\ timer' = [timer EXCEPT ![l] = 0]
  /\ UNCHANGED <<term, role, silence>>

\* The first design: the lease begins when the answers arrive.
LateNext == Common \/ \E l \in Server : TakeLease(l, Lease)

\* s restarts, and is then silent for so many ticks.
Restart(s, ticks) ==
  /\ role' = [role EXCEPT ![s] = "follower"]
  /\ silence' = [silence EXCEPT ![s] = ticks]
  /\ LoseLeases({s})
  /\ UNCHANGED term

\* The second design: the lease began with the heartbeat. A restart forgets the promise.
ForgetfulNext == Common \/ \E s \in Server : TakeLease(s, timer[s]) \/ Restart(s, 0)

EndEarly(s) ==
  /\ silence[s] \in 1..Drift
  /\ silence' = [silence EXCEPT ![s] = 0]
  /\ UNCHANGED <<term, role, asked, timer, lease>>

\* The last design: a server is silent after a restart. Clocks drift.
Next ==
  \/ Common
  \/ \E s \in Server : TakeLease(s, timer[s]) \/ Restart(s, Silence) \/ EndEarly(s)

HasLease(l) == role[l] = "leader" /\ lease[l] > 0

IsReplaced(l) == \E s \in Server : term[s] > term[l]

NoStaleLease == \A l \in Server : HasLease(l) => ~IsReplaced(l)

Renamings == Permutations(Server)
====
