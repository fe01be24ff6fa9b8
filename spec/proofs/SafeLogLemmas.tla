--------------------------- MODULE SafeLogLemmas ---------------------------
(***************************************************************************)
(* The first part of the proof of SafeRaft: votes, logs and promises.      *)
(* Nothing here depends on what a quorum is.  SafeRaftProof lists the      *)
(* lemmas in their order, and what the proof of each may use.              *)
(***************************************************************************)
EXTENDS SafeRaft

Indexes == Nat

\* Ghosts: no action reads them.  NoteX changes them together with the action X.
VARIABLES
  voteOf,    \* [s][t]: whom s voted for in t, or Nil
  leaderOf,  \* [t]: who won t, or Nil
  electors,  \* [t]: by whose votes
  termLog,   \* [t]: the log of that leader when it last led; until then Start.committed
  acked,     \* [s][t]: the highest index that s acknowledged in t
  refuser,   \* [t]: of the leaders of later terms, one that acknowledged the least in t, or Nil
  lostIn     \* [t][i]: the later term whose leader was the first in time to have no entry of t at i, or 0

Past == Len(Start.committed)
Sent(type) == {m \in messages : m.type = type}
Logs == {log[s] : s \in Server} \cup {termLog[t] : t \in Terms} \cup {m.entries : m \in Sent("Log")}
Elected(t) == leaderOf[t] # Nil
Has(entries, t, i) == i \in 1 .. Len(entries) /\ entries[i].term = t
IsLost(t, i) == lostIn[t][i] # 0

\* Not all servers will acknowledge i in t.
IsRefused(t, i) == refuser[t] # Nil /\ acked[refuser[t]][t] < i

\* The election of t was before the start, so nothing is known about its electors.
WonBefore(t) == LeaderAt(Start) # Nil /\ t = Start.firstTerm

\* No restart can take back the vote of s in t.
VoteIsFinal(s, t) == t < shown[s].term \/ (t = shown[s].term /\ shown[s].vote # Nil)

\* An entry of term t at index i cannot be from before the start.
IsNew(t, i) == t >= Start.firstTerm /\ i > Past
Proposed(t, i) == i > Past /\ Has(termLog[t], t, i)
Acknowledged(s, t, i) == i <= acked[s][t] /\ Proposed(t, i)
CommittedBy(i, t) == i = 0 \/ (i \in 1 .. Len(committed) /\ committed[i].term <= t)

NoteInit ==
  /\ voteOf   = [s \in Server |-> [t \in Terms |-> IF t = Start.currentTerm[s] THEN Start.votedFor[s] ELSE Nil]]
  /\ leaderOf = [t \in Terms |-> IF WonBefore(t) THEN LeaderAt(Start) ELSE Nil]
  /\ electors = [t \in Terms |-> {}]
  /\ termLog  = [t \in Terms |-> IF WonBefore(t) THEN Start.log[LeaderAt(Start)] ELSE Start.committed]
  /\ acked    = [s \in Server |-> [t \in Terms |-> 0]]
  /\ refuser  = [t \in Terms |-> IF t < Start.firstTerm THEN LeaderAt(Start) ELSE Nil]
  /\ lostIn   = [t \in Terms |-> [i \in Indexes |-> 0]]

CopyLog(s) == termLog' = [termLog EXCEPT ![currentTerm[s]] = log'[s]]

NoteRecordVote(s, p)     == voteOf' = [voteOf EXCEPT ![s][currentTerm[s]] = p]
NoteAcknowledge(s, p, i) == acked' = [acked EXCEPT ![s][currentTerm[s]] = Max(@, i)]
NotePropose(s, command)  == CopyLog(s)
NoteChangeVoterSets(s, command, voters, newVoters, middleSets) == CopyLog(s)

NoteTakeBack(s, t, n) ==
  voteOf' = [voteOf EXCEPT ![s] = [u \in Terms |-> IF u < t THEN voteOf[s][u] ELSE IF u = t THEN ShownVote(s, t) ELSE Nil]]

