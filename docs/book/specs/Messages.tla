---- MODULE Messages ----
EXTENDS Commits
CONSTANT MaxMessages
VARIABLES commitIndex, nextIndex, matchIndex, network

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b

Each(value) == [s \in Server |-> value]

TermAt(s, i) == IF i = 0 THEN 0 ELSE log[s][i]

MessagesInit ==
  /\ CommitsInit
  /\ commitIndex = Each(0)
  /\ nextIndex = Each(Each(1))
  /\ matchIndex = Each(Each(0))
  /\ network = {}

\* The network. A message that has arrived may stay in it, and arrive again.
Requests == {m \in network : m.type = "request"}
Responses == {m \in network : m.type = "response"}

AddTo(others, m) == Cardinality(others) < MaxMessages /\ network' = others \cup {m}

Reply(m, response) == AddTo(network \ {m}, response) \/ AddTo(network, response)

Consume(m) == network' = network \ {m} \/ UNCHANGED network

MessageIsLost ==
  /\ \E m \in network : network' = network \ {m}
  /\ UNCHANGED <<term, role, log, committed, commitIndex, nextIndex, matchIndex>>

\* The leader sends.
NewLeader(c, voters, t) ==
  /\ ElectUpToDate(c, voters, t)
  /\ nextIndex' = [nextIndex EXCEPT ![c] = Each(Len(log[c]) + 1)]
  /\ matchIndex' = [matchIndex EXCEPT ![c] = Each(0)]
  /\ UNCHANGED <<commitIndex, network>>

LeaderWrites(l) == ClientWrites(l) /\ UNCHANGED <<commitIndex, nextIndex, matchIndex, network>>

Request(l, f, last) ==
  [type |-> "request", from |-> l, to |-> f, term |-> term[l],
   prevLogIndex |-> nextIndex[l][f] - 1,
   prevLogTerm |-> TermAt(l, nextIndex[l][f] - 1),
   entries |-> SubSeq(log[l], nextIndex[l][f], last),
   leaderCommit |-> commitIndex[l]]

LeaderSends(l, f) ==
  /\ role[l] = "leader" /\ f # l
  /\ \E last \in (nextIndex[l][f] - 1)..Len(log[l]) : AddTo(network, Request(l, f, last))
  /\ UNCHANGED <<term, role, log, committed, commitIndex, nextIndex, matchIndex>>

\* The follower answers.
Fits(f, m) ==
  /\ m.term >= term[f]
  /\ m.prevLogIndex > 0 => Has(f, m.prevLogIndex, m.prevLogTerm)

Matched(m) == m.prevLogIndex + Len(m.entries)

Follow(s, m) ==
  /\ term' = [term EXCEPT ![s] = Max(@, m.term)]
  /\ role' = [role EXCEPT ![s] = IF m.term >= term[s] THEN "follower" ELSE @]
  /\ UNCHANGED <<committed, nextIndex, matchIndex>>

Accept(f, m, newLog) ==
  /\ Fits(f, m) /\ Follow(f, m)
  /\ log' = [log EXCEPT ![f] = newLog]
  /\ commitIndex' = [commitIndex EXCEPT ![f] = Max(@, Min(m.leaderCommit, Matched(m)))]
  /\ Reply(m, [type |-> "response", from |-> f, to |-> m.from, term |-> m.term,
               success |-> TRUE, matchIndex |-> Matched(m)])

Refuse(f, m) ==
  /\ ~Fits(f, m) /\ Follow(f, m)
  /\ Reply(m, [type |-> "response", from |-> f, to |-> m.from, term |-> Max(term[f], m.term),
               success |-> FALSE, lastLogIndex |-> Len(log[f])])
  /\ UNCHANGED <<log, commitIndex>>

FollowerRefuses == \E m \in Requests : Refuse(m.to, m)

Replaced(f, m) == SubSeq(log[f], 1, m.prevLogIndex) \o m.entries

