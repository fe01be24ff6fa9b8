---- MODULE Rounds ----
EXTENDS Integers, FiniteSets
CONSTANT Server
VARIABLES role, votedFor

vars == <<role, votedFor>>

None == "none"

HasMajority(c) == 2 * Cardinality({v \in Server : votedFor[v] = c}) > Cardinality(Server)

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

Win(c) ==
  /\ HasMajority(c)
  /\ role' = [role EXCEPT ![c] = "leader"]
  /\ UNCHANGED votedFor

\* The vote is split. In the next term, nobody is a candidate or has voted yet.
NextTerm ==
  /\ \A s \in Server : votedFor[s] # None /\ ~HasMajority(s)
  /\ role' = [s \in Server |-> "follower"]
  /\ votedFor' = [s \in Server |-> None]

Next == NextTerm \/ \E s, c \in Server : Timeout(s) \/ Vote(s, c) \/ Win(s)

LeaderIsElected == <>(\E s \in Server : role[s] = "leader")

RandomTimeouts == SF_vars(\E v, c \in Server : Vote(v, c))

Spec ==
  /\ Init /\ [][Next]_vars
  /\ WF_vars(Next)
  /\ RandomTimeouts
====
