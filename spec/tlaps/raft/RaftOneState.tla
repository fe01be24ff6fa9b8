---------------------------- MODULE RaftOneState ----------------------------
(***************************************************************************)
(* What follows from the invariant in one state.                           *)
(***************************************************************************)
EXTENDS RaftGhosts, WellFoundedInduction

\* Inv unfolds to the names of its lemmas.  So the DEF list of a step says which lemmas it uses.
USE DEF Inv, Terms, Indexes, Follower, Candidate, Leader, RequestVoteRequest, RequestVoteResponse,
        AppendEntriesRequest, AppendEntriesResponse, Sent, Elected, Min, Max, LastIndex, IsNat, HasTerms

-----------------------------------------------------------------------------
(* Elections *)

\* A candidate with a majority is the first to win its term.
LEMMA FirstWinner ==
  ASSUME Inv, NEW s \in Server, role[s] = Candidate, IsTrueMajority(votesGranted[s])
  PROVE  ~Elected(currentTerm[s])
<1> DEFINE t == currentTerm[s]
<1> SUFFICES ASSUME Elected(t) PROVE FALSE  OBVIOUS
<1>1. t \in Nat /\ votesGranted[s] \in SUBSET Server /\ electors[t] \in SUBSET Server
  BY DEF Typed
<1>2. PICK v \in Server : v \in votesGranted[s] /\ v \in electors[t]
  BY <1>1 DEF MajoritiesMeet, ElectorsAreMajority
<1>3. voteOf[v][t] = s  BY <1>2 DEF VotesAreTrue
<1>4. voteOf[v][t] = leaderOf[t]  BY <1>1, <1>2 DEF ElectorsVoted
<1>5. leaderOf[t] # s  BY DEF LeadersAreRecorded
<1> QED BY <1>3, <1>4, <1>5

-----------------------------------------------------------------------------
(* Logs *)

\* Up to an entry of t, a log is the log of t.
LEMMA LogUpTo ==
  ASSUME Inv, NEW s \in Server, NEW t, NEW i, Has(log[s], t, i)
  PROVE  Agree(log[s], termLog[t], i)
  BY DEF Typed, LogsFollowLeaders, FollowsLeaders, Has, Agree

LEMMA TermLogUpTo ==
  ASSUME Inv, NEW u \in Nat, NEW t, NEW i, Has(termLog[u], t, i)
  PROVE  Agree(termLog[u], termLog[t], i)
<1>1. FollowsLeaders(termLog[u])  BY DEF TermLogsFollowLeaders
<1> QED BY <1>1 DEF Typed, FollowsLeaders, Has, Agree

\* Section 5.4.1: a log that is at least as up-to-date as another has each of its entries,
\* unless some leader has already lost that entry.
LEMMA UpToDateHas ==
  ASSUME Inv, NEW c \in Server, NEW v \in Server, NEW t \in Nat, NEW i \in Nat, Has(log[v], t, i),
         LastTerm(c) > LastTerm(v) \/ (LastTerm(c) = LastTerm(v) /\ Len(log[c]) >= Len(log[v]))
  PROVE  Has(log[c], t, i) \/ LostBy(t, i, currentTerm[c])
<1> DEFINE a == LastTerm(c)  b == LastTerm(v)  n == Len(log[c])
<1>1. a \in Nat /\ b \in Nat /\ Has(log[c], a, n) /\ Has(log[v], b, Len(log[v]))
  BY DEF Typed, Has, LastTerm, TermAt
<1>2. Agree(log[c], termLog[a], n) /\ Agree(log[v], termLog[b], Len(log[v]))  BY <1>1, LogUpTo
<1>3. CASE a = b  BY <1>1, <1>2, <1>3 DEF Typed, Agree, Has
<1>4. CASE a > b
  <2>1. Has(termLog[b], t, i) /\ Has(termLog[a], a, n)  BY <1>1, <1>2 DEF Typed, Agree, Has
  <2>2. t < a /\ a <= currentTerm[c] /\ Elected(a)
    BY <1>1, <1>4, <2>1 DEF Typed, Has, NoEntryIsAhead, GhostBounds
  <2>3. CASE LostBy(t, i, a)  BY <1>1, <2>2, <2>3 DEF Typed, LostBy
  <2>4. CASE Has(termLog[a], t, i)
    <3>1. Agree(termLog[a], termLog[t], i)  BY <1>1, <2>4, TermLogUpTo
    <3>2. ~Has(termLog[t], a, n)  BY <1>1, <2>2 DEF Has, NoEntryIsAhead
    <3> QED BY <1>1, <1>2, <2>1, <2>4, <3>1, <3>2 DEF Typed, Agree, Has
  <2> QED BY <1>1, <2>2, <2>3, <2>4 DEF LossIsRecorded
