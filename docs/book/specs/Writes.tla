---- MODULE Writes ----
EXTENDS Commits
VARIABLES snapshotIndex, acked

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b

Each(value) == [s \in Server |-> value]

First(entries, n) == SubSeq(entries, 1, n)
After(entries, n) == SubSeq(entries, n + 1, Len(entries))

WritesInit == CommitsInit /\ snapshotIndex = Each(0) /\ acked = Each(0)

\* The leader. acked[f] is the highest index that f has acknowledged to the newest leader.
NewLeader == Election /\ acked' = Each(0) /\ UNCHANGED snapshotIndex

LeaderWrites(l) == ClientWrites(l) /\ UNCHANGED <<snapshotIndex, acked>>

LeaderCommits(l, i) ==
  /\ IsNewestLeader(l) /\ IsPending(l, i) /\ log[l][i] = term[l]
  /\ IsMajority({l} \cup {f \in Server : acked[f] >= i})
  /\ MarkCommitted(l, i)
  /\ UNCHANGED <<snapshotIndex, acked>>

\* The leader l sends f its first n entries, or a snapshot of them.
Sends(l, f, n) == role[l] = "leader" /\ f # l /\ term[f] <= term[l] /\ n <= Len(log[l])

SendsSnapshot(l, f, n) ==
  Sends(l, f, n) /\ n <= Len(committed) /\ Has(l, n, committed[n]) /\ ~Has(f, n, committed[n])

\* How many of them f has. Entries in its snapshot count as matching.
Matching(l, f, n) ==
  Cardinality({k \in 1..n : \A i \in 1..k : i <= snapshotIndex[f] \/ Has(f, i, log[l][i])})

HasConflict(l, f, n) == Matching(l, f, n) < Min(n, Len(log[f]))

Kept(l, f, n) == IF HasConflict(l, f, n) THEN First(log[f], Matching(l, f, n)) ELSE log[f]

Merged(l, f, n) == Kept(l, f, n) \o After(First(log[l], n), Len(Kept(l, f, n)))

\* What f has on its disk after the step, and after a crash in it.
Disk(f, newTerm, newLog, newSnapshotIndex) ==
  /\ term' = [term EXCEPT ![f] = newTerm]
  /\ log' = [log EXCEPT ![f] = newLog]
  /\ snapshotIndex' = [snapshotIndex EXCEPT ![f] = newSnapshotIndex]
  /\ role' = [role EXCEPT ![f] = "follower"]
  /\ UNCHANGED committed

Replies(l, f, n) == acked' = IF IsNewestLeader(l) THEN [acked EXCEPT ![f] = Max(@, n)] ELSE acked

FollowerAppends(l, f, n) ==
  Sends(l, f, n) /\ Disk(f, term[l], Merged(l, f, n), snapshotIndex[f]) /\ Replies(l, f, n)

WithoutCrash ==
  \/ NewLeader
  \/ \E l \in Server : LeaderWrites(l)
  \/ \E l \in Server, i \in 1..MaxLen : LeaderCommits(l, i)
  \/ \E l, f \in Server, n \in 1..MaxLen : FollowerAppends(l, f, n)

\* f has written the term and this log, and crashes before it replies.
CrashWith(l, f, newLog) == Disk(f, term[l], newLog, snapshotIndex[f]) /\ UNCHANGED acked

\* Each of the following actions is a crash in one unsafe order of writes.
ReplyBeforeEntries(l, f, n) ==
  Sends(l, f, n) /\ Disk(f, term[l], log[f], snapshotIndex[f]) /\ Replies(l, f, n)

ReplyBeforeTerm(l, f, n) ==
  Sends(l, f, n) /\ Disk(f, term[f], Merged(l, f, n), snapshotIndex[f]) /\ Replies(l, f, n)

\* prevLogIndex is 0 in these requests.
DeleteAfterPrevious(l, f, n) == Sends(l, f, n) /\ HasConflict(l, f, n) /\ CrashWith(l, f, <<>>)

