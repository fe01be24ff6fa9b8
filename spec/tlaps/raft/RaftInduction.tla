---------------------------- MODULE RaftInduction ---------------------------
(***************************************************************************)
(* A step with the Effect keeps each lemma of the invariant.  The sections *)
(* are those of RaftLemmas.                                                *)
(***************************************************************************)
EXTENDS RaftEffects, RaftOneState

\* What each lemma below assumes.
Step ==
  /\ Inv /\ Typed' /\ TermGrowsStep /\ FiveKinds
  /\ VotesChange /\ CandidatesChange /\ LeadersChange /\ MessagesChange /\ MessageShapes'

USE DEF Inv, Terms, Indexes, Follower, Candidate, Leader, RequestVoteRequest, RequestVoteResponse,
        AppendEntriesRequest, AppendEntriesResponse, Sent, Elected, Min, Max, LastIndex, IsNat, HasTerms,
        Step, Typed, TermGrowsStep, IsMessage, AsVoter, AsCandidate, AsLeader

\* So DEF FiveKinds opens all five kinds.
USE DEF Wins, Appends, Takes, Counts, Rests, Publishes, NobodyWins

-----------------------------------------------------------------------------
(* The ghosts only grow *)

LEMMA VotesStay ==
  Step => \A s \in Server, t \in Nat : voteOf[s][t] # Nil => voteOf'[s][t] = voteOf[s][t]
  BY DEF VotesChange

LEMMA ElectionsStay ==
  Step => \A t \in Nat : Elected(t) => leaderOf'[t] = leaderOf[t] /\ electors'[t] = electors[t]
  BY DEF FiveKinds