<1> QED BY <1>3, <1>4

LEMMA HasLeast ==
  ASSUME NEW S, S \subseteq Nat, NEW n \in S
  PROVE  \E first \in S : \A i \in S : first <= i
<1> DEFINE Less == OpToRel(<, Nat)
<1>1. \A i, j \in Nat : i < j => <<i, j>> \in Less  BY DEF OpToRel
<1>2. IsWellFoundedOn(Less, Nat)  BY NatLessThanWellFounded
<1> HIDE DEF Less
<1>3. \E first \in S : \A i \in S : ~(<<i, first>> \in Less)  BY <1>2, WFMin
<1> QED BY <1>1, <1>3

\* A follower that accepts a request has the leader's log up to the end of the request.
\* If it had that before, its log does not change.
LEMMA AcceptedLog ==
  ASSUME Inv, NEW s \in Server, NEW m \in messages, m.type = AppendEntriesRequest, Accepts(s, m)
  PROVE  /\ LogAfter(s, m) \in Entries /\ LastIndexOf(m) \in Nat
         /\ Agree(LogAfter(s, m), termLog[m.term], LastIndexOf(m))
         /\ IF Agree(log[s], termLog[m.term], LastIndexOf(m))
            THEN LogAfter(s, m) = log[s] ELSE Len(LogAfter(s, m)) = LastIndexOf(m)
<1> DEFINE L == log[s]  T == termLog[m.term]  p == m.prevLogIndex  n == LastIndexOf(m)
<1>1. /\ L \in Seq(Entry) /\ Len(T) \in Nat /\ m.entries \in Seq(Entry)
      /\ m.term \in Nat /\ p \in Nat /\ n \in Nat /\ n = p + Len(m.entries)
  BY DEF Typed, Contents, MessageShapes, IsMessage, Entries, LastIndexOf
<1>2. n <= Len(T) /\ p <= Len(L) /\ TermAt(L, p) = TermAt(T, p)
  BY DEF RequestsAreSlices, Accepts, PreviousEntryExists, PreviousTermMatches
<1>3. \A i \in (p + 1) .. n : m.entries[i - p] = T[i]
  <2> TAKE i \in (p + 1) .. n
  <2>1. i - p \in 1 .. Len(m.entries) /\ p + (i - p) = i  BY <1>1
  <2> QED BY <2>1 DEF RequestsAreSlices
<1>4. ASSUME NEW k \in Nat, k <= Len(L), k <= Len(T), TermAt(L, k) = TermAt(T, k)
      PROVE  Agree(L, T, k)
  <2>1. CASE k = 0  BY <1>4, <2>1 DEF Agree
  <2>2. CASE k # 0
    <3>1. Has(L, L[k].term, k) /\ Has(T, L[k].term, k)  BY <1>1, <1>4, <2>2 DEF Has, TermAt
    <3>2. Agree(L, termLog[L[k].term], k) /\ Agree(T, termLog[L[k].term], k)
      BY <1>1, <3>1, LogUpTo, TermLogUpTo
    <3> QED BY <3>2 DEF Agree
  <2> QED BY <2>1, <2>2
\* Any start K of the leader's log, followed by the rest of the request.
<1> DEFINE Rest(K) == SubSeq(m.entries, Max(1, Len(K) - p + 1), Len(m.entries))
<1>5. ASSUME NEW K \in Seq(Entry), p <= Len(K), Len(K) <= n, Agree(K, T, Len(K)),
             LogAfter(s, m) = K \o Rest(K)
      PROVE  LogAfter(s, m) \in Entries /\ Len(LogAfter(s, m)) = n /\ Agree(LogAfter(s, m), T, n)
  <2> DEFINE R == SubSeq(m.entries, Len(K) - p + 1, Len(m.entries))
  <2>1. LogAfter(s, m) = K \o R  BY <1>1, <1>5
  <2>2. R \in Seq(Entry) /\ Len(R) = n - Len(K)  BY <1>1, <1>5
  <2>3. \A i \in (Len(K) + 1) .. n : R[i - Len(K)] = m.entries[i - p]  BY <1>1, <1>5
  <2>4. p <= Len(K) /\ Len(K) <= n /\ Agree(K, T, Len(K))  BY <1>5
  <2> HIDE DEF R
  <2>5. \A i \in (Len(K) + 1) .. n : R[i - Len(K)] = T[i]  BY <1>1, <1>3, <2>3, <2>4
  <2> QED BY <1>1, <1>2, <2>1, <2>2, <2>4, <2>5 DEF Agree, Entries
