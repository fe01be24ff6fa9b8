----------------------------- MODULE RaftEffects ----------------------------
(***************************************************************************)
(* What any step does, point by point.  RaftActions proves Effect of each  *)
(* action.  RaftInduction uses only Effect, and never opens an action.     *)
(* This module has only definitions.                                       *)
(***************************************************************************)
EXTENDS RaftGhosts

\* A new vote is the first of the voter's term.  It goes to the voter, or to an up-to-date log.
AsVoter(s) ==
  /\ voteOf'[s][currentTerm'[s]] = votedFor'[s]
  /\ \A t \in Nat : voteOf'[s][t] # voteOf[s][t] =>
       /\ voteOf[s][t] = Nil /\ t = currentTerm'[s]
       /\ \/ voteOf'[s][t] = s
          \/ \E m \in messages : /\ m.type = RequestVoteRequest /\ m.term = t
                                 /\ m.from = voteOf'[s][t] /\ LogIsUpToDate(s, m)

\* A candidate keeps its log.  It has just begun its term, or its new votes came in messages.
AsCandidate(s) ==
  role'[s] = Candidate =>
    /\ log'[s] = log[s] /\ votedFor'[s] = s
    /\ \/ currentTerm'[s] > currentTerm[s] /\ votesGranted'[s] = {s}
       \/ /\ currentTerm'[s] = currentTerm[s] /\ role[s] = Candidate
          /\ \A v \in votesGranted'[s] : v \notin votesGranted[s] =>
               \E m \in messages : /\ m.type = RequestVoteResponse /\ m.voteGranted
                                   /\ m.from = v /\ m.to = s /\ m.term = currentTerm[s]

\* A leader keeps its term.  A new matchIndex is 0, or came in a message.
AsLeader(s) ==
  role'[s] = Leader =>
    /\ currentTerm'[s] = currentTerm[s] /\ votedFor'[s] = s
    /\ \A p \in Server :
         \/ matchIndex'[s][p] = 0
         \/ matchIndex'[s][p] = matchIndex[s][p] /\ role[s] = Leader
         \/ \E m \in messages : /\ m.type = AppendEntriesResponse /\ m.success /\ m.from = p
                                /\ m.term = currentTerm[s] /\ m.matchIndex = matchIndex'[s][p]

VotesChange      == \A s \in Server : AsVoter(s)
CandidatesChange == \A s \in Server : AsCandidate(s)
LeadersChange    == \A s \in Server : AsLeader(s)

IsSliceOf(m, a) ==
  /\ LastIndexOf(m) <= Len(a) /\ m.prevLogTerm = TermAt(a, m.prevLogIndex)
  /\ \A k \in 1 .. Len(m.entries) : m.entries[k] = a[m.prevLogIndex + k]

\* A new message tells the truth about its sender.
MessagesChange ==
  \A m \in messages' : m \notin messages =>
    /\ m.term = currentTerm'[m.from]
    /\ m.type = RequestVoteRequest =>
         m.lastLogIndex = LastIndex(m.from) /\ m.lastLogTerm = LastTerm(m.from)
    /\ m.type = RequestVoteResponse /\ m.voteGranted => votedFor'[m.from] = m.to
    /\ m.type = AppendEntriesRequest =>
         /\ role[m.from] = Leader /\ m.term = currentTerm[m.from]
         /\ IsSliceOf(m, log[m.from]) /\ m.leaderCommit = commitIndex[m.from]
    /\ m.type = AppendEntriesResponse /\ m.success => m.matchIndex <= acked'[m.from][m.term]

-----------------------------------------------------------------------------
(* For logs, elections and commits there are only five kinds of steps *)

NobodyWins ==
  /\ \A p \in Server : role'[p] = Leader => role[p] = Leader
  /\ UNCHANGED <<elections, leaderOf, electors, lostIn>>

\* The new log of s becomes the log of its term.
Publishes(s) ==
  /\ \A t \in Nat : termLog'[t] = IF t = currentTerm[s] THEN log'[s] ELSE termLog[t]
  /\ \A p \in Server, t \in Nat :
       acked'[p][t] = IF p = s /\ t = currentTerm[s] THEN Len(log'[s]) ELSE acked[p][t]
  /\ UNCHANGED <<currentTerm, commitIndex, committed, commitOf, holders>>

