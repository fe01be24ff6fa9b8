---------------------------- MODULE SafeStepFacts ---------------------------
(***************************************************************************)
(* A step keeps the types, and the history only grows.                     *)
(***************************************************************************)
EXTENDS SafeEffects

Step == Before /\ Effect

\* A term keeps its leader, and that leader only appends entries of the term.
TermsGrow ==
  \A t \in Terms : Elected(t) =>
    /\ leaderOf'[t] = leaderOf[t] /\ electors'[t] = electors[t] /\ winOf'[t] = winOf[t]
    /\ Len(termLog[t]) <= Len(termLog'[t])
    /\ \A i \in 1 .. Len(termLog'[t]) :
         IF i <= Len(termLog[t]) THEN termLog'[t][i] = termLog[t][i] ELSE termLog'[t][i].term = t

TermsBegin ==
  \A t \in Terms : ~Elected(t) =>
    IF Elected(t)' THEN \E s \in Server : ElectStep(s) /\ currentTerm[s] = t ELSE termLog'[t] = termLog[t]

CommittedGrows ==
  /\ Len(committed) <= Len(committed')
  /\ \A k \in 1 .. Len(committed) : committed'[k].entry = committed[k].entry /\ committed'[k].term <= committed[k].term

CommittedByStays == \A k, t \in Int : CommittedBy(k, t) => CommittedBy(k, t)'
ProposedStays    == \A t \in Terms, i \in Int : Proposed(t, i) => Proposed(t, i)'
LossStays        == \A t \in Terms, i \in Indexes : lostIn[t][i] # 0 => lostIn'[t][i] = lostIn[t][i]
AcksGrow         == \A s \in Server, t \in Terms : acked[s][t] <= acked'[s][t]

LossesBegin ==
  \A t \in Terms, i \in Indexes : lostIn'[t][i] # lostIn[t][i] =>
    \E s \in Server :
      ElectStep(s) /\ lostIn'[t][i] = currentTerm[s] /\ t < currentTerm[s] /\ ~Has(log[s], t, i) /\ lostIn[t][i] = 0

IsCopy(x)     == \E y \in Logs : IsPrefixOf(x, y)
IsAppended(x) == \E s \in Server : AppendStep(s) /\ x = log'[s]
LogsHaveSources == \A x \in Logs' : IsCopy(x) \/ IsAppended(x)

IsOldUpTo(x, i) == \E y \in Logs : i <= Len(y) /\ SameUpTo(x, y, i)
IsFreshAt(x, i) == \E s \in Server : AppendStep(s) /\ x = log'[s] /\ i = LastIndex(s) + 1
EntriesHaveSources == \A x \in Logs' : \A i \in 1 .. Len(x) : IsOldUpTo(x, i) \/ IsFreshAt(x, i)

ChangesStay == \A x \in Logs : \A n \in 0 .. Len(x) : changeAt'[TermAt(x, n)][n] = changeAt[TermAt(x, n)][n]

ChangesBegin ==
  \A t \in Terms, n \in Indexes : changeAt'[t][n] # changeAt[t][n] =>
    \E s \in Server : /\ AppendStep(s) /\ role[s] = Leader /\ t = currentTerm[s] /\ n = LastIndex(s) + 1
                      /\ IsNextChange(s, changeAt'[t][n])

\* A commit by a quorum is on record already, or this step makes it.
IsOldCount(k) == k \in NewCommits /\ committed'[k].term = committed[k].term /\ commitOf'[k] = commitOf[k]
IsNewCount(k, s, i) ==
  /\ i \in 1 .. LastIndex(s) /\ k \in 1 .. i /\ CommitStep(s, i) /\ Counts(s, i) /\ CommandIsStored(s, i)
  /\ ~CommittedBy(k, currentTerm[s]) /\ committed'[k].term = currentTerm[s]
  /\ commitOf'[k].decision = Count(s, i) /\ commitOf'[k].index = i /\ commitOf'[k].holders = HoldersOf(s, i)
CountsBegin == \A k \in NewCommits' : IsOldCount(k) \/ \E s \in Server, i \in Int : IsNewCount(k, s, i)

Growth ==
  /\ TermsGrow /\ TermsBegin /\ CommittedGrows /\ CommittedByStays /\ ProposedStays
  /\ LossStays /\ LossesBegin /\ AcksGrow
  /\ EntriesHaveSources /\ ChangesStay /\ ChangesBegin /\ CountsBegin

-----------------------------------------------------------------------------
USE DEF Before, InvParts, Derived, ConstantFacts, Typed, Laws, StartShape, winNotes, entryNotes, IsNat, Terms, Indexes,
  Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader

LEMMA EffectObeysLaws == ASSUME Before, Effect PROVE Laws
<1> VoteEffect => ShownLaw /\ FinalVoteLaw /\ CountedVoteLaw /\ VotesAreRecorded'
  BY DEF VoteEffect, ShownLaw, FinalVoteLaw, CountedVoteLaw, VotesAreRecorded, VoteIsFinal, ServerShape
<1> RoleEffect => CandidateLaw /\ LeaderLaw /\ LastLedLaw
  BY DEF RoleEffect, CandidateLaw, LeaderLaw, LastLedLaw, ServerShape
<1> USE DEF Effect
<1> MessageLaw /\ CopyLaw /\ PromiseLaw  BY DEF Send, MessageLaw, CopyLaw, PromiseLaw
<1> AgreedLaw /\ CommitIndexLaw  BY DEF AgreedLaw, CommitIndexLaw, ServerNumbers
<1> QED BY DEF AckLaw, MatchLaw

LEMMA HistoryGrows == ASSUME Before, Laws PROVE Typed' /\ Growth
<1> ServerNumbers'  BY DEF ServerNumbers, ServerShape, Logs
<1> USE DEF ServerNumbers
<1> TermDomains'  BY DEF TermDomains, TermLaw, ElectStep, AppendStep
<1> CommitDomains'  BY DEF CommitDomains, CommitLaw, CommitStep
<1> TermsGrow  BY DEF TermsGrow, TermLaw, ElectStep, AppendStep, WinnerIsNew, LeaderIsNotBehind, TermShape
<1> TermsBegin  BY DEF TermsBegin, TermLaw, ElectStep, AppendStep, LeaderIsNotBehind
<1> TermShape'
  <2> \A t \in Terms : termLog'[t] \in Logs'  BY DEF Logs
  <2> QED BY DEF TermShape, TermLaw, ElectStep, AppendStep, WinnerIsNew, LeaderIsNotBehind, LogShape
<1> CommitShape' /\ CommittedGrows  BY DEF CommitShape, CommittedGrows, CommitLaw, CommitStep, MayCount, LogShape
<1> CommittedByStays  BY DEF CommittedByStays, CommittedBy, CommittedGrows, CommitShape
<1> ProposedStays  BY DEF ProposedStays, Proposed, Has, TermsGrow, TermShape
<1> LossesBegin
  <2> UNCHANGED lostIn \/ \E s \in Server : ElectStep(s) /\ LossesNoted(s)  BY DEF TermLaw, ElectStep, AppendStep
  <2> QED BY DEF LossesBegin, LossesNoted, IsLost
<1> LossStays /\ LossShape'  BY DEF LossStays, LossShape, LossesBegin
<1> AcksGrow /\ AckShape'  BY DEF AcksGrow, AckShape, AckLaw
<1> LogsHaveSources
  <2> \A x \in Logs : IsCopy(x)  BY DEF IsCopy, IsPrefixOf, SameUpTo, LogShape
  <2>1. \A s \in Server : IsCopy(log'[s]) \/ IsAppended(log'[s])  BY DEF CopyLaw, IsCopy, IsAppended
  <2>2. \A t \in Terms : termLog'[t] \in Logs \/ \E s \in Server : termLog'[t] = log'[s]
    BY DEF TermLaw, ElectStep, AppendStep, TermShape
  <2>3. \A m \in Sent("Log")' : m.entries \in Logs  BY DEF MessageLaw, Logs
  <2>4. \A x \in Logs' : \/ \E s \in Server : x = log'[s]
                         \/ \E t \in Terms : x = termLog'[t]
                         \/ \E m \in Sent("Log")' : x = m.entries
    BY ONLY TRUE DEF Logs
  <2> QED BY <2>1, <2>2, <2>3, <2>4 DEF LogsHaveSources
<1> EntriesHaveSources
  <2> SUFFICES ASSUME NEW x \in Logs', NEW i \in 1 .. Len(x), ~IsFreshAt(x, i) PROVE IsOldUpTo(x, i)
    BY DEF EntriesHaveSources
  <2>1. CASE IsCopy(x)  BY <2>1 DEF IsCopy, IsPrefixOf, IsOldUpTo, SameUpTo, LogShape
  <2>2. CASE IsAppended(x)
    <3> PICK s \in Server : AppendStep(s) /\ x = log'[s] /\ i # LastIndex(s) + 1  BY <2>2 DEF IsAppended, IsFreshAt
    <3> i <= LastIndex(s) /\ SameUpTo(x, log[s], i)  BY DEF AppendStep, SameUpTo, LogShape
    <3> QED BY DEF IsOldUpTo
  <2> QED BY <2>1, <2>2 DEF LogsHaveSources
<1> LogShape'
  <2> \A x \in Logs' : IsNat(Len(x))  BY DEF LogsHaveSources, IsCopy, IsAppended, IsPrefixOf, AppendStep, ServerShape
  <2> SUFFICES ASSUME NEW x \in Logs', NEW i \in 1 .. Len(x) PROVE IsNat(x[i].term)  BY DEF LogShape
  <2> IsOldUpTo(x, i) \/ IsFreshAt(x, i)  BY DEF EntriesHaveSources
  <2> QED BY DEF LogShape, IsOldUpTo, IsFreshAt, SameUpTo, AppendStep
<1> MessageShape'
  BY DEF MessageShape, MessageLaw, IsTrueAsk, IsTrueSlice, IsTrueSnapshot, CommittedGrows, CommitShape,
         StateMachineSafety
<1> MatchShape'  BY DEF MatchShape, MatchLaw, MessageShape
<1> VoterShape'  BY DEF VoterShape, CountedVoteLaw, MessageShape
<1> LeaderShape' /\ ElectorShape'  BY DEF LeaderShape, ElectorShape, VoterShape, TermLaw, ElectStep, AppendStep
<1> RefuserShape'  BY DEF RefuserShape, RefusersNoted, TermLaw, ElectStep, AppendStep
<1> ElectionShape'  BY DEF ElectionShape, ElectionNoted, TermLaw, ElectStep, AppendStep
<1> WinShape'  BY DEF WinShape, WinnerDecides, IsInRange, HasNumbers, TermLaw, ElectStep, AppendStep
<1> ChangesBegin
  <2> UNCHANGED changeAt \/ \E s \in Server : AppendStep(s) /\ role[s] = Leader /\ ChangeNoted(s)
    BY DEF TermLaw, ElectStep, AppendStep
  <2> QED BY DEF ChangesBegin, ChangeNoted
<1> ChangesStay  BY DEF ChangesStay, ChangesBegin, NextEntryIsFresh, LogShape
<1> ChangeShape'
  <2> \A s \in Server : role[s] = Leader =>
        /\ LastTerm(s) \in 0 .. currentTerm[s] /\ IsNat(LastIndex(s))
        /\ commitIndex[s] <= Len(committed) /\ Latest(s) = LastChange(s).now
    BY DEF LeaderIsNotBehind, LogShape, StateMachineSafety, LastChangeIsTrue
  <2> QED BY DEF ChangeShape, ChangesBegin, IsNextChange, LastChange, ChangeIn, CommittedGrows, CommitShape
<1> CountsBegin
  <2> SUFFICES ASSUME NEW k \in NewCommits', ~IsOldCount(k) PROVE \E s \in Server, i \in Int : IsNewCount(k, s, i)
    BY DEF CountsBegin
  <2> PICK s \in Server, i \in Int : CommitStep(s, i)  BY DEF CommitLaw, IsOldCount, NewCommits
  <2> IsNewCount(k, s, i)
    BY DEF IsNewCount, IsOldCount, NewCommits, CommitStep, IsCountOf, MayCount, CommittedBy, CommitShape
  <2> QED OBVIOUS
<1> CountShape'
  BY DEF CountShape, CountsBegin, IsOldCount, IsNewCount, CounterDecides, IsInRange, HasNumbers, HoldersOf
<1> QED BY DEF Growth

THEOREM StepHasParts == Step => Before /\ Laws /\ Typed' /\ Growth
  BY EffectObeysLaws, HistoryGrows DEF Step
=============================================================================