AppendBeforeDelete(l, f, n) ==
  Sends(l, f, n) /\ HasConflict(l, f, n) /\ CrashWith(l, f, First(log[l], n) \o After(log[f], n))

\* A 0 in a log is a gap.
DeleteFromFront(l, f, n) ==
  /\ Sends(l, f, n) /\ HasConflict(l, f, n) /\ Matching(l, f, n) + 1 < Len(log[f])
  /\ CrashWith(l, f, [log[f] EXCEPT ![Matching(l, f, n) + 1] = 0])

AppendOutOfOrder(l, f, n) ==
  /\ Sends(l, f, n) /\ ~HasConflict(l, f, n) /\ n = Len(log[f]) + 2
  /\ CrashWith(l, f, log[f] \o <<0, log[l][n]>>)

CutBeforeSnapshot(s) ==
  /\ log[s] # <<>> /\ log[s] = committed /\ snapshotIndex[s] = 0
  /\ Disk(s, term[s], <<>>, 0) /\ UNCHANGED acked

NoRepair(l, f, n) ==
  /\ SendsSnapshot(l, f, n)
  /\ Disk(f, term[l], First(log[l], n) \o After(log[f], n), n) /\ UNCHANGED acked

SnapshotBeforeTerm(l, f, n) ==
  SendsSnapshot(l, f, n) /\ Disk(f, term[f], First(log[l], n), n) /\ UNCHANGED acked

\* The safe order: the term, the deletions from the end, and then new entries. A snapshot comes
\* before the deletions, and the restart finishes them.
CrashInSafeOrder(l, f, n) ==
  \/ /\ Sends(l, f, n)
     /\ \/ \E k \in Len(Kept(l, f, n))..Len(log[f]) : CrashWith(l, f, First(log[f], k))
        \/ \E k \in Len(Kept(l, f, n))..n : CrashWith(l, f, First(Merged(l, f, n), k))
  \/ /\ SendsSnapshot(l, f, n)
     /\ \/ CrashWith(l, f, log[f])
        \/ Disk(f, term[l], First(log[l], n), n) /\ UNCHANGED acked

CutBeforeSnapshotNext == WithoutCrash \/ \E s \in Server : CutBeforeSnapshot(s)

ReplyBeforeEntriesNext ==
  WithoutCrash \/ \E l, f \in Server, n \in 1..MaxLen : ReplyBeforeEntries(l, f, n)

ReplyBeforeTermNext ==
  WithoutCrash \/ \E l, f \in Server, n \in 1..MaxLen : ReplyBeforeTerm(l, f, n)

DeleteAfterPreviousNext ==
  WithoutCrash \/ \E l, f \in Server, n \in 1..MaxLen : DeleteAfterPrevious(l, f, n)

AppendBeforeDeleteNext ==
  WithoutCrash \/ \E l, f \in Server, n \in 1..MaxLen : AppendBeforeDelete(l, f, n)

DeleteFromFrontNext ==
  WithoutCrash \/ \E l, f \in Server, n \in 1..MaxLen : DeleteFromFront(l, f, n)

AppendOutOfOrderNext ==
  WithoutCrash \/ \E l, f \in Server, n \in 1..MaxLen : AppendOutOfOrder(l, f, n)

NoRepairNext ==
  WithoutCrash \/ \E l, f \in Server, n \in 1..MaxLen : NoRepair(l, f, n)

SnapshotBeforeTermNext ==
  WithoutCrash \/ \E l, f \in Server, n \in 1..MaxLen : SnapshotBeforeTerm(l, f, n)

WritesNext ==
  WithoutCrash \/ \E l, f \in Server, n \in 1..MaxLen : CrashInSafeOrder(l, f, n)

\* As a VIEW, it merges states that differ only in the names of the servers.
Alike ==
  LET of == [s \in Server |-> <<term[s], role[s], log[s], snapshotIndex[s], acked[s]>>]
  IN  <<committed, {<<of[s], Cardinality({t \in Server : of[t] = of[s]})>> : s \in Server}>>
====