\* 1. The candidate s wins its term.
Wins(s) ==
  LET u == currentTerm[s]
  IN  /\ role[s] = Candidate /\ IsTrueMajority(votesGranted[s]) /\ ~Elected(u)
      /\ \A p \in Server : role'[p] = IF p = s THEN Leader ELSE role[p]
      /\ elections' = elections \cup {[term |-> u, leader |-> s]}
      /\ \A t \in Nat : /\ leaderOf'[t] = IF t = u THEN s ELSE leaderOf[t]
                        /\ electors'[t] = IF t = u THEN votesGranted[s] ELSE electors[t]
      /\ \A t, i \in Nat :
           lostIn'[t][i] = IF t < u /\ ~Has(log[s], t, i) /\ ~LostBy(t, i, u) THEN u ELSE lostIn[t][i]
      /\ Publishes(s) /\ UNCHANGED log

\* 2. The leader s appends an entry of its term.
Appends(s) ==
  /\ leaderOf[currentTerm[s]] = s /\ log[s] = termLog[currentTerm[s]]
  /\ Len(log'[s]) = Len(log[s]) + 1 /\ Agree(log'[s], log[s], Len(log[s]))
  /\ log'[s][Len(log'[s])].term = currentTerm[s]
  /\ \A p \in Server : p # s => log'[p] = log[p]
  /\ Publishes(s) /\ NobodyWins

\* 3. The follower s takes the first n entries of the log of its new term.
Takes(s, n) ==
  LET u == currentTerm'[s]
  IN  /\ role'[s] = Follower /\ Elected(u) /\ Agree(log'[s], termLog[u], n)
      /\ IF Agree(log[s], termLog[u], n) THEN log'[s] = log[s] ELSE Len(log'[s]) = n
      /\ commitIndex'[s] = commitIndex[s] \/ (commitIndex'[s] <= n /\ CommittedBy(commitIndex'[s], u))
      /\ \A p \in Server : p # s => log'[p] = log[p] /\ commitIndex'[p] = commitIndex[p]
      /\ \A p \in Server, t \in Nat :
           acked'[p][t] = IF p = s /\ t = u THEN Max(acked[p][t], n) ELSE acked[p][t]
      /\ NobodyWins /\ UNCHANGED <<termLog, committed, commitOf, holders>>

\* The history once s has committed up to n.
Records(s, n) ==
  /\ Len(committed') = Max(Len(committed), n)
  /\ \A i \in 1 .. Len(committed') :
       /\ committed'[i].entry = IF i > Len(committed) THEN log[s][i] ELSE committed[i].entry
       /\ committed'[i].term = IF i > Len(committed) \/ (i <= n /\ currentTerm[s] < committed[i].term)
                               THEN currentTerm[s] ELSE committed[i].term

\* 4. The leader s commits up to n by counting.
Counts(s, n) ==
  LET u == currentTerm[s]
  IN  /\ role[s] = Leader /\ n > commitIndex[s] /\ Has(log[s], u, n) /\ IsTrueMajority(HoldersOf(s, n))
      /\ \A p \in Server : commitIndex'[p] = IF p = s THEN n ELSE commitIndex[p]
      /\ \A t \in Nat : /\ commitOf'[t] = IF t = u THEN n ELSE commitOf[t]
                        /\ holders'[t]  = IF t = u THEN HoldersOf(s, n) ELSE holders[t]
      /\ Records(s, n) /\ NobodyWins /\ UNCHANGED <<currentTerm, log, termLog, acked>>

\* 5. Any other step.  A restart forgets the commit index.
Rests ==
  /\ \A p \in Server : /\ log'[p] = log[p]
                       /\ commitIndex'[p] = commitIndex[p] \/ (commitIndex'[p] = 0 /\ role'[p] = Follower)
  /\ NobodyWins /\ UNCHANGED <<termLog, acked, committed, commitOf, holders>>

FiveKinds == Rests \/ \E s \in Server : Wins(s) \/ Appends(s) \/ \E n \in Nat : Takes(s, n) \/ Counts(s, n)

Effect ==
  /\ Typed' /\ Contents' /\ Domains' /\ MessageShapes' /\ ServerBounds'
  /\ VotesChange /\ CandidatesChange /\ LeadersChange /\ MessagesChange
  /\ FiveKinds /\ StepProperties
=============================================================================
