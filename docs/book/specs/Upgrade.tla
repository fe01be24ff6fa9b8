---- MODULE Upgrade ----
EXTENDS Integers, FiniteSets
CONSTANTS Server, MaxTerm, Leader, Away
VARIABLES term, role, entries, upgraded

IsMajority(servers) == 2 * Cardinality(servers) > Cardinality(Server)

Init ==
  /\ term = [s \in Server |-> 1]
  /\ role = [s \in Server |-> IF s = Leader THEN "leader" ELSE "follower"]
  /\ entries = [s \in Server |-> 0]
  /\ upgraded = FALSE

\* Before the upgrade, Away is cut off, and has no pre-votes.
Timeout ==
  /\ ~upgraded /\ term[Away] < MaxTerm
  /\ term' = [term EXCEPT ![Away] = @ + 1]
  /\ role' = [role EXCEPT ![Away] = "candidate"]
  /\ UNCHANGED <<entries, upgraded>>

Write ==
  /\ ~upgraded /\ entries[Leader] = 0
  /\ entries' = [s \in Server |-> IF s = Away THEN 0 ELSE 1]
  /\ UNCHANGED <<term, role, upgraded>>

\* A majority restarts with pre-votes, and all its links work. The others stay down.
Upgrade(servers) ==
  /\ ~upgraded /\ IsMajority(servers) /\ Leader \notin servers
  /\ role' = [s \in Server |-> IF s \in servers THEN "follower" ELSE "down"]
  /\ upgraded' = TRUE
  /\ UNCHANGED <<term, entries>>

Running == {s \in Server : upgraded /\ role[s] # "down"}
Leaders == {s \in Running : role[s] = "leader"}

WouldVote(v, c) == term[v] <= term[c] /\ entries[v] <= entries[c]

\* c wins its pre-vote, and then its election.
Elect(c) ==
  LET voters == {v \in Running : WouldVote(v, c)}
  IN  /\ c \in Running /\ Leaders = {} /\ IsMajority(voters)
      /\ term' = [s \in Server |-> IF s \in voters THEN term[c] + 1 ELSE term[s]]
      /\ role' = [role EXCEPT ![c] = "leader"]
      /\ UNCHANGED <<entries, upgraded>>

\* A leader can always work. So only a state without one can be a deadlock.
Serve == Leaders # {} /\ UNCHANGED <<term, role, entries, upgraded>>

\* The first design: a server drops a question of an earlier term.
SilentNext ==
  \/ Timeout \/ Write \/ Serve
  \/ \E servers \in SUBSET Server : Upgrade(servers)
  \/ \E c \in Server : Elect(c)

Reject(v, c) ==
  /\ v \in Running /\ c \in Running /\ Leaders = {}
  /\ term[v] > term[c]
  /\ term' = [term EXCEPT ![c] = term[v]]
  /\ UNCHANGED <<role, entries, upgraded>>

\* The last design: it answers with its own term. An answer that changes nothing must not hide a deadlock.
Next == SilentNext \/ \E v, c \in Server : Reject(v, c) /\ term' # term

LeaderHasWrite == \A l \in Leaders : entries[l] = entries[Leader]
====