<1>6. EntriesAgree(s, m) <=> \A i \in (p + 1) .. Min(Len(L), n) : L[i].term = T[i].term
  BY <1>1, <1>3 DEF EntriesAgree, OverlapWith, TermAt
<1>7. CASE EntriesAgree(s, m)
  <2>1. TermAt(L, Min(Len(L), n)) = TermAt(T, Min(Len(L), n))  BY <1>1, <1>2, <1>6, <1>7 DEF TermAt
  <2>2. Agree(L, T, Min(Len(L), n))  BY <1>1, <1>2, <1>4, <2>1
  <2>3. LogAfter(s, m) = L \o Rest(L)  BY <1>7 DEF LogAfter
  <2>4. CASE n <= Len(L)
    <3>1. Rest(L) = <<>>  BY <1>1, <2>4
    <3>2. L \o <<>> = L  BY <1>1
    <3> QED BY <1>1, <2>2, <2>3, <2>4, <3>1, <3>2 DEF Entries
  <2>5. CASE Len(L) < n
    <3>1. ~Agree(L, T, n)  BY <1>1, <2>5 DEF Agree
    <3> HIDE DEF Rest
    <3> QED BY <1>1, <1>2, <1>5, <2>2, <2>3, <2>5, <3>1
  <2> QED BY <1>1, <2>4, <2>5