FollowerReplaces == \E m \in Requests : Accept(m.to, m, Replaced(m.to, m))

HasFirst(f, m, n) == \A k \in 1..n : Has(f, m.prevLogIndex + k, m.entries[k])

Merged(f, m) ==
  LET same == Cardinality({n \in 1..Len(m.entries) : HasFirst(f, m, n)})
      rest == SubSeq(m.entries, same + 1, Len(m.entries))
  IN  IF rest = <<>> THEN log[f] ELSE SubSeq(log[f], 1, m.prevLogIndex + same) \o rest

FollowerMerges == \E m \in Requests : Accept(m.to, m, Merged(m.to, m))

\* The leader reads the answers.
IsCurrent(l, m) == role[l] = "leader" /\ m.term = term[l]

Record(l, m, index) ==
  /\ IsCurrent(l, m) /\ Consume(m)
  /\ matchIndex' = [matchIndex EXCEPT ![l][m.from] = Max(@, index)]
  /\ nextIndex' = [nextIndex EXCEPT ![l][m.from] = Max(@, index + 1)]
  /\ UNCHANGED <<term, role, log, committed, commitIndex>>

LeaderAssumes == \E m \in Responses : m.success /\ Record(m.to, m, Len(log[m.to]))

LeaderRecords == \E m \in Responses : m.success /\ Record(m.to, m, m.matchIndex)

GoBack(l, m, index) ==
  /\ IsCurrent(l, m) /\ Consume(m)
  /\ nextIndex' = [nextIndex EXCEPT ![l][m.from] = index]
  /\ UNCHANGED <<term, role, log, committed, commitIndex, matchIndex>>

OneBack(l, f) == Max(nextIndex[l][f] - 1, matchIndex[l][f] + 1)

LeaderGoesBack == \E m \in Responses : ~m.success /\ GoBack(m.to, m, OneBack(m.to, m.from))

LeaderStepsDown ==
  \E m \in Responses :
    m.term > term[m.to] /\ Follow(m.to, m) /\ Consume(m) /\ UNCHANGED <<log, commitIndex>>

LeaderCommits(l, i) ==
  /\ role[l] = "leader" /\ i \in (commitIndex[l] + 1)..Len(log[l])
  /\ log[l][i] = term[l]
  /\ IsMajority({l} \cup {f \in Server : matchIndex[l][f] >= i})
  /\ commitIndex' = [commitIndex EXCEPT ![l] = i]
  /\ committed' = IF i > Len(committed) THEN SubSeq(log[l], 1, i) ELSE committed
  /\ UNCHANGED <<term, role, log, nextIndex, matchIndex, network>>

Common ==
  \/ \E l \in Server : LeaderWrites(l)
  \/ \E l, f \in Server : LeaderSends(l, f)
  \/ \E l \in Server, i \in 1..MaxLen : LeaderCommits(l, i)
  \/ \E t \in 1..MaxTerm, c \in Server, voters \in SUBSET Server : NewLeader(c, voters, t)
  \/ FollowerRefuses \/ LeaderStepsDown \/ MessageIsLost

\* The first design takes a success to mean that the follower has the leader's whole log.
AssumingNext == Common \/ LeaderGoesBack \/ FollowerReplaces \/ LeaderAssumes

\* In the second design, the response says what the request has matched.
ReplacingNext == Common \/ LeaderGoesBack \/ FollowerReplaces \/ LeaderRecords

\* Raft also deletes entries only after a conflict.
MessagesNext == Common \/ LeaderGoesBack \/ FollowerMerges \/ LeaderRecords

MatchIsTrue ==
  \A l, f \in Server : (role[l] = "leader" /\ term[f] = term[l]) =>
    \A i \in 1..matchIndex[l][f] : Has(f, i, log[l][i])

CommitIsTrue ==
  \A s \in Server : \A i \in 1..commitIndex[s] : i <= Len(committed) /\ Has(s, i, committed[i])
====
