---------------------------- MODULE SafeLogFacts ----------------------------
(***************************************************************************)
(* What the invariant implies about logs, in one state.  Nothing here      *)
(* depends on what a quorum is.                                            *)
(***************************************************************************)
EXTENDS SafeInvariant

USE InvHasParts DEF InvParts, ConstantFacts, Typed, StartShape, ServerNumbers, LogShape, TermShape, CommitShape, IsNat,
  Terms, Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader

\* Log matching.  A lemma declares all its variables before their sets, so that z3 sees one quantifier.
LEMMA Matching ==
  ASSUME Inv, NEW x, NEW y, NEW i,
         x \in Logs, y \in Logs, i \in 0 .. Len(x), i <= Len(y), TermAt(x, i) = TermAt(y, i)
  PROVE  SameUpTo(x, y, i)
  BY DEF AllLogsMatch, LogsMatch, SameUpTo

LEMMA Takers == Inv => TakerHasPrefix
<1> SUFFICES ASSUME Inv, NEW m \in Sent("Entries"), NEW n \in Int, n = LastIndex(m.to), Matches(m.to, m, n),
                    n < LastIndexOf(m)
             PROVE  /\ Elected(m.term) /\ n < Len(termLog[m.term]) /\ AgreesUpTo(m.to, m.term, n)
                    /\ m.entries[n + 1 - m.prevLogIndex] = termLog[m.term][n + 1]
  BY DEF TakerHasPrefix, MessageShape
<1> /\ Elected(m.term) /\ n < Len(termLog[m.term]) /\ TermAt(log[m.to], n) = TermAt(termLog[m.term], n)
    /\ m.entries[n + 1 - m.prevLogIndex] = termLog[m.term][n + 1]
  BY DEF RequestsAreSlices, MessageShape, Matches, Shows, TermIn, LastIndexOf
<1> QED BY DEF MessageShape, AllLogsMatch, LogsMatch, AgreesUpTo

LEMMA Leaders == Inv => LeaderIsNotBehind
  BY DEF LeaderIsNotBehind, LeadersAreRecorded, LeaderHasTermLog, NoEntryIsAhead, EntriesWereProposed

LEMMA FreshEntry == Inv => NextEntryIsFresh
  BY Leaders DEF NextEntryIsFresh, LeaderIsNotBehind, EntriesWereProposed, IsNew, Proposed, Has

\* An entry that is not lost is in the log of every later leader.
LEMMA LaterLeaderHasKept ==
  ASSUME Inv, NEW t, NEW u, NEW i,
         t \in Terms, u \in Terms, i \in Int, Proposed(t, i), ~IsLost(t, i), t <= u, Elected(u)
  PROVE  Has(termLog[u], t, i)
  BY DEF LossIsRecorded, Proposed, Has, WonBefore

\* The last entry of s is from the leader of a term u, and that leader had the entry of v.
LEMMA UpToDate == Inv => UpToDateHasAll
<1> SUFFICES ASSUME Inv, NEW s \in Server, NEW v \in Server, NEW t \in Terms, NEW i \in Int,
                    Proposed(t, i), Has(log[v], t, i), ~IsLost(t, i),
                    LastTerm(s) > LastTerm(v) \/ (LastTerm(s) = LastTerm(v) /\ LastIndex(s) >= LastIndex(v))
             PROVE  Has(log[s], t, i)
  BY DEF UpToDateHasAll
<1> DEFINE n == LastIndex(s)  u == log[s][n].term
<1> IsNew(t, i)  BY DEF IsNew, Proposed, Has
<1> n > 0 /\ t <= u /\ (t = u => i <= n)  BY DEF TermsRise, Has, IsNew
<1> IsNew(u, n) /\ Proposed(u, n)  BY DEF EntriesWereProposed, IsNew
<1> Elected(u) /\ Has(termLog[u], u, n)  BY DEF Proposed, Has
<1> Has(termLog[u], t, i)  BY LaterLeaderHasKept
<1> n <= i => u <= t  BY DEF TermsRise, Has
<1> QED BY DEF AllLogsMatch, LogsMatch, Has

-----------------------------------------------------------------------------
(* Committed entries *)

LEMMA LeaderHasCommitted ==
  ASSUME Inv, NEW u, NEW k,
         u \in Terms, k \in Int, CommittedBy(k, u), Elected(u) \/ u = 0
  PROVE  HasCommitted(termLog[u], k)
  BY DEF CommittedBy, HasCommitted, CommitsAreInOrder, LaterLeadersHaveCommitted

LEMMA CommitterHasCommitted ==
  ASSUME Inv, NEW k \in 1 .. Len(committed)
  PROVE  HasCommitted(termLog[committed[k].term], k)
  BY LeaderHasCommitted DEF CommittedBy, CommitsAreInOrder

