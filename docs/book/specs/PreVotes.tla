---- MODULE PreVotes ----
EXTENDS Integers, FiniteSets
CONSTANTS Server, MaxTerm, Leader, Away, Unreached
VARIABLES term, role, preVotes, cut

IsMajority(servers) == 2 * Cardinality(servers) > Cardinality(Server)

\* Leader leads term 1. The links between Away and the servers in cut are broken.
Init ==
  /\ term = [s \in Server |-> 1]
  /\ role = [s \in Server |-> IF s = Leader THEN "leader" ELSE "follower"]
  /\ preVotes = [s \in Server |-> {}]
  /\ cut = Unreached

Reaches(a, b) == \A s \in cut : {a, b} # {Away, s}

HasLeader(s) == \E l \in Server : role[l] = "leader" /\ Reaches(l, s) /\ term[l] >= term[s]

\* A server that was cut off from all returns. A single broken link stays broken.
Heal == cut = Server \ {Away} /\ cut' = {} /\ UNCHANGED <<term, role, preVotes>>

\* A request or an answer of Raft carries a later term to s.
LearnTerm(s, from) ==
  /\ Reaches(from, s) /\ term[from] > term[s]
  /\ term' = [term EXCEPT ![s] = term[from]]
  /\ role' = [role EXCEPT ![s] = "follower"]
  /\ UNCHANGED <<preVotes, cut>>

Common == Heal \/ \E s, from \in Server : LearnTerm(s, from)

Timeout(c) ==
  /\ ~HasLeader(c) /\ term[c] < MaxTerm
  /\ term' = [term EXCEPT ![c] = @ + 1]
  /\ role' = [role EXCEPT ![c] = "candidate"]
  /\ preVotes' = [preVotes EXCEPT ![c] = {}]
  /\ UNCHANGED cut

\* The first design: Raft as it is.
PlainNext == Common \/ \E c \in Server : Timeout(c)

\* c asks v, and v says yes. All logs are equal here, so only the terms matter.
Grant(v, c) ==
  /\ ~HasLeader(c) /\ Reaches(c, v) /\ term[v] <= term[c]
  /\ preVotes' = [preVotes EXCEPT ![c] = @ \cup {c, v}]
  /\ UNCHANGED <<term, role, cut>>

Campaign(c) == IsMajority(preVotes[c]) /\ Timeout(c)

\* The second design: a server asks first.
AskingNext == Common \/ \E c, v \in Server : Grant(v, c) \/ Campaign(c)

GrantWithoutLeader(v, c) == ~HasLeader(v) /\ Grant(v, c)

\* The last design: a server sticks to its leader.
Next == Common \/ \E c, v \in Server : GrantWithoutLeader(v, c) \/ Campaign(c)

LeaderStays == role[Leader] = "leader"
====
