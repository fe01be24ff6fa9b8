---- MODULE AnySize ----
EXTENDS Integers, FiniteSets
CONSTANTS Server, Nil
VARIABLES role, votedFor

ASSUME IsFiniteSet(Server) /\ Nil \notin Server

None == Nil

IsMajority(servers) == 2 * Cardinality(servers) > Cardinality(Server)

Voters(c) == {v \in Server : votedFor[v] = c}

Init ==
  /\ role = [s \in Server |-> "follower"]
  /\ votedFor = [s \in Server |-> None]

Timeout(s) ==
  /\ votedFor[s] = None
  /\ role' = [role EXCEPT ![s] = "candidate"]
  /\ votedFor' = [votedFor EXCEPT ![s] = s]

Vote(v, c) ==
  /\ role[c] = "candidate"
  /\ votedFor[v] = None
  /\ votedFor' = [votedFor EXCEPT ![v] = c]
  /\ UNCHANGED role

BecomeLeader(c) ==
  /\ role[c] = "candidate"
  /\ role' = [role EXCEPT ![c] = "leader"]
  /\ UNCHANGED votedFor

Win(c) == IsMajority(Voters(c)) /\ BecomeLeader(c)

Finished ==
  /\ \E s \in Server : role[s] = "leader"
  /\ UNCHANGED <<role, votedFor>>

Next ==
  \/ \E s \in Server : Timeout(s) \/ Win(s)
  \/ \E v, c \in Server : Vote(v, c)
  \/ Finished

OneLeader ==
  \A s, t \in Server : (role[s] = "leader" /\ role[t] = "leader") => s = t

Spec == Init /\ [][Next]_<<role, votedFor>>
====