LEMMA Snapshots == Inv => SnapshotIsPrefix
  BY CommitterHasCommitted
  DEF SnapshotIsPrefix, HasCommitted, SnapshotsAreTrue, CommitIndexesAreTrue, CommittedBy, MessageShape

\* A log with a committed entry has all committed entries before it.
LEMMA HoldsAll ==
  ASSUME Inv, NEW x, NEW k,
         x \in Logs, k \in Int, Holds(x, k)
  PROVE  HasCommitted(x, k)
<1> SUFFICES ASSUME k \in 1 .. Len(committed) PROVE HasCommitted(x, k)  BY DEF Holds, HasCommitted
<1> HasCommitted(termLog[committed[k].term], k)  BY CommitterHasCommitted
<1> SameUpTo(x, termLog[committed[k].term], k)  BY Matching DEF Holds, CommittedTerm, HasCommitted
<1> QED BY DEF Holds, HasCommitted, SameUpTo

LEMMA CommittedMatching == Inv => CommittedMatches
<1> SUFFICES ASSUME Inv, NEW x \in Logs, NEW i \in 1 .. Min(Len(x), Len(committed)), x[i].term = committed[i].entry.term
             PROVE  HasCommitted(x, i)
  BY DEF CommittedMatches, HasCommitted
<1> QED BY HoldsAll DEF Holds, CommittedTerm

LEMMA LeaderHolds ==
  ASSUME Inv, NEW u, NEW k,
         u \in Terms, k \in Int, CommittedBy(k, u), Elected(u)
  PROVE  Holds(termLog[u], k)
  BY DEF CommittedBy, Holds, CommittedTerm, LaterLeadersHaveCommitted

LEMMA CommittedNotAhead == Inv => CommittedIsNotAhead
  BY CommitterHasCommitted DEF CommittedIsNotAhead, HasCommitted, NoEntryIsAhead

LEMMA CommittedAgreed == Inv => CommittedIsAgreed
<1> SUFFICES ASSUME Inv, NEW s \in Server, Elected(currentTerm[s]) PROVE AgreesUpTo(s, currentTerm[s], commitIndex[s])
  BY DEF CommittedIsAgreed
<1> HasCommitted(termLog[currentTerm[s]], commitIndex[s])  BY LeaderHasCommitted DEF CommitIndexesAreTrue
<1> QED BY DEF HasCommitted, AgreesUpTo, StateMachineSafety, HoldsCommitted

-----------------------------------------------------------------------------
(* Entries that all later leaders have *)

\* The leader of t, and each later one, has entry i of the log x.
Endures(x, t, i) ==
  i \in 1 .. Len(x) /\ Elected(t) /\ \A u \in Terms : t <= u /\ Elected(u) => Has(termLog[u], x[i].term, i)

\* Such an entry, and each one before it, conflicts with no later leader and with no commit.
LEMMA EnduringFits ==
  ASSUME Inv, NEW x, NEW t, NEW i,
         x \in Logs, t \in Terms, i \in Int, Endures(x, t, i)
  PROVE  /\ \A u \in Terms : t <= u /\ Elected(u) => i <= Len(termLog[u]) /\ SameUpTo(x, termLog[u], i)
         /\ \A k \in 1 .. i : k <= Len(committed) => x[k] = committed[k].entry
<1> \A u \in Terms : t <= u /\ Elected(u) => i <= Len(termLog[u]) /\ SameUpTo(x, termLog[u], i)
  BY Matching DEF Endures, Has
<1> SUFFICES ASSUME NEW k \in 1 .. i, k <= Len(committed) PROVE x[k] = committed[k].entry  OBVIOUS
<1> Elected(Max(t, committed[k].term))  BY DEF Endures, CommitsAreInOrder
<1> QED BY DEF LaterLeadersHaveCommitted, SameUpTo

LEMMA KeptEndures ==
  ASSUME Inv, NEW x, NEW t, NEW i,
         x \in Logs, t \in Terms, i \in Int, Proposed(t, i), ~IsLost(t, i), Has(x, t, i)
  PROVE  Endures(x, t, i)
  BY LaterLeaderHasKept DEF Endures, Has, Proposed

LEMMA UnrefusedEndures ==
  ASSUME Inv, NEW x, NEW t, NEW i,
         x \in Logs, t \in Terms, i \in Int, Elected(t), ~IsRefused(t, i), HasAcknowledged(x, t, i)
  PROVE  Endures(x, t, i)
  BY DEF Endures, Has, HasAcknowledged, IsRefused, LeadersHaveUnrefused, RefuserShape, AckShape

\* So nothing makes a server give up such an entry.
LEMMA KeptStands == Inv => KeptIsNotOverruled
<1> SUFFICES ASSUME Inv, NEW s \in Server, NEW t \in Terms, NEW i \in Int, Acknowledged(s, t, i), Has(log[s], t, i),
                    ~IsLost(t, i)
             PROVE  ~IsOverruled(s, i)
  BY DEF KeptIsNotOverruled
