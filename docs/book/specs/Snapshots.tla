---- MODULE Snapshots ----
EXTENDS Commits
VARIABLES commitIndex, snapshotIndex, acked, sent

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b

Each(value) == [s \in Server |-> value]

TermAt(s, i) == IF i = 0 THEN 0 ELSE log[s][i]

SnapshotsInit ==
  /\ CommitsInit
  /\ commitIndex = Each(0)
  /\ snapshotIndex = Each(0)
  /\ acked = Each(0)
  /\ sent = {}

\* A log keeps its entries up to snapshotIndex. They stand for the data of the snapshot.
Compact(s) ==
  /\ commitIndex[s] > snapshotIndex[s]
  /\ snapshotIndex' = [snapshotIndex EXCEPT ![s] = commitIndex[s]]
  /\ UNCHANGED <<term, role, log, committed, commitIndex, acked, sent>>

Kept(s) == SubSeq(log[s], snapshotIndex[s] + 1, Len(log[s]))

SnapshotTerm(s) == TermAt(s, snapshotIndex[s])

\* Elections. lastTerm gives the last term of each server.
LastIndex(s) == snapshotIndex[s] + Len(Kept(s))

LastTermOr(s, ifEmpty) == IF Kept(s) = <<>> THEN ifEmpty ELSE Kept(s)[Len(Kept(s))]

ElectBy(lastTerm) ==
  \E t \in 1..MaxTerm, c \in Server, voters \in SUBSET Server :
    /\ ElectAnyone(c, voters, t)
    /\ \A v \in voters : \/ lastTerm[c] > lastTerm[v]
                         \/ lastTerm[c] = lastTerm[v] /\ LastIndex(c) >= LastIndex(v)
    /\ acked' = [s \in Server |-> IF s \in voters THEN 0 ELSE acked[s]]
    /\ UNCHANGED <<commitIndex, snapshotIndex, sent>>

ElectWithZero == ElectBy([s \in Server |-> LastTermOr(s, 0)])

ElectWithSnapshotTerm == ElectBy([s \in Server |-> LastTermOr(s, SnapshotTerm(s))])

\* The leader. acked[f] is the highest index that f has acknowledged in its current term.
LeaderWrites(l) == ClientWrites(l) /\ UNCHANGED <<commitIndex, snapshotIndex, acked, sent>>

LeaderCommits(l, i) ==
  /\ role[l] = "leader" /\ i \in (commitIndex[l] + 1)..Len(log[l])
  /\ log[l][i] = term[l]
  /\ IsMajority({l} \cup {f \in Server : term[f] = term[l] /\ acked[f] >= i})
  /\ commitIndex' = [commitIndex EXCEPT ![l] = i]
  /\ committed' = IF i > Len(committed) THEN SubSeq(log[l], 1, i) ELSE committed
  /\ UNCHANGED <<term, role, log, snapshotIndex, acked, sent>>

Request(l, prev, last) ==
  [term |-> term[l], prevLogIndex |-> prev, prevLogTerm |-> TermAt(l, prev),
   entries |-> SubSeq(log[l], prev + 1, last), leaderCommit |-> commitIndex[l]]

RequestsAfter(l, prev) == {Request(l, prev, last) : last \in prev..Len(log[l])}

\* All AppendEntries requests that some leader can build from what it has kept.
Requests ==
  UNION {UNION {RequestsAfter(l, prev) : prev \in snapshotIndex[l]..Len(log[l])}
         : l \in {s \in Server : role[s] = "leader"}}

Snapshot(l) ==
  [term |-> term[l], lastIncludedIndex |-> snapshotIndex[l],
   lastIncludedTerm |-> SnapshotTerm(l), data |-> SubSeq(log[l], 1, snapshotIndex[l])]

SendSnapshot(l) ==
  /\ role[l] = "leader" /\ snapshotIndex[l] > 0
  /\ sent' = {Snapshot(l)}
  /\ UNCHANGED <<term, role, log, committed, commitIndex, snapshotIndex, acked>>