<1>8. CASE ~EntriesAgree(s, m)
  <2> DEFINE end == Min(Len(L), n)
             S   == ConflictsWith(s, m) \cup {end + 1}
             c   == FirstConflict(s, m)
             K   == SubSeq(L, 1, c - 1)
  <2>a. S = {i \in (p + 1) .. end : L[i].term # T[i].term} \cup {end + 1}
    BY <1>1, <1>3 DEF ConflictsWith, OverlapWith, TermAt
  <2>b. end \in Nat /\ p <= end /\ end <= Len(L) /\ end <= n  BY <1>1, <1>2
  <2>c. c \in S /\ \A i \in S : c <= i
    <3>1. S \subseteq Nat /\ end + 1 \in S  BY <1>1, <2>a, <2>b
    <3>2. \E first \in S : \A i \in S : first <= i
      <4> HIDE DEF S, end
      <4> QED BY <3>1, HasLeast
    <3> QED BY <3>2 DEF FirstConflict
  <2>3. LogAfter(s, m) = K \o Rest(K)  BY <1>8 DEF LogAfter, LogBeforeConflict
  <2> HIDE DEF S, c, end
  <2>d. c \in Nat /\ p < c /\ c - 1 <= end  BY <1>1, <2>a, <2>b, <2>c
  <2>e. TermAt(L, c - 1) = TermAt(T, c - 1)
    <3>1. CASE c - 1 = p  BY <1>1, <1>2, <3>1
    <3>2. CASE c - 1 # p
      <4>1. c - 1 \in (p + 1) .. end /\ c - 1 \notin S  BY <1>1, <2>b, <2>c, <2>d, <3>2
      <4> QED BY <1>1, <2>a, <4>1 DEF TermAt
    <3> QED BY <3>1, <3>2
  <2>1. Agree(L, T, c - 1)  BY <1>1, <1>2, <1>4, <2>b, <2>d, <2>e
  <2>2. K \in Seq(Entry) /\ Len(K) = c - 1 /\ Agree(K, T, c - 1)  BY <1>1, <2>b, <2>d, <2>1 DEF Agree
  <2>4. ~Agree(L, T, n)  BY <1>1, <1>6, <1>8 DEF Agree
  <2> HIDE DEF K, Rest
  <2> QED BY <1>1, <1>5, <2>b, <2>d, <2>2, <2>3, <2>4
<1> QED BY <1>7, <1>8

-----------------------------------------------------------------------------
(* Commitment *)

\* The heart of the proof.  What a majority acknowledged is never lost, since that majority
\* meets the electors of each term.  So each later leader has the log up to there.
LEMMA MajorityKeeps ==
  ASSUME Inv, NEW t \in Nat, NEW i \in Nat, NEW Q \in SUBSET Server, IsTrueMajority(Q),
         Has(termLog[t], t, i), \A v \in Q : i <= acked[v][t]
  PROVE  /\ \A u \in Nat : t <= u /\ Elected(u) => Agree(termLog[u], termLog[t], i)
         /\ \A v \in Q : Agree(log[v], termLog[t], i)
<1>1. ASSUME lostIn[t][i] # 0 PROVE FALSE
  <2> DEFINE u == lostIn[t][i]
  <2>1. u \in Nat /\ electors[u] \in SUBSET Server  BY DEF Typed
  <2>2. Elected(u) /\ \A v \in electors[u] : ~Acknowledged(v, t, i)  BY <1>1 DEF LostWasNotAcknowledged
  <2>3. PICK v \in Server : v \in Q /\ v \in electors[u]
    BY <2>1, <2>2 DEF MajoritiesMeet, ElectorsAreMajority
  <2> QED BY <2>2, <2>3 DEF Acknowledged
<1>2. \A u \in Nat : ~LostBy(t, i, u)  BY <1>1 DEF LostBy
<1>3. \A u \in Nat : t <= u /\ Elected(u) => Has(termLog[u], t, i)  BY <1>2 DEF LossIsRecorded
<1>4. \A v \in Q : Has(log[v], t, i)  BY <1>2 DEF Typed, AcknowledgedIsKept, Acknowledged
<1> QED BY <1>3, <1>4, LogUpTo, TermLogUpTo

LEMMA CommittedIsKept ==
  ASSUME Inv, NEW i \in 1 .. Len(committed)
  PROVE  /\ Elected(committed[i].term) /\ EntryIsOnMajority(i)
         /\ \A u \in Nat : committed[i].term <= u /\ Elected(u) =>
              i <= Len(termLog[u]) /\ termLog[u][i] = committed[i].entry
<1> DEFINE t == committed[i].term  n == commitOf[t]
<1>1. /\ t \in Nat /\ n \in Nat /\ n > 0 /\ i \in 1 .. n /\ holders[t] \in SUBSET Server
      /\ committed[i].entry = termLog[t][i]
  BY DEF Typed, CommittedWasCounted
<1>2. IsTrueMajority(holders[t]) /\ Has(termLog[t], t, n) /\ \A v \in holders[t] : n <= acked[v][t]
  BY <1>1 DEF HoldersAreMajority, CommitsWereAcknowledged
<1>3. /\ \A u \in Nat : t <= u /\ Elected(u) => Agree(termLog[u], termLog[t], n)
      /\ \A v \in holders[t] : Agree(log[v], termLog[t], n)
  BY <1>1, <1>2, MajorityKeeps
<1>4. \A v \in holders[t] : HoldsCommitted(v, i)  BY <1>1, <1>3 DEF Typed, Agree, HoldsCommitted
<1>5. EntryIsOnMajority(i)
  <2> DEFINE B == {s \in Server : HoldsCommitted(s, i)}
  <2>1. B \in SUBSET Server /\ holders[t] \in SUBSET B  BY <1>1, <1>4
  <2> QED BY <1>2, <2>1 DEF MoreIsMajority, EntryIsOnMajority
<1>6. Elected(t)  BY <1>1, <1>2 DEF GhostBounds, Has
<1> QED BY <1>1, <1>3, <1>5, <1>6 DEF Typed, Agree

LEMMA LaterLeaders == Inv => LaterLeadersHaveCommitted
  BY CommittedIsKept DEF LaterLeadersHaveCommitted

\* What a leader may commit agrees with all that is committed, even in later terms.
LEMMA CountedAgrees ==
  ASSUME Inv, NEW s \in Server, NEW n \in Nat, role[s] = Leader,
         Has(log[s], currentTerm[s], n), IsTrueMajority(HoldersOf(s, n))
  PROVE  /\ \A v \in HoldersOf(s, n) : n <= acked[v][currentTerm[s]]
         /\ \A i \in 1 .. Len(committed) : i <= n => committed[i].entry = log[s][i]
<1> DEFINE t == currentTerm[s]
<1>1. t \in Nat /\ Elected(t) /\ log[s] = termLog[t] /\ HoldersOf(s, n) \in SUBSET Server
  BY DEF Typed, LeadersAreRecorded, LeaderHasTermLog, HoldersOf, Peers
<1>2. \A v \in HoldersOf(s, n) : n <= acked[v][t]
  BY DEF Typed, HoldersOf, Peers, Has, LeaderHasTermLog, AcknowledgementsAreTrue
<1>3. ASSUME NEW i \in 1 .. Len(committed), i <= n PROVE committed[i].entry = log[s][i]
  <2> DEFINE u == committed[i].term
  <2>1. u \in Nat /\ i \in 1 .. n  BY <1>3 DEF Typed
  <2>2. CASE u <= t  BY <1>1, <2>2, CommittedIsKept
  <2>3. CASE t <= u
    <3>1. Elected(u)  BY CommittedIsKept
    <3>2. Agree(termLog[u], termLog[t], n)  BY <1>1, <1>2, <2>1, <2>3, <3>1, MajorityKeeps
    <3> QED BY <1>1, <2>1, <3>2 DEF Agree, CommittedWasCounted
  <2> QED BY <1>1, <2>1, <2>2, <2>3
<1> QED BY <1>2, <1>3

-----------------------------------------------------------------------------
THEOREM InvGivesProperties == Inv => StateProperties
<1> HAVE Inv
<1>1. ElectionSafety
  <2>1. \A e \in elections : e = [term |-> e.term, leader |-> e.leader]  BY DEF Contents
  <2> QED BY <2>1 DEF ElectionSafety, LeadersAreRecorded
<1>2. LogMatching
  <2> SUFFICES ASSUME NEW a \in Server, NEW b \in Server, NEW i \in 1 .. CommonLength(a, b),
                      log[a][i].term = log[b][i].term
               PROVE  log[a][i] = log[b][i] /\ (i = 1 \/ log[a][i - 1] = log[b][i - 1])
    BY DEF LogMatching, LogsMatch, EntriesMatch
  <2> DEFINE t == log[a][i].term
  <2>1. i \in Nat \ {0} /\ Has(log[a], t, i) /\ Has(log[b], t, i)  BY DEF Typed, Has, CommonLength
  <2>2. Agree(log[a], termLog[t], i) /\ Agree(log[b], termLog[t], i)  BY <2>1, LogUpTo
  <2> QED BY <2>1, <2>2 DEF Agree
<1>3. LeaderCompleteness
  BY LaterLeaders DEF Typed, LeaderCompleteness, LeaderIsComplete, LeaderHolds, HoldsCommitted,
                      LaterLeadersHaveCommitted, LeadersAreRecorded, LeaderHasTermLog
<1>4. CommitIndexWithinLog
  <2>1. \A s \in Server : commitIndex[s] = 0 \/ HoldsCommitted(s, commitIndex[s])
    BY DEF Typed, StateMachineSafety, ServerIsSafe
  <2> QED BY <2>1 DEF Typed, CommitIndexWithinLog, HoldsCommitted
<1>5. TypeOK
  <2>1. \A m \in messages : MessageTypeOK(m)
    BY DEF MessageShapes, IsMessage, MessageTypeOK, IsLog, Entries
  <2>2. \A s \in Server : ServerTypeOK(s)
    <3> TAKE s \in Server
    <3>1. IsLog(log[s])  BY DEF Contents, IsLog, Entries
    <3>2. votedFor[s] \in Server \cup {Nil}  BY DEF Typed, Names, VotesAreRecorded
    <3> QED BY <1>4, <3>1, <3>2
            DEF Typed, ServerBounds, CommitIndexWithinLog, ServerTypeOK, ServerTypeOKButEntries
  <2>3. HistoryTypeOK  BY DEF Contents, HistoryTypeOK
  <2> QED BY <2>1, <2>2, <2>3 DEF TypeOK
<1>6. AppliedIsCommitted /\ NextIndexAboveMatchIndex
  BY DEF ServerBounds, AppliedIsCommitted, NextIndexAboveMatchIndex, NextIndexAboveMatchIndexOf, Peers
<1>7. AppliedEntriesAgree
  BY <1>6 DEF Typed, AppliedEntriesAgree, AppliedIndexes, AppliedIsCommitted, StateMachineSafety,
              ServerIsSafe, HoldsCommitted
<1>8. CommittedOnMajority  BY CommittedIsKept DEF CommittedOnMajority
<1>9. MatchIndexIsTrue
  BY DEF Typed, MatchIndexIsTrue, MatchIndexIsTrueOf, Peers, GhostBounds, LeaderHasTermLog,
         AcknowledgementsAreTrue, AcknowledgedIsHeld
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7, <1>8, <1>9 DEF StateProperties
=============================================================================
