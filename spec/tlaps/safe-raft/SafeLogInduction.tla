-------------------------- MODULE SafeLogInduction --------------------------
(***************************************************************************)
(* A step keeps the lemmas on votes, leaders, logs and committed entries.  *)
(***************************************************************************)
EXTENDS SafeStepFacts

USE StepHasParts DEF Before, InvParts, Derived, ConstantFacts, Typed, Laws, Growth, StartShape, ServerNumbers, winNotes,
  entryNotes, IsNat, Terms, Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader

THEOREM KeepsVotes == ASSUME Step PROVE (VoteRequestsAreTrue /\ VotesAreTrue /\ ElectorsVoted)'
<1> USE DEF ServerShape
<1> VoteRequestsAreTrue'  BY DEF VoteRequestsAreTrue, MessageShape, MessageLaw, IsTrueAsk, ShownLaw, CandidateLaw
<1> VotesAreTrue'
  <2>1. ASSUME NEW m \in Sent("Vote")'
        PROVE  (/\ voteOf[m.from][m.term] = m.to /\ VoteIsFinal(m.from, m.term)
                /\ m.term <= campaigned[m.to] /\ m.term <= shown[m.to].term)'
    <3>1. CASE m \in messages  BY <3>1 DEF VotesAreTrue, MessageShape, FinalVoteLaw, ShownLaw
    <3>2. CASE m \notin messages
      BY <3>2 DEF MessageLaw, IsTrueVote, VotesAreRecorded, VoteIsFinal, VoteRequestsAreTrue, ShownLaw
    <3> QED BY <3>1, <3>2
  <2>2. ASSUME NEW s \in Server, NEW v \in votesGranted'[s]
        PROVE  (/\ voteOf[v][currentTerm[s]] = s
                /\ (v = s \/ (campaigned[s] = currentTerm[s] /\ VoteIsFinal(v, currentTerm[s]))))'
    BY DEF VotesAreTrue, CountedVoteLaw, FinalVoteLaw, VotesAreRecorded, VoterShape
  <2> QED BY <2>1, <2>2 DEF VotesAreTrue
<1> ElectorsVoted'
  <2> SUFFICES ASSUME NEW t \in Terms, Elected(t)'
               PROVE  (/\ t <= campaigned[leaderOf[t]] /\ t <= shown[leaderOf[t]].term
                       /\ \A v \in electors[t] : voteOf[v][t] = leaderOf[t] /\ VoteIsFinal(v, t))'
    BY DEF ElectorsVoted, ElectorShape, VoteIsFinal
  <2>1. CASE Elected(t)  BY <2>1 DEF ElectorsVoted, TermsGrow, ShownLaw, FinalVoteLaw, LeaderShape, ElectorShape
  <2>2. ASSUME NEW s \in Server, ElectStep(s), currentTerm[s] = t PROVE \A v \in votesGranted[s] : VoteIsFinal(v, t)'
    BY <2>2 DEF ElectStep, VotesAreTrue, VotesAreRecorded, VoteIsFinal, FinalVoteLaw, VoterShape
  <2> QED BY <2>1, <2>2 DEF TermsBegin, ElectStep, Wins, VotesAreTrue
<1> QED OBVIOUS

THEOREM KeepsLeaders ==
  ASSUME Step
  PROVE  (LeadersAreRecorded /\ LeaderHasTermLog /\ LastLedIsTrue /\ LeadersStoreCommands /\ WitnessesSendNoCommands)'
