------------------------- MODULE SafeFollowerActions ------------------------
(***************************************************************************)
(* The actions that change the log of a follower, or what it knows about   *)
(* that log, have the Effect.                                              *)
(***************************************************************************)
EXTENDS SafeEffects

USE DEF Before, InvParts, Derived, ConstantFacts, Typed, StartShape, ServerDomains, ServerShape, Effect, VoteEffect,
  RoleEffect, TermLaw, CommitLaw, NotesNothing, winNotes, entryNotes, ballot, marks, counts, history, IsNat, Terms,
  Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader, Receives,
  RequestIsOfThisTerm, MayBeOverwritten

LEMMA DropEffect == ASSUME Before, NotesNothing, NEW s \in Server, NEW n \in 0 .. LastIndex(s), Drop(s, n) PROVE Effect
<1> USE DEF Drop, KeepsPromise
<1> Len(log'[s]) = n /\ SameUpTo(log'[s], log[s], n)  BY DEF SameUpTo
<1> CopyLaw  BY DEF CopyLaw, IsPrefixOf, ServerNumbers
<1> AgreedLaw  BY DEF AgreedLaw, AgreedIsTrue, AgreesUpTo, SameUpTo, TermShape
<1> PromiseLaw /\ CommitIndexLaw  BY DEF PromiseLaw, CommitIndexLaw, SameUpTo
<1> QED BY DEF CandidateLaw, LeaderLaw, LastLedLaw

LEMMA TakeEffect == ASSUME Before, NotesNothing, NEW s \in Server, NEW m \in messages, Take(s, m) PROVE Effect
<1> DEFINE n == LastIndex(s)  y == termLog[currentTerm[s]]
<1> /\ Elected(currentTerm[s]) /\ y \in Logs /\ Len(y) \in Int /\ n < Len(y) /\ AgreesUpTo(s, currentTerm[s], n)
    /\ m.entries[n + 1 - m.prevLogIndex] = y[n + 1]
  BY DEF Take, PreviousTermMatches, TakerHasPrefix, TermShape
<1> USE DEF Take, Extend
<1> Len(log'[s]) = n + 1 /\ SameUpTo(log'[s], y, n + 1)  BY DEF SameUpTo, AgreesUpTo
<1> CopyLaw /\ AgreedLaw  BY DEF CopyLaw, IsPrefixOf, AgreedLaw
<1> PromiseLaw /\ CommitIndexLaw  BY DEF PromiseLaw, CommitIndexLaw, SameUpTo
<1> QED BY DEF CandidateLaw, LeaderLaw, LastLedLaw

LEMMA RecoverEffect == ASSUME Before, NotesNothing, NEW s \in Server, NEW m \in messages, RecoverLog(s, m) PROVE Effect
<1> USE DEF RecoverLog, ExtendsLog
<1> m.entries \in Logs  BY DEF Logs
<1> IsNat(Len(m.entries)) /\ LogsMatch(m.entries, log[s])  BY DEF LogShape, AllLogsMatch, ServerNumbers
<1> SameUpTo(m.entries, log[s], LastIndex(s))  BY DEF LogsMatch, SameUpTo
<1> CopyLaw  BY DEF CopyLaw, IsPrefixOf, SameUpTo
<1> AgreedLaw  BY DEF AgreedLaw, AgreedIsTrue, AgreesUpTo, SameUpTo
<1> PromiseLaw /\ CommitIndexLaw  BY DEF PromiseLaw, CommitIndexLaw, SameUpTo
<1> QED BY DEF CandidateLaw, LeaderLaw, LastLedLaw

LEMMA CompareEffect ==
  ASSUME Before, NotesNothing, NEW s \in Server, NEW m \in messages, NEW i \in Int, Agree(s, m, i) \/ Release(s, m, i)
  PROVE  Effect
<1> DEFINE y == termLog[currentTerm[s]]
<1> m \in Sent("Entries") /\ m.term = currentTerm[s] /\ Shows(m, i) /\ i \in 1 .. LastIndex(s)
  BY DEF Agree, Release, Matches, Conflicts
<1> Elected(currentTerm[s]) /\ y \in Logs /\ Len(y) \in Int /\ i <= Len(y) /\ TermIn(m, i) = y[i].term
  BY DEF RequestsAreSlices, Shows, TermIn, LastIndexOf, MessageShape, TermShape
<1>1. CASE Agree(s, m, i)
  <2> LogsMatch(log[s], y) /\ Matches(s, m, i)  BY <1>1 DEF Agree, AllLogsMatch, ServerNumbers
  <2> SameUpTo(log[s], y, i)  BY DEF LogsMatch, Matches, SameUpTo
  <2> QED BY <1>1 DEF Agree, AgreedLaw
