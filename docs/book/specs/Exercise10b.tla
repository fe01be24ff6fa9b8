---- MODULE Exercise10b ----
EXTENDS Integers, FiniteSets
CONSTANTS Server, Away, MaxRound

\* round[c] counts the questions of c. granted has each pre-vote that was sent.
\* lacked has the servers that were without a leader at some moment since Away last asked.
VARIABLES term, hasLeader, round, preVotes, granted, lacked

\* Your answer:
Counts(c, m) == m.term = term[c]
\* End of your answer.

IsMajority(servers) == 2 * Cardinality(servers) > Cardinality(Server)

Init ==
  /\ term = [s \in Server |-> 1]
  /\ hasLeader = [s \in Server |-> s # Away]
  /\ round = [s \in Server |-> 0]
  /\ preVotes = [s \in Server |-> {}]
  /\ granted = {}
  /\ lacked = {Away}

LoseLeader(s) ==
  /\ hasLeader' = [hasLeader EXCEPT ![s] = FALSE]
  /\ lacked' = lacked \cup {s}
  /\ UNCHANGED <<term, round, preVotes, granted>>

FindLeader(s) ==
  /\ hasLeader' = [hasLeader EXCEPT ![s] = TRUE]
  /\ UNCHANGED <<term, round, preVotes, granted, lacked>>

Ask ==
  /\ round[Away] < MaxRound
  /\ round' = [round EXCEPT ![Away] = @ + 1]
  /\ preVotes' = [preVotes EXCEPT ![Away] = {Away}]
  /\ lacked' = {s \in Server : ~hasLeader[s]}
  /\ UNCHANGED <<term, hasLeader, granted>>

\* v gets the question, and copies its term and its round into a pre-vote.
Grant(v) ==
  /\ round[Away] > 0 /\ ~hasLeader[v]
  /\ granted' = granted \cup {[from |-> v, term |-> term[Away], round |-> round[Away]]}
  /\ UNCHANGED <<term, hasLeader, round, preVotes, lacked>>

CountYesOf(v) ==
  /\ \E m \in granted : m.from = v /\ Counts(Away, m)
  /\ preVotes' = [preVotes EXCEPT ![Away] = @ \cup {v}]
  /\ UNCHANGED <<term, hasLeader, round, granted, lacked>>

Next == Ask \/ \E s \in Server \ {Away} : LoseLeader(s) \/ FindLeader(s) \/ Grant(s) \/ CountYesOf(s)

ElectionHasCause == IsMajority(preVotes[Away]) => IsMajority(lacked)
====