NoteLead(s) ==
  LET u == currentTerm[s]
  IN  /\ leaderOf' = [leaderOf EXCEPT ![u] = s]
      /\ electors' = [electors EXCEPT ![u] = votesGranted[s]]
      /\ refuser'  = [t \in Terms |-> IF t < u /\ ~IsRefused(t, acked[s][t] + 1) THEN s ELSE refuser[t]]
      /\ lostIn'   = [t \in Terms |-> [i \in Indexes |->
                        IF t < u /\ ~Has(log[s], t, i) /\ ~IsLost(t, i) THEN u ELSE lostIn[t][i]]]
      /\ CopyLog(s)

-----------------------------------------------------------------------------
(* Types *)

IsEntry(e, i) == e.term \in Nat /\ e.configuration.index \in 0 .. i

\* Each kind of message has its fields.
MessageFields ==
  /\ \A m \in Sent("Ask") : {"lastLogIndex", "lastLogTerm"} \subseteq DOMAIN m
  /\ \A m \in Sent("Entries") : {"prevLogIndex", "prevLogTerm", "entries", "leaderCommit"} \subseteq DOMAIN m
  /\ \A m \in Sent("Ack") : "matchIndex" \in DOMAIN m
  /\ \A m \in Sent("Commit") : {"commit", "commitTerm", "entries"} \subseteq DOMAIN m
  /\ \A m \in Sent("Log") : "entries" \in DOMAIN m

\* The fields of messages are in range.
MessageTypes ==
  /\ \A m \in messages : m.from \in Server /\ m.to \in Server /\ m.term \in Nat
  /\ \A m \in Sent("Entries") : m.prevLogIndex \in Nat
  /\ \A m \in Sent("Commit") : m.commit \in 1 .. Len(committed) /\ Len(m.entries) <= m.commit