LEMMA TermLogsGrow == Step => \A t \in Nat : Agree(termLog'[t], termLog[t], Len(termLog[t]))
  BY DEF FiveKinds, Agree, GhostBounds

LEMMA AckedGrows ==
  Step => \A s \in Server, t \in Nat : /\ acked[s][t] <= acked'[s][t]
                                       /\ t # currentTerm'[s] => acked'[s][t] = acked[s][t]
  BY DEF FiveKinds, GhostBounds

LEMMA LossesStay == Step => \A t, i \in Nat : lostIn[t][i] # 0 => lostIn'[t][i] \in 1 .. lostIn[t][i]
  BY DEF FiveKinds, LostBy

LEMMA CommittedGrows ==
  Step => /\ Len(committed) <= Len(committed')
          /\ \A i \in 1 .. Len(committed) :
               committed'[i].entry = committed[i].entry /\ committed'[i].term <= committed[i].term
  BY DEF FiveKinds, Records

\* A server acknowledges only in its present term.
LEMMA OldAcknowledgement ==
  ASSUME Step, NEW s \in Server, NEW t \in Nat, NEW i \in Nat, Acknowledged(s, t, i)', t # currentTerm'[s]
  PROVE  Acknowledged(s, t, i)
  BY AckedGrows, TermLogsGrow DEF Acknowledged, Has, Agree, GhostBounds

\* A server keeps the first k entries of its log, unless the leader of its new term has others.
LEMMA LogIsKept ==
  ASSUME Step, NEW s \in Server, NEW k \in Nat, k <= Len(log[s]),
         Elected(currentTerm'[s]) => Agree(log[s], termLog[currentTerm'[s]], k)
  PROVE  Agree(log'[s], log[s], k)
<1>1. ASSUME NEW n \in Nat, Takes(s, n) PROVE Agree(log'[s], log[s], k)  BY <1>1 DEF Agree
<1>2. CASE Appends(s) \/ log'[s] = log[s]  BY <1>2 DEF Agree
<1>3. log'[s] = log[s] \/ Appends(s) \/ \E n \in Nat : Takes(s, n)  BY DEF FiveKinds
<1> HIDE DEF Appends, Takes
<1> QED BY <1>1, <1>2, <1>3

LEMMA KeepsGhostBounds == Step => GhostBounds'
  BY DEF GhostBounds, FiveKinds, Agree

-----------------------------------------------------------------------------
(* A term has one leader *)

LEMMA KeepsNoMessageIsAhead == Step => NoMessageIsAhead'
  BY DEF NoMessageIsAhead, MessagesChange, MessageShapes

LEMMA KeepsVotesAreRecorded == Step => VotesAreRecorded'
  BY DEF VotesAreRecorded, VotesChange, NoMessageIsAhead, Names, MessageShapes

LEMMA KeepsVoteRequestsAreTrue == Step => VoteRequestsAreTrue'
  BY DEF VoteRequestsAreTrue, MessagesChange, CandidatesChange, MessageShapes, LastTerm

LEMMA KeepsVotesAreTrue == Step => VotesAreTrue'
<1> HAVE Step
<1>1. \A s \in Server : voteOf'[s][currentTerm'[s]] = votedFor'[s]  BY DEF VotesChange
<1>2. \A m \in Sent(RequestVoteResponse)' : m.voteGranted => voteOf'[m.from][m.term] = m.to
  BY <1>1, VotesStay DEF VotesAreTrue, MessagesChange, MessageShapes
<1>3. \A s \in Server : role'[s] = Candidate => \A v \in votesGranted'[s] : voteOf'[v][currentTerm'[s]] = s
  BY <1>1, VotesStay DEF VotesAreTrue, CandidatesChange
<1> QED BY <1>2, <1>3 DEF VotesAreTrue

LEMMA WinsOrNot == Step => NobodyWins \/ \E s \in Server : Wins(s)
  BY DEF FiveKinds

LEMMA KeepsNames == Step => Names'
  BY WinsOrNot DEF Names, VotesChange, MessageShapes

LEMMA KeepsElectorsVoted == Step => ElectorsVoted'
  BY WinsOrNot, VotesStay DEF ElectorsVoted, VotesAreTrue, VotesAreRecorded, Names

LEMMA KeepsElectorsAreMajority == Step => ElectorsAreMajority'
  BY WinsOrNot DEF ElectorsAreMajority

LEMMA KeepsLeadersAreRecorded == Step => LeadersAreRecorded'
  BY WinsOrNot DEF LeadersAreRecorded, LeadersChange, CandidatesChange, ElectorsVoted

LEMMA KeepsLeaderVotedForItself == Step /\ ServerBounds' => LeaderVotedForItself'
  BY DEF LeaderVotedForItself, LeadersChange, CandidatesChange, ServerBounds

-----------------------------------------------------------------------------
(* Up to an entry of t, every log is that of the leader of t *)

LEMMA KeepsLeaderHasTermLog == Step => LeaderHasTermLog'
<1> HAVE Step
<1>1. \A t \in Nat : ~Elected(t) => commitOf[t] = 0  BY DEF GhostBounds, CommitsWereAcknowledged, Has
<1>2. \A s \in Server : role'[s] = Leader => currentTerm'[s] = currentTerm[s]  BY DEF LeadersChange
<1> QED BY <1>1, <1>2 DEF LeaderHasTermLog, FiveKinds, LeadersAreRecorded

LEMMA KeepsNoEntryIsAhead == Step => NoEntryIsAhead'
  BY DEF NoEntryIsAhead, FiveKinds, Agree

LEMMA KeepsRequestsAreSlices == Step => RequestsAreSlices'
<1> SUFFICES ASSUME Step, NEW m \in messages', m.type = AppendEntriesRequest
             PROVE  Elected(m.term)' /\ IsSliceOf(m, termLog'[m.term])
  BY DEF RequestsAreSlices, IsSliceOf
<1>1. m.from \in Server /\ m.term \in Nat /\ m.prevLogIndex \in Nat /\ Len(m.entries) \in Nat
  BY DEF MessageShapes, Entries
<1>2. Elected(m.term) /\ IsSliceOf(m, termLog[m.term])
  <2>1. CASE m \in messages  BY <2>1 DEF RequestsAreSlices, IsSliceOf
  <2> QED BY <1>1, <2>1 DEF MessagesChange, LeadersAreRecorded, LeaderHasTermLog
<1> QED BY <1>1, <1>2, ElectionsStay, TermLogsGrow DEF IsSliceOf, Agree, LastIndexOf, TermAt