<1> LeadersAreRecorded'
  <2>1. (\A e \in elections : leaderOf[e.term] = e.leader)'
    BY DEF LeadersAreRecorded, ElectionShape, TermLaw, ElectStep, AppendStep, ElectionNoted, WinnerIsNew
  <2>2. (\A s \in Server : role[s] = Leader => leaderOf[currentTerm[s]] = s)'
    BY DEF LeadersAreRecorded, LeaderLaw, ElectStep, LastLedIsTrue, TermsGrow
  <2>3. (\A s \in Server : role[s] = Candidate => leaderOf[currentTerm[s]] # s)'
    BY DEF LeadersAreRecorded, CandidateLaw, ElectorsVoted, TermLaw, ElectStep, AppendStep, ServerShape
  <2> QED BY <2>1, <2>2, <2>3 DEF LeadersAreRecorded
<1>1. \A t \in Terms : Elected(t) /\ termLog'[t] # termLog[t] => AppendStep(leaderOf[t]) /\ currentTerm[leaderOf[t]] = t
  BY DEF TermLaw, ElectStep, AppendStep, WinnerIsNew, LeadersAreRecorded
<1> LeaderHasTermLog'
  BY <1>1 DEF LeaderHasTermLog, LeaderLaw, LastLedIsTrue, LeadersAreRecorded, ElectStep, AppendStep, ServerShape
<1> LastLedIsTrue'
  <2> SUFFICES ASSUME NEW s \in Server, NEW t \in Terms, t = lastLed'[s].term, t > 0
               PROVE  (/\ leaderOf[t] = s /\ lastLed[s].log = termLog[t] /\ ~(role[s] = Leader /\ currentTerm[s] = t)
                       /\ Past <= lastLed[s].commitIndex /\ CommittedBy(lastLed[s].commitIndex, t))'
    BY DEF LastLedIsTrue, ServerShape
  <2> /\ leaderOf[t] = s /\ lastLed'[s].log = termLog[t] /\ Past <= lastLed'[s].commitIndex
      /\ CommittedBy(lastLed'[s].commitIndex, t)
    BY DEF LastLedLaw, LastLedIsTrue, LeadersAreRecorded, LeaderHasTermLog, CommitIndexesAreTrue
  <2> ~(role'[s] = Leader /\ currentTerm'[s] = t)  BY DEF LastLedLaw, LastLedIsTrue, LeaderLaw, ElectStep, WinnerIsNew
  <2> QED BY <1>1 DEF AppendStep, TermsGrow, CommittedByStays, ServerShape
<1> LeadersStoreCommands'  BY DEF LeadersStoreCommands, TermLaw, ElectStep, AppendStep, StoresCommands, DialectOf
<1> QED BY DEF WitnessesSendNoCommands, MessageLaw, IsTrueSlice, IsTrueSnapshot, StoresCommands, DialectOf,
               LeadersAreRecorded, LeadersStoreCommands

THEOREM KeepsLogs ==
  ASSUME Step
  PROVE  (NoEntryIsAhead /\ RequestsAreSlices /\ EntriesWereProposed /\ TermsRise /\ AllLogsMatch /\ AgreedIsTrue)'
<1> USE DEF LogShape
<1> NoEntryIsAhead'  BY DEF NoEntryIsAhead, TermsGrow, TermsBegin, ElectStep, WinnerHasNoOwnEntry, IsNew, TermShape
<1> RequestsAreSlices'
  <2> DEFINE IsSlice(m, x) == /\ LastIndexOf(m) <= Len(x) /\ m.prevLogTerm = TermAt(x, m.prevLogIndex)
                              /\ \A k \in 1 .. Len(m.entries) : m.entries[k] = x[m.prevLogIndex + k]
  <2> SUFFICES ASSUME NEW m \in Sent("Entries")' PROVE Elected(m.term)' /\ IsSlice(m, termLog'[m.term])
    BY DEF RequestsAreSlices
  <2> Elected(m.term) /\ IsSlice(m, termLog[m.term])
    BY DEF RequestsAreSlices, MessageLaw, IsTrueSlice, LeaderIsNotBehind
  <2> QED BY DEF TermsGrow, TermShape, MessageShape, LastIndexOf
<1> EntriesWereProposed'
  <2> SUFFICES ASSUME NEW x \in Logs', NEW i \in 1 .. Len(x)
               PROVE  IF IsNew(x[i].term, i) THEN Proposed(x[i].term, i)' ELSE x[i].term <= Start.firstTerm
    BY DEF EntriesWereProposed
  <2>1. CASE IsOldUpTo(x, i)  BY <2>1 DEF IsOldUpTo, SameUpTo, EntriesWereProposed, ProposedStays
  <2>2. CASE IsFreshAt(x, i)  BY <2>2 DEF IsFreshAt, AppendStep, NextEntryIsFresh, IsNew, Proposed, Has
  <2> QED BY <2>1, <2>2 DEF EntriesHaveSources
<1> TermsRise'
  <2> SUFFICES ASSUME NEW x \in Logs', NEW i \in 1 .. Len(x), NEW j \in 1 .. Len(x), j <= i, IsNew(x[j].term, j)
               PROVE  x[j].term <= x[i].term
    BY DEF TermsRise
  <2>1. CASE IsOldUpTo(x, i)  BY <2>1 DEF IsOldUpTo, SameUpTo, TermsRise
  <2>2. CASE IsFreshAt(x, i)  BY <2>2 DEF IsFreshAt, AppendStep, LeaderIsNotBehind
  <2> QED BY <2>1, <2>2 DEF EntriesHaveSources
<1> AllLogsMatch'
  <2> SUFFICES ASSUME NEW x \in Logs', NEW y \in Logs', NEW i \in 1 .. Len(x), i <= Len(y), x[i].term = y[i].term,
                      NEW j \in 1 .. i
               PROVE  x[j] = y[j]
    BY DEF AllLogsMatch, LogsMatch
  <2>1. CASE IsOldUpTo(x, i) /\ IsOldUpTo(y, i)
    <3> PICK a \in Logs : i <= Len(a) /\ x[i] = a[i] /\ x[j] = a[j]  BY <2>1 DEF IsOldUpTo, SameUpTo
    <3> PICK b \in Logs : i <= Len(b) /\ y[i] = b[i] /\ y[j] = b[j]  BY <2>1 DEF IsOldUpTo, SameUpTo
    <3> LogsMatch(a, b)  BY DEF AllLogsMatch
    <3> QED BY DEF LogsMatch
  <2>2. CASE IsFreshAt(x, i) /\ IsFreshAt(y, i)  BY <2>2 DEF IsFreshAt, AppendStep
  <2>3. \A a, b : IsOldUpTo(a, i) /\ IsFreshAt(b, i) => a[i].term # b[i].term
    BY DEF IsOldUpTo, SameUpTo, IsFreshAt, AppendStep, NextEntryIsFresh
  <2> QED BY <2>1, <2>2, <2>3 DEF EntriesHaveSources
<1> AgreedIsTrue'
  <2> SUFFICES ASSUME NEW s \in Server, agreed'[s] > 0
               PROVE  (Elected(currentTerm[s]) /\ AgreesUpTo(s, currentTerm[s], agreed[s]))'
    BY DEF AgreedIsTrue
  <2> USE DEF AgreesUpTo, ServerShape
  <2>1. CASE role'[s] = Leader  BY <2>1, KeepsLeaders DEF LeadersAreRecorded, LeaderHasTermLog
  <2>2. CASE role'[s] # Leader  BY <2>2 DEF AgreedLaw, AgreedIsTrue, SameUpTo, TermsGrow, TermShape
  <2> QED BY <2>1, <2>2
<1> QED OBVIOUS

THEOREM KeepsCommitted ==
  ASSUME Step
  PROVE  (/\ CommitsAreInOrder /\ PastStays /\ LaterLeadersHaveCommitted /\ CommitIndexesAreTrue
          /\ SnapshotsAreTrue /\ StateMachineSafety)'
<1> USE DEF CommitShape
<1> CommitsAreInOrder'
  <2>1. CASE UNCHANGED committed  BY <2>1 DEF CommitsAreInOrder, TermsGrow
  <2>2. ASSUME NEW s \in Server, NEW i \in Int, CommitStep(s, i) PROVE CommitsAreInOrder'
    <3> Elected(currentTerm[s])  BY <2>2 DEF CommitStep, MayCount, LeaderIsNotBehind
    <3> QED BY <2>2 DEF CommitsAreInOrder, CommitStep
  <2> QED BY <2>1, <2>2 DEF CommitLaw
<1> termLog'[0] = termLog[0] /\ ~Elected(0)'  BY DEF TermsBegin, TermShape
<1> PastStays'  BY DEF PastStays
<1> LaterLeadersHaveCommitted'
  <2> SUFFICES ASSUME NEW k \in 1 .. Len(committed'), NEW u \in Terms, committed'[k].term <= u, Elected(u)' \/ u = 0
               PROVE  k <= Len(termLog'[u]) /\ termLog'[u][k] = committed'[k].entry
    BY DEF LaterLeadersHaveCommitted
  <2>1. CASE CommittedBy(k, u) /\ (Elected(u) \/ u = 0)
    BY <2>1 DEF CommittedBy, LaterLeadersHaveCommitted, CommittedGrows, TermsGrow, TermShape
  <2>2. CASE ~Elected(u) /\ u # 0  BY <2>2 DEF TermsBegin, ElectStep, WinnerHasCommitted, HoldsCommitted
  <2>3. CASE ~CommittedBy(k, u)
    <3> PICK s \in Server, i \in Int : CommitStep(s, i)  BY <2>3 DEF CommitLaw, CommittedBy
    <3> MayCount(s, i) /\ k <= i /\ currentTerm[s] <= u /\ Elected(u)
      BY <2>3 DEF CommitStep, CommittedBy, MayCount, LeaderIsNotBehind
    <3> QED BY DEF CommitStep, CountingIsSafe, AgreesUpTo, TermShape
  <2> QED BY <2>1, <2>2, <2>3
<1>1. ASSUME NEW s \in Server, NEW k \in 0 .. commitIndex[s] PROVE CommittedBy(k, currentTerm[s])
  BY DEF CommitIndexesAreTrue, CommittedBy, CommitsAreInOrder
<1>2. ASSUME NEW s \in Server
      PROVE  (CommittedBy(commitIndex[s], currentTerm[s]) /\ HasCommitted(log[s], commitIndex[s]))'
  <2>1. CASE CommitStep(s, commitIndex'[s])  BY <2>1 DEF CommitStep, CountingIsSafe, CommittedBy, HasCommitted
  <2>2. CASE ~CommitStep(s, commitIndex'[s])
    <3> commitIndex'[s] <= commitIndex[s] => CommittedBy(commitIndex'[s], currentTerm[s])  BY <1>1
    <3> CommittedBy(commitIndex'[s], currentTerm'[s])  BY <2>2 DEF CommitIndexLaw, CommittedBy
    <3> HasCommitted(log'[s], commitIndex'[s])
      BY <2>2 DEF CommitIndexLaw, HasCommitted, SameUpTo, StateMachineSafety, HoldsCommitted
    <3> QED BY DEF CommittedBy, HasCommitted, CommittedGrows
  <2> QED BY <2>1, <2>2
<1> CommitIndexesAreTrue'
  <2> \A m \in Sent("Entries")' : CommittedBy(m.leaderCommit, m.term)
    BY <1>1 DEF CommitIndexesAreTrue, MessageLaw, IsTrueSlice
  <2> \A m \in Sent("Commit")' : CommittedBy(m.commit, m.term)
    BY <1>1 DEF CommitIndexesAreTrue, MessageLaw, IsTrueSnapshot
  <2> QED BY <1>2 DEF CommitIndexesAreTrue, CommittedByStays, MessageShape
<1> StateMachineSafety'  BY <1>2 DEF StateMachineSafety, CommittedBy, HasCommitted, HoldsCommitted, ServerShape
<1> QED BY DEF SnapshotsAreTrue, MessageLaw, IsTrueSnapshot, MessageShape, CommittedGrows, StateMachineSafety,
               HoldsCommitted

THEOREM StepProperties == ASSUME Step PROVE LeaderAppendOnlyStep /\ CommittedStaysStep
  BY DEF LeaderAppendOnlyStep, CommittedStaysStep, CopyLaw, AppendStep, CommittedGrows, LogShape
=============================================================================