\* The numbers of a server are in range.
ServerTypes ==
  \A s \in Server :
    /\ currentTerm[s] \in Nat /\ commitIndex[s] \in 0 .. Len(log[s]) /\ agreed[s] \in 0 .. Len(log[s])
    /\ campaigned[s] <= currentTerm[s] /\ (role[s] # Follower => campaigned[s] = currentTerm[s])
    /\ shown[s].term \in 0 .. currentTerm[s] /\ (role[s] = Leader => shown[s].term = currentTerm[s])
    /\ lastLed[s].term \in 0 .. shown[s].term /\ lastLed[s].commitIndex \in 0 .. Len(lastLed[s].log)

\* Logs hold entries.
LogTypes == \A x \in Logs : \A i \in 1 .. Len(x) : IsEntry(x[i], i)

\* The history names terms and servers.
HistoryTypes ==
  /\ \A e \in elections : e.term \in Nat /\ e.leader \in Server
  /\ \A i \in 1 .. Len(committed) : committed[i].term \in Nat
  /\ Past <= Len(committed)

\* Only a term with a leader adds entries.
GhostTypes ==
  \A t \in Terms :
    /\ \A i \in Indexes : lostIn[t][i] \in Terms
    /\ IF Elected(t) THEN t >= Start.firstTerm /\ Len(termLog[t]) >= Past ELSE Len(termLog[t]) = Past

-----------------------------------------------------------------------------
(* Votes *)

\* A server has one vote in each term up to its own.
VotesAreRecorded ==
  \A s \in Server :
    /\ voteOf[s][currentTerm[s]] = votedFor[s]
    /\ \A t \in Terms : voteOf[s][t] # Nil => t <= currentTerm[s]
    /\ shown[s].vote # Nil => voteOf[s][shown[s].term] = shown[s].vote

\* A request does not overstate the log of its sender, for as long as that server is a candidate.
VoteRequestsAreTrue ==
  \A m \in Sent("Ask") :
    /\ m.term <= campaigned[m.from] /\ m.term <= shown[m.from].term
    /\ role[m.from] = Candidate /\ currentTerm[m.from] = m.term =>
         m.lastLogIndex <= LastIndex(m.from) /\ m.lastLogTerm <= LastTerm(m.from)

\* A vote that is sent or counted was given.
VotesAreTrue ==
  /\ \A m \in Sent("Vote") :
       /\ voteOf[m.from][m.term] = m.to /\ VoteIsFinal(m.from, m.term)
       /\ m.term <= campaigned[m.to] /\ m.term <= shown[m.to].term
  /\ \A s \in Server : \A v \in votesGranted[s] :
       /\ voteOf[v][currentTerm[s]] = s
       /\ v = s \/ (campaigned[s] = currentTerm[s] /\ VoteIsFinal(v, currentTerm[s]))

\* A leader campaigned, and its electors voted for it.
ElectorsVoted ==
  \A t \in Terms : Elected(t) =>
    /\ t <= campaigned[leaderOf[t]] /\ t <= shown[leaderOf[t]].term
    /\ \A v \in electors[t] : voteOf[v][t] = leaderOf[t] /\ t <= currentTerm[v] /\ VoteIsFinal(v, t)

\* leaderOf names every leader, and no candidate.
LeadersAreRecorded ==
  /\ \A e \in elections : leaderOf[e.term] = e.leader
  /\ \A s \in Server : /\ role[s] = Leader => leaderOf[currentTerm[s]] = s
                       /\ role[s] = Candidate => leaderOf[currentTerm[s]] # s

-----------------------------------------------------------------------------
(* Logs *)

\* A leader's log is the log of its term.
LeaderHasTermLog ==
  \A s \in Server : role[s] = Leader => log[s] = termLog[currentTerm[s]] /\ Past <= commitIndex[s]

\* A server that may resume has the log of its term on record, and does not lead that term now.
LastLedIsTrue ==
  \A s \in Server : lastLed[s].term > 0 =>
    LET t == lastLed[s].term
    IN  /\ leaderOf[t] = s /\ lastLed[s].log = termLog[t] /\ ~(role[s] = Leader /\ currentTerm[s] = t)
        /\ Past <= lastLed[s].commitIndex /\ CommittedBy(lastLed[s].commitIndex, t)

\* No witness wins a term.
LeadersStoreCommands == \A t \in Terms : leaderOf[t] \notin WitnessesIn(Dialect)

\* No leader has a new entry from a later term than its own.  Another server may, after a restart.
NoEntryIsAhead ==
  \A t \in Terms : \A i \in 1 .. Len(termLog[t]) : IsNew(termLog[t][i].term, i) => termLog[t][i].term <= t

\* A request holds a slice of the log of its term.
RequestsAreSlices ==
  \A m \in Sent("Entries") :
    /\ Elected(m.term)
    /\ LastIndexOf(m) <= Len(termLog[m.term])
    /\ m.prevLogTerm = TermAt(termLog[m.term], m.prevLogIndex)
    /\ \A k \in 1 .. Len(m.entries) : m.entries[k] = termLog[m.term][m.prevLogIndex + k]

\* An entry is from before the start, or the leader of its term proposed it.
EntriesWereProposed ==
  \A x \in Logs : \A i \in 1 .. Len(x) :
    IF IsNew(x[i].term, i) THEN Proposed(x[i].term, i) ELSE x[i].term <= Start.firstTerm

\* Terms do not fall after a new entry.
TermsRise ==
  \A x \in Logs : \A i, j \in 1 .. Len(x) : j <= i /\ IsNew(x[j].term, j) => x[j].term <= x[i].term

\* Log matching, also for the logs of former leaders.
AllLogsMatch == \A x, y \in Logs : LogsMatch(x, y)

AgreesUpTo(s, t, i) == i <= Len(termLog[t]) /\ \A j \in 1 .. i : log[s][j] = termLog[t][j]

\* What a server takes to be its leader's log is its leader's log.
AgreedIsTrue ==
  \A s \in Server : agreed[s] > 0 => Elected(currentTerm[s]) /\ AgreesUpTo(s, currentTerm[s], agreed[s])

\* A follower that may take an entry has a prefix of its leader's log, and takes the next entry of that log.
TakerHasPrefix ==
  \A m \in Sent("Entries") :
    LET s == m.to  n == LastIndex(s)
    IN  Matches(s, m, n) /\ n < LastIndexOf(m) =>
          /\ Elected(m.term) /\ n < Len(termLog[m.term]) /\ AgreesUpTo(s, m.term, n)
          /\ m.entries[n + 1 - m.prevLogIndex] = termLog[m.term][n + 1]

\* No log has the entry that a leader will propose next.
NextEntryIsFresh ==
  \A s \in Server : role[s] = Leader =>
    /\ IsNew(currentTerm[s], LastIndex(s) + 1)
    /\ \A x \in Logs : \A i \in 1 .. Len(x) : x[i].term = currentTerm[s] => i <= LastIndex(s)

-----------------------------------------------------------------------------
(* Promises: the first leader that lacks an entry was elected by servers that never acknowledged it *)

\* An acknowledgement that is sent or counted was given.
AcknowledgementsAreTrue ==
  /\ \A s \in Server, t \in Terms : acked[s][t] \in Nat /\ (acked[s][t] > 0 => t <= shown[s].term)
  /\ \A m \in Sent("Ack") : m.matchIndex <= acked[m.from][m.term]
  /\ \A s, p \in Server : matchIndex[s][p] <= acked[p][currentTerm[s]]

\* Nobody acknowledges an entry before it is proposed.
AcknowledgedExists ==
  \A s \in Server, t \in Terms :
    IF Elected(t) THEN acked[s][t] <= Len(termLog[t]) ELSE CommittedBy(acked[s][t], t)

\* lostIn misses no leader that lacks an entry.
LossIsRecorded ==
  \A t, u \in Terms, i \in Indexes : t < u /\ Elected(u) /\ ~WonBefore(u) => Has(termLog[u], t, i) \/ IsLost(t, i)

\* lostIn names a later leader that lacks the entry.
LossIsTrue ==
  \A t \in Terms, i \in Indexes : lostIn[t][i] # 0 =>
    t < lostIn[t][i] /\ Elected(lostIn[t][i]) /\ ~WonBefore(lostIn[t][i]) /\ ~Has(termLog[lostIn[t][i]], t, i)

\* A server keeps what it acknowledged, until some leader lacks it.
AcknowledgedIsKept ==
  \A s \in Server, t \in Terms, i \in Indexes :
    Acknowledged(s, t, i) => (Has(log[s], t, i) /\ i <= promised[s]) \/ IsLost(t, i)

\* A log that is as up-to-date as another has the other's entries, unless some leader lacked them.
UpToDateHasAll ==
  \A s, v \in Server, t \in Terms, i \in Indexes :
    /\ Proposed(t, i) /\ Has(log[v], t, i)
    /\ LastTerm(s) > LastTerm(v) \/ (LastTerm(s) = LastTerm(v) /\ LastIndex(s) >= LastIndex(v))
    => Has(log[s], t, i) \/ IsLost(t, i)

Inherits(s, v) ==
  \A t \in Terms, i \in Indexes :
    role[s] = Candidate /\ t < currentTerm[s] /\ Acknowledged(v, t, i) => Has(log[s], t, i) \/ IsLost(t, i)

\* So a candidate has what its voters acknowledged, with the same exception.
CandidateHasWhatVotersHad ==
  /\ \A m \in Sent("Vote") : currentTerm[m.to] = m.term => Inherits(m.to, m.from)
  /\ \A s \in Server : \A v \in votesGranted[s] : Inherits(s, v)

\* The first leader that lacks an entry has no such exception.
LostWasNotAcknowledged ==
  \A t \in Terms, i \in Indexes : lostIn[t][i] # 0 => \A v \in electors[lostIn[t][i]] : ~Acknowledged(v, t, i)

-----------------------------------------------------------------------------
(* Committed entries *)

\* Term 0 stands for the commits before the start.  Leaders made the others, in the order of the log.
CommitsAreInOrder ==
  \A i \in 1 .. Len(committed) :
    /\ IF i <= Past THEN committed[i].term = 0 ELSE Elected(committed[i].term)
    /\ \A j \in 1 .. i : committed[j].term <= committed[i].term

\* The log of term 0 never changes.
PastStays == \A i \in 1 .. Past : termLog[0][i].term = Start.committed[i].term

\* Leader completeness, also for former leaders.
LaterLeadersHaveCommitted ==
  \A i \in 1 .. Len(committed), u \in Terms :
    committed[i].term <= u /\ (Elected(u) \/ u = 0) => i <= Len(termLog[u]) /\ termLog[u][i] = committed[i].entry

\* Every commit index was reached by a leader, in the same term or an earlier one.
CommitIndexesAreTrue ==
  /\ \A s \in Server : CommittedBy(commitIndex[s], currentTerm[s])
  /\ \A m \in Sent("Entries") : CommittedBy(m.leaderCommit, m.term)
  /\ \A m \in Sent("Commit") : CommittedBy(m.commit, m.term)

\* A snapshot holds committed entries.
SnapshotsAreTrue ==
  \A m \in Sent("Commit") :
    /\ m.commitTerm = committed[m.commit].entry.term
    /\ \A i \in 1 .. Len(m.entries) : m.entries[i] = committed[i].entry

\* The committed entries up to i are a prefix of the log of the term that committed i.
CommittedIsPrefix ==
  \A i \in 1 .. Len(committed) :
    i <= Len(termLog[committed[i].term]) /\ \A j \in 1 .. i : committed[j].entry = termLog[committed[i].term][j]

\* So is a snapshot.
SnapshotIsPrefix ==
  \A m \in Sent("Commit") :
    LET t == committed[m.commit].term
    IN  /\ t <= m.term /\ m.commit <= Len(termLog[t]) /\ m.commitTerm = termLog[t][m.commit].term
        /\ \A i \in 1 .. Len(m.entries) : m.entries[i] = termLog[t][i]

\* A log with a committed entry has all committed entries before it.
CommittedMatches ==
  \A x \in Logs : \A i \in 1 .. Min(Len(x), Len(committed)) :
    x[i].term = committed[i].entry.term => \A j \in 1 .. i : x[j] = committed[j].entry

\* A new entry is committed in its own term or later.
CommittedIsNotAhead ==
  \A i \in 1 .. Len(committed) : IsNew(committed[i].entry.term, i) => committed[i].entry.term <= committed[i].term

\* What a server knows to be committed is in its leader's log.
CommittedIsAgreed == \A s \in Server : Elected(currentTerm[s]) => AgreesUpTo(s, currentTerm[s], commitIndex[s])

\* An entry that no leader has lost does not conflict with a committed one.
KeptFitsCommitted ==
  \A t \in Terms, i \in Indexes, k \in 1 .. Len(committed) :
    Proposed(t, i) /\ ~IsLost(t, i) =>
      IF k < i THEN termLog[t][k].term = committed[k].entry.term ELSE committed[i].entry.term = t

-----------------------------------------------------------------------------
(* Entries of any term: if all servers acknowledge one, every later leader has it, by its own promise *)

\* The server that rules out entries of t has left that term for good.
RefusersHaveLeft == \A t \in Terms : refuser[t] # Nil => t < shown[refuser[t]].term

\* The log x has the entry that an acknowledgement of i in t is about.
HasAcknowledged(x, t, i) ==
  IF Elected(t) THEN i <= Len(termLog[t]) /\ Has(x, termLog[t][i].term, i)
  ELSE CommittedBy(i, t) /\ Has(x, committed[i].entry.term, i)

\* A server keeps what it acknowledged, unless some server never will.
UnrefusedIsKept ==
  \A s \in Server, t \in Terms : \A i \in 1 .. acked[s][t] :
    (HasAcknowledged(log[s], t, i) /\ i <= promised[s]) \/ IsRefused(t, i)

\* So every later leader has it, with the same exception.
LeadersHaveUnrefused ==
  \A t, u \in Terms : t < u /\ Elected(u) =>
    /\ refuser[t] # Nil /\ acked[refuser[t]][t] <= Len(termLog[u])
    /\ \A i \in 1 .. acked[refuser[t]][t] : HasAcknowledged(termLog[u], t, i)
=============================================================================
