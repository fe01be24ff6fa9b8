------------------------- MODULE SafeQuorumInduction ------------------------
(***************************************************************************)
(* A step keeps the lemmas on changes of the voters, and on decisions.     *)
(***************************************************************************)
EXTENDS SafeStepFacts

USE StepHasParts DEF Before, InvParts, Derived, ConstantFacts, Typed, Laws, Growth, StartShape, ServerNumbers, winNotes,
  entryNotes, IsNat, Terms, Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader,
  LogShape, CommitShape

THEOREM KeepsChanges ==
  ASSUME Step
  PROVE  (/\ EmptyLogHasNoChange /\ ChangesStartFromCommitted /\ ChangesWereTested /\ ChangesFollowRules
          /\ ChangesWereProposed /\ ExitsDiffer)'
<1> EmptyLogHasNoChange'  BY DEF EmptyLogHasNoChange, ChangesBegin
<1> ExitsGrow
  <2> UNCHANGED exits \/ ExitsGrow  BY DEF TermLaw, ElectStep, AppendStep, ChangeNoted, IsNextChange
  <2> QED BY DEF ExitsGrow, ExitsDiffer
<1> DEFINE StartsWell(c) == /\ CommittedBy(c.base, c.term) /\ c.before = CommittedConfiguration(c.base)
                            /\ c.before.index = 0 => c.before = First
                            /\ IF c.now.index = 0 THEN c.now = First
                               ELSE c.base < c.now.index /\ Dialect.electionQuorum = 0
           WasMade(c) == Proposed(c.term, c.now.index) /\ changeAt[c.term][c.now.index] = c
<1> SUFFICES ASSUME NEW t \in Terms, NEW n \in Indexes, NEW c, c = changeAt'[t][n]
             PROVE  /\ StartsWell(c)'
                    /\ c.now.index > 0 =>
                         (SetsOverlap(c) \/ NoSplit(c)) /\ (FollowsRules(c, exits) /\ Proposed(t, n) /\ WasMade(c))'
  BY DEF ExitsGrow, ChangesStartFromCommitted, ChangesWereTested, ChangesFollowRules, ChangesWereProposed, FollowsRules
<1> IsNat(c.base) /\ IsNat(c.term) /\ IsNat(c.now.index)  BY DEF ChangeShape
<1> c.now.index > 0 => Proposed(t, n)'
  <2>1. CASE c = changeAt[t][n]  BY <2>1 DEF ChangesWereProposed, ProposedStays
  <2> QED BY <2>1 DEF ChangesBegin, AppendStep, Proposed, Has, LeaderIsNotBehind