LEMMA KeepsFollowing == Step => LogsFollowLeaders' /\ TermLogsFollowLeaders'
<1> HAVE Step
<1>1. ASSUME NEW s \in Server, NEW t \in Nat, NEW i \in Nat, Has(log'[s], t, i)
      PROVE  Agree(log'[s], termLog'[t], i)
  <2> DEFINE u == currentTerm'[s]
  <2>1. CASE Agree(log'[s], log[s], i)                      \* an old entry
    <3>1. Has(log[s], t, i)  BY <1>1, <2>1 DEF Has, Agree
    <3>2. Agree(log[s], termLog[t], i)  BY <3>1, LogUpTo
    <3> QED BY <2>1, <3>2, TermLogsGrow DEF Agree
  <2>2. CASE Agree(log'[s], termLog[u], i)                  \* an entry from the leader
    <3>1. Has(termLog[u], t, i)  BY <1>1, <2>2 DEF Has, Agree
    <3>2. Agree(termLog[u], termLog[t], i)  BY <3>1, TermLogUpTo
    <3> QED BY <2>2, <3>2, TermLogsGrow DEF Agree
  <2>3. CASE log'[s] = termLog'[t]  BY <1>1, <2>3 DEF Has, Agree   \* the leader's new entry
  <2>4. Agree(log'[s], log[s], i) \/ Agree(log'[s], termLog[u], i) \/ log'[s] = termLog'[t]
    BY <1>1 DEF FiveKinds, Has, Agree
  <2> QED BY <2>1, <2>2, <2>3, <2>4
<1>2. ASSUME NEW u \in Nat, NEW t \in Nat, NEW i \in Nat, Has(termLog'[u], t, i)
      PROVE  Agree(termLog'[u], termLog'[t], i)
  <2>1. termLog'[u] = termLog[u] \/ \E s \in Server : termLog'[u] = log'[s]  BY DEF FiveKinds
  <2>2. CASE termLog'[u] = termLog[u]
    <3>1. Agree(termLog[u], termLog[t], i)  BY <1>2, <2>2, TermLogUpTo
    <3> QED BY <2>2, <3>1, TermLogsGrow DEF Agree
  <2> QED BY <1>1, <1>2, <2>1, <2>2
<1>3. \A s \in Server : \A i \in 1 .. Len(log'[s]) : Agree(log'[s], termLog'[log'[s][i].term], i)
  BY <1>1 DEF Has
<1>4. \A u \in Nat : \A i \in 1 .. Len(termLog'[u]) : Agree(termLog'[u], termLog'[termLog'[u][i].term], i)
  BY <1>2 DEF Has
<1> QED BY ONLY <1>3, <1>4 DEF LogsFollowLeaders, TermLogsFollowLeaders, FollowsLeaders, Agree

-----------------------------------------------------------------------------
(* The first leader that lacks an entry was elected by servers that never acknowledged it *)

LEMMA KeepsAcknowledgementsAreTrue == Step => AcknowledgementsAreTrue'
<1> HAVE Step
<1> USE AckedGrows DEF AcknowledgementsAreTrue
<1>1. \A s \in Server, t \in Nat : acked'[s][t] > 0 => t <= currentTerm'[s]  OBVIOUS
<1>2. \A m \in Sent(AppendEntriesResponse)' : m.success => m.matchIndex <= acked'[m.from][m.term]
  BY DEF MessagesChange, MessageShapes
<1>3. \A s, p \in Server : role'[s] = Leader => matchIndex'[s][p] <= acked'[p][currentTerm'[s]]
  BY DEF LeadersChange
<1> QED BY <1>1, <1>2, <1>3

LEMMA KeepsAcknowledgedIsHeld == Step => AcknowledgedIsHeld'
<1> SUFFICES ASSUME Step, NEW s \in Server
             PROVE  Agree(log'[s], termLog'[currentTerm'[s]], acked'[s][currentTerm'[s]])
  BY DEF AcknowledgedIsHeld, Agree
<1> DEFINE u == currentTerm'[s]  k == acked[s][u]
<1>1. k \in Nat /\ k <= Len(log[s]) /\ Agree(log[s], termLog[u], k)
  BY DEF AcknowledgedIsHeld, AcknowledgementsAreTrue, GhostBounds, Agree
<1>2. Agree(log'[s], log[s], k)  BY <1>1, LogIsKept
<1>3. Agree(log'[s], termLog'[u], k)  BY <1>1, <1>2, TermLogsGrow DEF Agree
<1>4. Agree(log'[s], log'[s], Len(log'[s]))  BY DEF Agree
<1> QED BY <1>3, <1>4 DEF FiveKinds

LEMMA KeepsLossIsRecorded == Step => LossIsRecorded'
<1> SUFFICES ASSUME Step, NEW t \in Nat, NEW u \in Nat, NEW i \in Nat, t < u, Elected(u)'
             PROVE  Has(termLog'[u], t, i) \/ LostBy(t, i, u)'
  BY DEF LossIsRecorded
<1>1. CASE Elected(u)
  <2>1. Has(termLog[u], t, i) \/ LostBy(t, i, u)  BY <1>1 DEF LossIsRecorded
  <2> QED BY <2>1, TermLogsGrow, LossesStay DEF Has, Agree, LostBy
<1>2. CASE ~Elected(u)  BY <1>2, WinsOrNot DEF LostBy
<1> QED BY <1>1, <1>2

LEMMA KeepsAcknowledgedIsKept == Step => AcknowledgedIsKept'
<1> SUFFICES ASSUME Step, NEW s \in Server, NEW t \in Nat, NEW i \in Nat,
                    Acknowledged(s, t, i)', ~LostBy(t, i, currentTerm[s])'
             PROVE  Has(log'[s], t, i)
  BY DEF AcknowledgedIsKept
<1> DEFINE u == currentTerm'[s]
<1>1. CASE t = u  BY <1>1, KeepsAcknowledgedIsHeld DEF AcknowledgedIsHeld, Acknowledged, Has
<1>2. CASE t # u
  <2>1. Acknowledged(s, t, i)  BY <1>2, OldAcknowledgement
  <2>2. t < u  BY <1>2, <2>1 DEF Acknowledged, Has, AcknowledgementsAreTrue
  <2>3. ~LostBy(t, i, u) /\ ~LostBy(t, i, currentTerm[s])  BY LossesStay DEF LostBy
  <2>4. Has(log[s], t, i) /\ (Elected(u) => Has(termLog[u], t, i))
    BY <2>1, <2>2, <2>3 DEF AcknowledgedIsKept, LossIsRecorded, LostBy
  <2>5. Agree(log[s], termLog[t], i) /\ (Elected(u) => Agree(termLog[u], termLog[t], i))
    BY <2>4, LogUpTo, TermLogUpTo
  <2>6. i <= Len(log[s]) /\ (Elected(u) => Agree(log[s], termLog[u], i))  BY <2>5 DEF Agree
  <2>7. Agree(log'[s], log[s], i)  BY <2>6, LogIsKept
  <2> QED BY <2>4, <2>7 DEF Has, Agree
<1> QED BY <1>1, <1>2

LEMMA KeepsCandidateHasWhatVotersHad == Step => CandidateHasWhatVotersHad'
<1> SUFFICES ASSUME Step, NEW c \in Server, NEW v \in Server, NEW t \in Nat, NEW i \in Nat,
                    role'[c] = Candidate, voteOf'[v][currentTerm'[c]] = c, t < currentTerm'[c],
                    Acknowledged(v, t, i)', ~LostBy(t, i, currentTerm[c])'
             PROVE  Has(log'[c], t, i)
  BY DEF CandidateHasWhatVotersHad
<1> DEFINE u == currentTerm'[c]
<1>1. log'[c] = log[c] /\ (u <= currentTerm[c] => u = currentTerm[c] /\ role[c] = Candidate)
  BY DEF CandidatesChange
<1>2. u <= currentTerm'[v]  BY KeepsVotesAreRecorded DEF VotesAreRecorded
<1>3. Acknowledged(v, t, i)  BY <1>2, OldAcknowledgement
<1>4. \A w \in Nat : w <= u => ~LostBy(t, i, w)  BY LossesStay DEF LostBy
<1>5. CASE voteOf[v][u] = c                                 \* an old vote
  <2>1. u <= currentTerm[c]  BY <1>5 DEF VotesAreRecorded
  <2> QED BY <1>1, <1>3, <1>4, <1>5, <2>1 DEF CandidateHasWhatVotersHad, LostBy
<1>6. CASE voteOf[v][u] # c                                 \* a new vote
  <2>1. currentTerm[v] <= u  BY <1>6 DEF VotesChange
  <2>2. Has(log[v], t, i)  BY <1>3, <1>4, <2>1 DEF AcknowledgedIsKept, LostBy
  <2> SUFFICES ASSUME v # c PROVE Has(log[c], t, i)  BY <1>1, <2>2
  <2>3. PICK m \in messages : m.type = RequestVoteRequest /\ m.term = u /\ m.from = c /\ LogIsUpToDate(v, m)
    BY <1>6 DEF VotesChange
  <2>4. LastTerm(c) > LastTerm(v) \/ (LastTerm(c) = LastTerm(v) /\ Len(log[c]) >= Len(log[v]))
    BY <1>1, <2>3 DEF VoteRequestsAreTrue, LogIsUpToDate, LastTermsDiffer, LogIsAtLeastAsLong
  <2> QED BY <1>4, <2>2, <2>4, UpToDateHas DEF LostBy
<1> QED BY <1>5, <1>6

LEMMA KeepsLostWasNotAcknowledged == Step => LostWasNotAcknowledged'
<1> SUFFICES ASSUME Step, NEW t \in Nat, NEW i \in Nat, NEW u \in Nat, u = lostIn'[t][i], u # 0
             PROVE  t < u /\ Elected(u)' /\ \A v \in electors'[u] : ~Acknowledged(v, t, i)'
  BY DEF LostWasNotAcknowledged
<1>1. t < u /\ Elected(u)' /\ \A v \in electors'[u] : ~Acknowledged(v, t, i)
  <2>1. CASE u = lostIn[t][i]  BY <2>1, ElectionsStay DEF LostWasNotAcknowledged
  <2>2. CASE u # lostIn[t][i]
    <3>1. PICK s \in Server : /\ role[s] = Candidate /\ u = currentTerm[s] /\ t < u
                              /\ ~Has(log[s], t, i) /\ ~LostBy(t, i, currentTerm[s])
                              /\ Elected(u)' /\ electors'[u] = votesGranted[s]
      BY <2>2, WinsOrNot
    <3> QED BY <3>1 DEF VotesAreTrue, CandidateHasWhatVotersHad
  <2> QED BY <2>1, <2>2
<1>2. \A v \in electors'[u] : v \in Server /\ t # currentTerm'[v]
  BY <1>1, KeepsElectorsVoted DEF ElectorsVoted
<1> QED BY <1>1, <1>2, OldAcknowledgement

-----------------------------------------------------------------------------
(* What a majority acknowledged is never lost *)

LEMMA KeepsCommits == Step => CommitsWereAcknowledged' /\ HoldersAreMajority' /\ CommittedWasCounted'
<1> HAVE Step
<1>1. CASE UNCHANGED <<committed, commitOf, holders>>
  <2>1. CommitsWereAcknowledged'  BY <1>1, TermLogsGrow, AckedGrows DEF CommitsWereAcknowledged, Has, Agree
  <2>2. CommittedWasCounted'
    BY <1>1, TermLogsGrow DEF CommittedWasCounted, CommitsWereAcknowledged, Has, Agree
  <2> QED BY <1>1, <2>1, <2>2 DEF HoldersAreMajority
<1>2. CASE ~UNCHANGED <<committed, commitOf, holders>>
  <2>1. PICK s \in Server, n \in Nat : Counts(s, n)  BY <1>2 DEF FiveKinds
  <2>2. log[s] = termLog[currentTerm[s]] /\ commitOf[currentTerm[s]] <= n  BY <2>1 DEF LeaderHasTermLog
  <2>3. CommitsWereAcknowledged'  BY <2>1, <2>2, CountedAgrees DEF CommitsWereAcknowledged
  <2>4. CommittedWasCounted'  BY <2>1, <2>2, CountedAgrees DEF CommittedWasCounted, Records
  <2> QED BY <2>1, <2>3, <2>4 DEF HoldersAreMajority
<1> QED BY <1>1, <1>2

\* How a commit index can grow.
LEMMA CommitIndexMoves ==
  ASSUME Step, NEW s \in Server
  PROVE  \/ commitIndex'[s] <= commitIndex[s]
         \/ \E n \in Nat : Counts(s, n)
         \/ \E n \in Nat : /\ Elected(currentTerm'[s]) /\ Agree(log'[s], termLog[currentTerm'[s]], n)
                           /\ commitIndex'[s] <= n /\ CommittedBy(commitIndex'[s], currentTerm'[s])
  BY DEF FiveKinds

LEMMA KeepsCommitIndexesAreTrue == Step => CommitIndexesAreTrue'
<1> HAVE Step
<1> USE CommittedGrows DEF CommitIndexesAreTrue, CommittedBy
<1>1. ASSUME NEW s \in Server PROVE CommittedBy(commitIndex[s], currentTerm[s])'
  BY CommitIndexMoves DEF Records
<1>2. ASSUME NEW m \in messages', m.type = AppendEntriesRequest PROVE CommittedBy(m.leaderCommit, m.term)'
  BY <1>2 DEF MessagesChange, MessageShapes
<1> QED BY <1>1, <1>2

LEMMA KeepsStateMachineSafety == Step => StateMachineSafety'
<1> SUFFICES ASSUME Step, NEW s \in Server PROVE ServerIsSafe(s)'  BY DEF StateMachineSafety
<1> DEFINE u == currentTerm'[s]  k == commitIndex[s]
<1>1. ServerIsSafe(s) /\ k <= Len(log[s]) /\ CommittedBy(k, currentTerm[s])
  BY InvGivesProperties DEF StateProperties, StateMachineSafety, CommitIndexWithinLog, CommitIndexesAreTrue
<1>2. Elected(u) => \A i \in 1 .. Len(committed) :
                      committed[i].term <= u => i <= Len(termLog[u]) /\ termLog[u][i] = committed[i].entry
  BY CommittedIsKept
<1>3. CASE commitIndex'[s] <= k
  <2>1. k = 0 \/ (k \in 1 .. Len(committed) /\ committed[k].term <= u)  BY <1>1 DEF CommittedBy
  <2>2. Elected(u) => Agree(log[s], termLog[u], k)
    BY <1>1, <1>2, <2>1 DEF ServerIsSafe, HoldsCommitted, CommittedBy, Agree
  <2>3. Agree(log'[s], log[s], k)  BY <1>1, <2>2, LogIsKept
  <2> QED BY <1>1, <1>3, <2>3, CommittedGrows DEF ServerIsSafe, HoldsCommitted, Agree
<1>4. ASSUME NEW n \in Nat, Counts(s, n) PROVE ServerIsSafe(s)'
  <2>1. \A i \in 1 .. Len(committed) : i <= n => committed[i].entry = log[s][i]  BY <1>4, CountedAgrees
  <2> QED BY <1>4, <2>1 DEF ServerIsSafe, HoldsCommitted, Records, Has
<1>5. ASSUME NEW n \in Nat, Elected(u), Agree(log'[s], termLog[u], n),
             commitIndex'[s] <= n, CommittedBy(commitIndex'[s], u)
      PROVE  ServerIsSafe(s)'
  BY <1>2, <1>5, CommittedGrows DEF ServerIsSafe, HoldsCommitted, CommittedBy, Agree
<1> HIDE DEF Counts
<1> QED BY <1>3, <1>4, <1>5, CommitIndexMoves

-----------------------------------------------------------------------------
THEOREM EffectKeepsInv == Inv /\ Effect => Inv'
<1> HAVE Inv /\ Effect
<1> HIDE DEF Typed, TermGrowsStep
<1>1. Step /\ Contents' /\ Domains' /\ ServerBounds'  BY DEF Effect, StepProperties
<1> QED
  BY <1>1, KeepsNames, KeepsGhostBounds, KeepsNoMessageIsAhead, KeepsVotesAreRecorded,
     KeepsVoteRequestsAreTrue, KeepsVotesAreTrue, KeepsElectorsVoted, KeepsElectorsAreMajority,
     KeepsLeadersAreRecorded, KeepsLeaderVotedForItself, KeepsLeaderHasTermLog, KeepsNoEntryIsAhead,
     KeepsRequestsAreSlices, KeepsFollowing, KeepsAcknowledgementsAreTrue, KeepsAcknowledgedIsHeld,
     KeepsLossIsRecorded, KeepsAcknowledgedIsKept, KeepsCandidateHasWhatVotersHad,
     KeepsLostWasNotAcknowledged, KeepsCommits, KeepsCommitIndexesAreTrue, KeepsStateMachineSafety
=============================================================================