<1>2. CASE Release(s, m, i)  BY <1>2 DEF Release, Conflicts, PromiseLaw, IsOverruled
<1> HIDE DEF Effect, Before
<1> QED BY <1>1, <1>2

LEMMA LearnEffect ==
  ASSUME Before, NotesNothing, NEW s \in Server, NEW m \in messages, NEW i \in 0 .. LastIndex(s), LearnCommit(s, m, i)
  PROVE  Effect
<1> USE DEF LearnCommit
<1> i <= agreed[s] /\ i \in 0 .. m.leaderCommit /\ m.term \in 0 .. currentTerm[s] /\ CommittedBy(m.leaderCommit, m.term)
  BY DEF CommitIndexWithin, CommitIndexesAreTrue, MessageShape
<1> CommittedBy(i, currentTerm[s])  BY DEF CommittedBy, CommitsAreInOrder, CommitShape
<1> HasCommitted(log[s], i)
  BY DEF HasCommitted, AgreedIsTrue, AgreesUpTo, CommittedBy, CommitsAreInOrder, LaterLeadersHaveCommitted, CommitShape
<1> QED BY DEF RaiseCommitIndex, CommitIndexLaw, CandidateLaw, LeaderLaw, LastLedLaw

LEMMA SnapshotEffect ==
  ASSUME Before, NotesNothing, NEW s \in Server, NEW m \in messages,
         MatchCommit(s, m) \/ InstallSnapshot(s, m) \/ \E i : ReleaseBySnapshot(s, m, i)
  PROVE  Effect
<1> DEFINE k == m.commit
<1> m \in Sent("Commit") /\ CommitIsNotAhead(s, m)  BY DEF MatchCommit, InstallSnapshot, ReleaseBySnapshot
<1> /\ Len(committed) \in Int /\ k \in 1 .. Len(committed) /\ Len(m.entries) \in 0 .. k
    /\ CommittedBy(k, currentTerm[s])
    /\ m.commitTerm = committed[k].entry.term /\ HasCommitted(m.entries, Len(m.entries))
  BY DEF CommitIsNotAhead, MessageShape, CommitShape, CommitIndexesAreTrue, CommittedBy, SnapshotsAreTrue, HasCommitted
<1>1. CASE MatchCommit(s, m)
  <2> USE <1>1 DEF MatchCommit, SnapshotMatchesLog, HasEntry
  <2> HasCommitted(log[s], k)  BY DEF CommittedMatches, HasCommitted, ServerNumbers
  <2> QED BY DEF RaiseCommitIndex, CommitIndexLaw, CandidateLaw, LeaderLaw, LastLedLaw
<1>2. ASSUME NEW i, ReleaseBySnapshot(s, m, i) PROVE Effect
  BY <1>2 DEF ReleaseBySnapshot, PromiseLaw, IsOverruled, HasCommitted
<1>3. CASE InstallSnapshot(s, m)
  <2> Len(m.entries) = k /\ ~HasEntry(s, k, m.commitTerm)
    BY <1>3 DEF InstallSnapshot, SnapshotIsComplete, SnapshotIsNews
  <2> commitIndex[s] < k  BY DEF HasEntry, StateMachineSafety, HoldsCommitted
  <2> termLog[committed[k].term] \in Logs /\ IsPrefixOf(m.entries, termLog[committed[k].term])
    BY DEF SnapshotIsPrefix, IsPrefixOf, SameUpTo, TermShape, CommitShape
  <2> agreed[s] > 0 => /\ Elected(currentTerm[s]) /\ Min(agreed[s], k) <= Len(termLog[currentTerm[s]])
                       /\ SameUpTo(m.entries, termLog[currentTerm[s]], Min(agreed[s], k))
    BY DEF AgreedIsTrue, AgreesUpTo, SameUpTo, HasCommitted, CommittedBy, CommitsAreInOrder, LaterLeadersHaveCommitted,
           CommitShape
  <2> USE <1>3 DEF InstallSnapshot
  <2> PromiseLaw  BY DEF PromiseLaw, IsOverruled, HasCommitted, HasEntry
  <2> CopyLaw /\ AgreedLaw /\ CommitIndexLaw  BY DEF CopyLaw, AgreedLaw, CommitIndexLaw
  <2> QED BY DEF CandidateLaw, LeaderLaw, LastLedLaw
<1> HIDE DEF Effect, Before
<1> QED BY <1>1, <1>2, <1>3

HIDE DEF Effect, Before, NotesNothing

THEOREM FollowEffect == ASSUME Before, NEW s \in Server, Follows(s), NotesNothing PROVE Effect
  BY DropEffect, TakeEffect, RecoverEffect, CompareEffect, LearnEffect, SnapshotEffect DEF Follows
=============================================================================