<1>1. StartsWell(c) /\ (c.now.index > 0 => (SetsOverlap(c) \/ NoSplit(c)) /\ FollowsRules(c, exits') /\ WasMade(c)')
  <2>1. CASE \E u \in Terms, k \in Indexes : c = changeAt[u][k]
    <3> c.now.index > 0 => WasMade(c)  BY <2>1 DEF ChangesWereProposed
    <3> c.now.index > 0 => changeAt'[c.term][c.now.index] = c  BY DEF ChangesBegin, LeaderHasTermLog, Proposed, Has
    <3> QED BY <2>1 DEF ChangesStartFromCommitted, ChangesWereTested, ChangesFollowRules, FollowsRules, ExitsGrow,
                        ProposedStays
  <2>2. CASE \E s \in Server : t = currentTerm[s] /\ n = LastIndex(s) + 1 /\ IsNextChange(s, c) /\ c # LastChange(s)
    <3> \A s \in Server : Latest(s).index = 0 => Latest(s) = First
      BY DEF LastChangeIsTrue, LastChange, ChangeIn, ChangesStartFromCommitted
    <3> QED BY <2>2 DEF IsNextChange, CommitIndexesAreTrue, CommittedChangeIsKnown, StateMachineSafety
  <2> QED BY <2>1, <2>2 DEF ChangesBegin, LastChange, ChangeIn
<1> QED BY <1>1 DEF CommittedGrows, CommittedBy, CommittedConfiguration, FollowsRules, IsSettled, CommittedTerm

THEOREM KeepsChangesTrue == ASSUME Step PROVE ChangesAreTrue'
<1> DEFINE Fits(c, e, j) == IF j >= c.now.index THEN e.configuration = c.now
                            ELSE e.term <= c.term /\ (j >= c.before.index => e.configuration = c.before)
<1> SUFFICES ASSUME NEW x \in Logs', NEW n \in 1 .. Len(x), NEW j \in 1 .. n
             PROVE  Fits(changeAt'[x[n].term][n], x[j], j)
  BY DEF ChangesAreTrue, ChangeShape
<1>1. CASE IsOldUpTo(x, n)  BY <1>1 DEF IsOldUpTo, SameUpTo, ChangesAreTrue, ChangesStay
<1>2. ASSUME NEW s \in Server, AppendStep(s), x = log'[s], n = LastIndex(s) + 1
      PROVE  Fits(changeAt'[x[n].term][n], x[j], j)
  <2> DEFINE c == changeAt'[x[n].term][n]
  <2> IsNextChange(s, c) /\ x[n].configuration = c.now /\ role[s] = Leader /\ (j < n => x[j] = log[s][j])
    BY <1>2 DEF AppendStep, ChangeNoted
  <2> j < n => Fits(LastChange(s), log[s][j], j) /\ log[s][j].term <= currentTerm[s]
    BY <1>2 DEF ChangesAreTrue, LastChange, ChangeIn, LeaderIsNotBehind
  <2> QED BY <1>2 DEF IsNextChange, LastChangeIsTrue, ChangeShape
<1> HIDE DEF Fits
<1> QED BY <1>1, <1>2 DEF EntriesHaveSources, IsFreshAt

-----------------------------------------------------------------------------
LEMMA TermLogGrows == ASSUME Step, NEW t \in Terms, Elected(t) PROVE IsPrefixOf(termLog[t], termLog'[t])
  BY DEF IsPrefixOf, SameUpTo, TermsGrow, TermShape

\* A decision stays one when its log grows, and counts by the same configuration.
LEMMA DecisionStays ==
  ASSUME Step, NEW d, NEW x, NEW y, NEW t, x \in Logs, y \in Logs', t \in Int, HasNumbers(d), IsDecision(d, x, t),
         IsPrefixOf(x, y)
  PROVE  IsDecision(d, y, t)' /\ CountsBy(d)' = CountsBy(d)
<1> USE DEF IsDecision, HasNumbers
<1> d.length \in 0 .. Len(x)  OBVIOUS
<1> ChangeOf(d)' = ChangeOf(d)  BY DEF ChangeOf, ChangesStay
<1> QED BY DEF CountsBy, IsPrefixOf, SameUpTo, CommittedGrows, CommittedByStays, Holds, CommittedTerm,
               CommittedConfiguration

THEOREM KeepsWins == ASSUME Step PROVE (WinsWereDecisions /\ ElectorsDecided)'
<1> SUFFICES ASSUME NEW t \in Terms, Elected(t)', ~WonBefore(t), NEW d, d = winOf'[t]
             PROVE  (/\ IsDecision(d, termLog[t], t - 1) /\ Decide(electors[t], CountsBy(d), Dialect.electionQuorum)
                     /\ Past <= d.length /\ \A i \in (d.length + 1) .. Len(termLog[t]) : termLog[t][i].term = t)'
  BY DEF WinsWereDecisions, ElectorsDecided
<1> HasNumbers(d) /\ termLog[t] \in Logs /\ termLog'[t] \in Logs'  BY DEF WinShape, TermShape
<1>1. CASE Elected(t)
  <2> /\ IsDecision(d, termLog[t], t - 1) /\ Decide(electors'[t], CountsBy(d), Dialect.electionQuorum)
      /\ Past <= d.length /\ \A i \in (d.length + 1) .. Len(termLog'[t]) : termLog'[t][i].term = t
    BY <1>1 DEF WinsWereDecisions, ElectorsDecided, TermsGrow, HasNumbers
  <2> QED BY <1>1, DecisionStays, TermLogGrows
<1>2. CASE ~Elected(t)
  <2> PICK s \in Server :
        Wins(s) /\ currentTerm[s] = t /\ d = Win(s) /\ termLog'[t] = log[s] /\ electors'[t] = votesGranted[s]
    BY <1>2 DEF TermsBegin, ElectStep
  <2> IsDecision(d, log[s], t - 1) /\ IsPrefixOf(log[s], log[s])
    BY DEF WinnerDecides, IsDecision, CommittedBy, WinnerHasCommitted, IsPrefixOf, SameUpTo
  <2> QED BY DecisionStays DEF WinnerDecides, WinnerIsNew
<1> QED BY <1>1, <1>2

THEOREM KeepsCounts ==
  ASSUME Step PROVE (CommitsWereDecisions /\ CommitsWereAcknowledged /\ HoldersDecided /\ SomeHolderStoresCommands)'
<1> DEFINE IsCount(k, c, t) ==
             /\ IsDecision(c.decision, termLog[t], t) /\ c.decision.basis < k /\ c.index <= c.decision.length + 1
             /\ k <= c.index /\ Proposed(t, c.index) /\ Decide(c.holders, CountsBy(c.decision), Dialect.commitQuorum)
             /\ \A v \in c.holders : c.index <= acked[v][t]
             /\ \E v \in c.holders : v \notin WitnessesIn(Dialect)
<1> SUFFICES ASSUME NEW k \in NewCommits', NEW c, NEW t, c = commitOf'[k], t = committed'[k].term
             PROVE  IsCount(k, c, t)' /\ CommittedBy(c.index, t)'
  BY DEF CommitsWereDecisions, CommitsWereAcknowledged, HoldersDecided, SomeHolderStoresCommands
<1> t \in Terms /\ HasNumbers(c.decision) /\ IsNat(c.index) /\ \A v \in c.holders : v \in Server
  BY DEF CountShape, NewCommits
<1> IsCount(k, c, t) /\ CommittedBy(c.index, t)'
  <2>1. CASE IsOldCount(k)
    BY <2>1 DEF IsOldCount, CommitsWereDecisions, CommitsWereAcknowledged, HoldersDecided, SomeHolderStoresCommands,
                CommittedByStays
  <2>2. ASSUME NEW s \in Server, NEW i \in Int, IsNewCount(k, s, i) PROVE IsCount(k, c, t) /\ CommittedBy(c.index, t)'
    <3> USE <2>2 DEF IsNewCount
    <3> log[s] = termLog[t] /\ Proposed(t, i)  BY DEF Counts, LeaderHasTermLog, Proposed, Has
    <3> CommittedBy(i, t)'  BY DEF CommittedBy, CommitStep
    <3> IsDecision(c.decision, termLog[t], t)  BY DEF CounterDecides
    <3> c.decision.basis < k  BY DEF IsDecision, CommittedBy, CommitsAreInOrder
    <3> \E v \in c.holders : v \notin WitnessesIn(Dialect)  BY DEF HoldersOf, CommandIsStored, DialectOf
    <3> \A v \in c.holders : i <= acked[v][t]  BY DEF HoldersOf, AcknowledgementsAreTrue, MatchShape
    <3> QED BY DEF CounterDecides
  <2> HIDE DEF IsCount
  <2> QED BY <2>1, <2>2 DEF CountsBegin
<1> IsPrefixOf(termLog[t], termLog'[t]) /\ termLog[t] \in Logs /\ termLog'[t] \in Logs'
  BY TermLogGrows DEF TermShape, Proposed, Has
<1> QED BY DecisionStays DEF ProposedStays, AcksGrow, AckShape

THEOREM KeepsCountsOnAll == ASSUME Step PROVE AllAcknowledged'
<1> SUFFICES ASSUME NEW k \in CommitsOnAll', NEW v \in Server PROVE k <= acked[v][committed'[k].term]
  BY DEF AllAcknowledged, CommitsOnAll, AcksGrow, AckShape
<1> \/ k \in CommitsOnAll /\ committed'[k].term = committed[k].term
    \/ \E s \in Server, i \in Int : AllServersHold(s, i) /\ k \in 1 .. i /\ committed'[k].term = currentTerm[s]
  BY DEF CommitsOnAll, CommitLaw, CommitStep, IsCountOf
<1> QED BY DEF AllAcknowledged, AllServersHold, AcknowledgementsAreTrue, MatchShape

THEOREM KeepsLosers == ASSUME Step PROVE LoserReliedOnKept'
<1> DEFINE IsKept(t, i, k) == CommittedBy(k, t) \/ (Proposed(t, i) /\ k < i /\ Holds(termLog[t], k))
<1> SUFFICES ASSUME NEW t \in Terms, NEW i \in Indexes, IsLost(t, i)', IsNew(t, i), NEW k,
                    k = winOf'[lostIn'[t][i]].basis
             PROVE  IsKept(t, i, k)'
  BY DEF LoserReliedOnKept
<1> IsKept(t, i, k)
  <2>1. CASE lostIn'[t][i] = lostIn[t][i]  BY <2>1 DEF IsLost, LoserReliedOnKept, LossIsTrue, LossShape, TermsGrow
  <2>2. CASE lostIn'[t][i] # lostIn[t][i]
    <3> PICK s \in Server : Wins(s) /\ k = Win(s).basis /\ ~Has(log[s], t, i) /\ ~IsLost(t, i)
      BY <2>2 DEF LossesBegin, ElectStep, IsLost
    <3> Holds(log[s], k) /\ (CommittedBy(k, t) \/ k \in 1 .. Len(committed))
      BY DEF WinnerDecides, IsDecision, CommittedBy
    <3> QED BY DEF WinnerReliesOnKept, IsNew
  <2> QED BY <2>1, <2>2
<1> QED BY DEF CommittedBy, Proposed, Has, Holds, CommittedTerm, CommittedGrows, TermsGrow, TermShape
=============================================================================