<1> t <= currentTerm[s]  BY DEF Acknowledged, Has, AcknowledgementsAreTrue, ServerShape
<1> Endures(log[s], t, i)  BY KeptEndures DEF Acknowledged
<1> QED BY EnduringFits DEF IsOverruled, SameUpTo

LEMMA UnrefusedStands == Inv => UnrefusedIsNotOverruled
<1> SUFFICES ASSUME Inv, NEW s \in Server, NEW t \in Terms, NEW i \in 1 .. acked[s][t], ~IsRefused(t, i)
             PROVE  ~IsOverruled(s, i)
  BY DEF UnrefusedIsNotOverruled
<1> t <= currentTerm[s] /\ HasAcknowledged(log[s], t, i)  BY DEF AcknowledgementsAreTrue, ServerShape, UnrefusedIsKept
<1>1. CASE Elected(t)
  <2> Endures(log[s], t, i)  BY <1>1, UnrefusedEndures
  <2> QED BY EnduringFits DEF IsOverruled, SameUpTo
<1>2. CASE ~Elected(t)
  <2> Holds(log[s], i) /\ CommittedBy(i, currentTerm[s])
    BY <1>2 DEF HasAcknowledged, Has, Holds, CommittedTerm, CommittedBy
  <2> QED BY HoldsAll, LeaderHasCommitted DEF IsOverruled, HasCommitted
<1> QED BY <1>1, <1>2

LEMMA AllKeep == Inv => AllKeepCommitted
<1> SUFFICES ASSUME Inv, NEW k \in CommitsOnAll, NEW v \in Server PROVE HoldsCommitted(v, k)  BY DEF AllKeepCommitted
<1> DEFINE t == committed[k].term
<1> k \in 1 .. Len(committed) /\ Elected(t)  BY DEF CommitsOnAll, CommitsAreInOrder
<1> k \in 1 .. acked[v][t] /\ ~IsRefused(t, k)  BY DEF AllAcknowledged, IsRefused, RefuserShape, AckShape
<1> HasAcknowledged(log[v], t, k)  BY DEF UnrefusedIsKept
<1> Endures(log[v], t, k)  BY UnrefusedEndures
<1> QED BY EnduringFits DEF HoldsCommitted, HasAcknowledged, Has

\* No leader lacks an entry that was counted.  A log with that entry has the entries that it committed.
LEMMA CountedEntry ==
  ASSUME Inv, NEW k \in NewCommits
  PROVE  LET t == committed[k].term  i == commitOf[k].index
         IN  /\ k \in 1 .. Len(committed) /\ IsNat(i) /\ ~IsLost(t, i)
             /\ \A v \in commitOf[k].holders : v \in Server /\ Acknowledged(v, t, i)
             /\ \A s \in Server : Has(log[s], t, i) => HoldsCommitted(s, k)
<1> DEFINE t == committed[k].term  i == commitOf[k].index
<1> k \in 1 .. Len(committed)  BY DEF NewCommits
<1> /\ IsNat(i) /\ k <= i /\ Proposed(t, i) /\ CommittedBy(i, t)
    /\ \A v \in commitOf[k].holders : v \in Server /\ Acknowledged(v, t, i)
  BY DEF CommitsWereAcknowledged, CountShape, Acknowledged
<1> ~IsLost(t, i)  BY DEF IsLost, LossIsTrue, LossShape, LaterLeadersHaveCommitted, CommittedBy, Proposed, Has
<1> \A s \in Server : Has(log[s], t, i) => Endures(log[s], t, i)  BY KeptEndures
<1> QED BY EnduringFits DEF HoldsCommitted, Has

LEMMA WinnerRelies == Inv => WinnerReliesOnKept
<1> SUFFICES ASSUME Inv, NEW s \in Server, NEW t \in Terms, NEW i \in Int, NEW k \in 1 .. Len(committed),
                    ~CommittedBy(k, t),
                    ~IsLost(t, i), ~Has(log[s], t, i), Holds(log[s], k), t >= Start.firstTerm, i > Past
             PROVE  Proposed(t, i) /\ k < i /\ Holds(termLog[t], k)
  BY DEF WinnerReliesOnKept
<1> DEFINE u == committed[k].term
<1> t < u /\ Elected(u) /\ ~WonBefore(u)  BY DEF CommittedBy, CommitsAreInOrder, WonBefore
<1> Has(termLog[u], t, i)  BY DEF LossIsRecorded
<1> Proposed(t, i)  BY DEF EntriesWereProposed, Has, IsNew
<1> HasCommitted(termLog[u], k) /\ HasCommitted(log[s], k)  BY CommitterHasCommitted, HoldsAll
<1> SameUpTo(termLog[u], termLog[t], i)  BY Matching DEF Proposed, Has
<1> QED BY DEF HasCommitted, SameUpTo, Has, Holds, CommittedTerm, Proposed
=============================================================================