\* f follows the leader that has sent m, and acknowledges its log up to index.
Acknowledge(f, m, index) ==
  /\ m.term > term[f] \/ (m.term = term[f] /\ role[f] = "follower")
  /\ term' = [term EXCEPT ![f] = m.term]
  /\ role' = [role EXCEPT ![f] = "follower"]
  /\ acked' = [acked EXCEPT ![f] = IF m.term > term[f] THEN index ELSE Max(@, index)]
  /\ UNCHANGED <<committed, sent>>

RaiseCommit(f, index) == commitIndex' = [commitIndex EXCEPT ![f] = Max(@, index)]

\* AppendEntries arrives.
Covers(f, i, entry) == i > snapshotIndex[f] => Has(f, i, entry)

Matched(m) == m.prevLogIndex + Len(m.entries)

CoversFirst(f, m, n) == \A k \in 1..n : Covers(f, m.prevLogIndex + k, m.entries[k])

Merged(f, m) ==
  LET same == Cardinality({n \in 1..Len(m.entries) : CoversFirst(f, m, n)})
      rest == SubSeq(m.entries, same + 1, Len(m.entries))
  IN  IF rest = <<>> THEN log[f] ELSE SubSeq(log[f], 1, m.prevLogIndex + same) \o rest

AppendEntries(f, m) ==
  /\ Covers(f, m.prevLogIndex, m.prevLogTerm)
  /\ Acknowledge(f, m, Matched(m))
  /\ log' = [log EXCEPT ![f] = Merged(f, m)]
  /\ RaiseCommit(f, Min(m.leaderCommit, Matched(m)))
  /\ UNCHANGED snapshotIndex

AcknowledgeAll(f, m) ==
  /\ m.prevLogIndex < snapshotIndex[f]
  /\ Acknowledge(f, m, LastIndex(f))
  /\ UNCHANGED <<log, commitIndex, snapshotIndex>>

\* InstallSnapshot arrives.
Install(f, m) ==
  /\ Acknowledge(f, m, m.lastIncludedIndex)
  /\ log' = [log EXCEPT ![f] = m.data]
  /\ snapshotIndex' = [snapshotIndex EXCEPT ![f] = m.lastIncludedIndex]
  /\ commitIndex' = [commitIndex EXCEPT ![f] = m.lastIncludedIndex]

HasLastEntry(f, m) == Covers(f, m.lastIncludedIndex, m.lastIncludedTerm)

KeepLog(f, m, index) ==
  /\ HasLastEntry(f, m)
  /\ Acknowledge(f, m, index)
  /\ RaiseCommit(f, m.lastIncludedIndex)
  /\ UNCHANGED <<log, snapshotIndex>>

InstallIfNeeded(f, m) == ~HasLastEntry(f, m) /\ Install(f, m)

Local ==
  \/ \E s \in Server : LeaderWrites(s) \/ Compact(s)
  \/ \E l \in Server, i \in 1..MaxLen : LeaderCommits(l, i)

Common == Local \/ \E l \in Server : SendSnapshot(l)

EntriesArrive == \E m \in Requests, f \in Server : AppendEntries(f, m)

SnapshotArrives ==
  \E m \in sent, f \in Server : KeepLog(f, m, m.lastIncludedIndex) \/ InstallIfNeeded(f, m)

InstallAlways == \E m \in sent, f \in Server : Install(f, m)

InsideArrives == \E m \in Requests, f \in Server : AcknowledgeAll(f, m)

OutsideArrives ==
  \E m \in Requests, f \in Server : m.prevLogIndex >= snapshotIndex[f] /\ AppendEntries(f, m)

\* Each of these three designs has one mistake.
ZeroNext == Common \/ ElectWithZero \/ EntriesArrive \/ SnapshotArrives

InstallingNext == Common \/ ElectWithSnapshotTerm \/ EntriesArrive \/ InstallAlways

AcknowledgingNext ==
  Common \/ ElectWithSnapshotTerm \/ InsideArrives \/ OutsideArrives \/ SnapshotArrives

\* Raft has none of them.
SnapshotsNext == Common \/ ElectWithSnapshotTerm \/ EntriesArrive \/ SnapshotArrives

CommittedIsOnMajority ==
  IsMajority({s \in Server : \A i \in 1..Len(committed) : Has(s, i, committed[i])})

CommitIsTrue ==
  \A s \in Server : \A i \in 1..commitIndex[s] : i <= Len(committed) /\ Has(s, i, committed[i])
====
