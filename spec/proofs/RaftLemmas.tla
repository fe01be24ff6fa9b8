----------------------------- MODULE RaftLemmas ------------------------------
(***************************************************************************)
(* Why Raft is safe for any number of servers, terms and entries: an       *)
(* inductive invariant.  Ghosts record what happened; no action reads      *)
(* them.  Wherever Raft takes the action X, NoteX is taken with it.        *)
(*                                                                         *)
(* XBy lists what the proof of X may use besides X itself and the types.   *)
(***************************************************************************)
EXTENDS RaftProperties, ForgottenRules

INSTANCE Counting

Terms   == Nat
Indexes == Nat

VARIABLES
  voteOf,    \* [s][t]: whom s voted for in t, or Nil
  leaderOf,  \* [t]: who won t, or Nil
  electors,  \* [t]: by whose votes
  termLog,   \* [t]: the log of that leader when it last led
  acked,     \* [s][t]: how much of termLog[t] s was shown to hold while in t
  lostIn,    \* [t][i]: the first later term whose leader has no entry of t at i, or 0
  commitOf,  \* [t]: how far the leader of t committed by counting
  holders    \* [t]: whom it counted

Elected(t) == leaderOf[t] # Nil
Has(entries, t, i) == i \in 1 .. Len(entries) /\ entries[i].term = t
LostBy(t, i, u) == lostIn[t][i] \in 1 .. u
Acknowledged(s, t, i) == i <= acked[s][t] /\ Has(termLog[t], t, i)
Suffice(s, servers) == IsTrueMajority(servers)
Sent(type) == {m \in messages : m.type = type}

NoteInit ==
  /\ voteOf   = [s \in Server |-> [t \in Terms |-> Nil]]
  /\ leaderOf = [t \in Terms |-> Nil]
  /\ electors = [t \in Terms |-> {}]
  /\ termLog  = [t \in Terms |-> <<>>]
  /\ acked    = [s \in Server |-> [t \in Terms |-> 0]]
  /\ lostIn   = [t \in Terms |-> [i \in Indexes |-> 0]]
  /\ commitOf = [t \in Terms |-> 0]
  /\ holders  = [t \in Terms |-> {}]

NoteTimeout(s) == voteOf' = [voteOf EXCEPT ![s][currentTerm'[s]] = votedFor'[s]]

NoteHandleRequestVoteRequest(s, m) == NoteTimeout(s)

NoteAppendEntry(s, command) ==
  /\ termLog' = [termLog EXCEPT ![currentTerm[s]] = log'[s]]
  /\ acked'   = [acked EXCEPT ![s][currentTerm[s]] = Len(log'[s])]

NoteLead(s) ==
  LET u == currentTerm[s]
  IN  /\ leaderOf' = [leaderOf EXCEPT ![u] = s]
      /\ electors' = [electors EXCEPT ![u] = votesGranted[s]]
      /\ lostIn'   = [t \in Terms |-> [i \in Indexes |->
                        IF t < u /\ ~Has(log[s], t, i) /\ ~LostBy(t, i, u) THEN u ELSE lostIn[t][i]]]
      /\ NoteAppendEntry(s, NoOp)

Accepts(s, m) == ~TermIsStale(s, m) /\ PreviousEntryExists(s, m) /\ PreviousTermMatches(s, m)

NoteHandleAppendEntriesRequest(s, m) ==
  acked' = IF Accepts(s, m) THEN [acked EXCEPT ![s][m.term] = Max(@, LastIndexOf(m))] ELSE acked

NoteCommit(s, index) ==
  /\ commitOf' = [commitOf EXCEPT ![currentTerm[s]] = index]
  /\ holders'  = [holders EXCEPT ![currentTerm[s]] = HoldersOf(s, index)]

-----------------------------------------------------------------------------
(* Types *)

Entries == Seq(Entry)

\* A message has the first four fields, and some of the others.
Envelope == [type : STRING, from : Server, to : Server, term : Nat]
RaftFields ==
  [type : STRING, from : Server, to : Server, term : Nat,
   lastLogIndex : Nat, lastLogTerm : Nat, voteGranted : BOOLEAN, prevLogIndex : Nat,
   prevLogTerm : Nat, entries : Entries, leaderCommit : Nat, success : BOOLEAN, matchIndex : Nat]

\* How the prover represents the variables.  This is neither assumed nor claimed.
RaftShapes ==
  /\ currentTerm  \in [Server -> Nat]
  /\ votedFor     \in [Server -> Server \cup {Nil}]
  /\ log          \in [Server -> Entries]
  /\ role         \in [Server -> STRING]
  /\ commitIndex  \in [Server -> Nat]
  /\ lastApplied  \in [Server -> Nat]
  /\ votesGranted \in [Server -> SUBSET Server]
  /\ nextIndex    \in [Server -> [Server -> Nat]]
  /\ matchIndex   \in [Server -> [Server -> Nat]]
  /\ elections    \in SUBSET [term : Nat, leader : Server]
  /\ committed    \in Seq([term : Nat, entry : Entry])
  /\ voteOf       \in [Server -> [Terms -> Server \cup {Nil}]]
  /\ leaderOf     \in [Terms -> Server \cup {Nil}]
  /\ electors     \in [Terms -> SUBSET Server]
  /\ termLog      \in [Terms -> Entries]
  /\ acked        \in [Server -> [Terms -> Nat]]
  /\ lostIn       \in [Terms -> [Indexes -> Nat]]
  /\ commitOf     \in [Terms -> Nat]
  /\ holders      \in [Terms -> SUBSET Server]

RaftMessageTypes == RequestTypes \cup {RequestVoteResponse, AppendEntriesResponse}

\* For the proofs of Raft.tla alone: the network has only the four messages of Figure 2.
PlainShapes      == RaftShapes /\ messages \in SUBSET (Envelope \cup RaftFields)
OnlyRaftMessages == \A m \in messages : m.type \in RaftMessageTypes

\* A message has the fields of its type.
MessageFields ==
  /\ \A m \in Sent(RequestVoteRequest) : {"lastLogIndex", "lastLogTerm"} \subseteq DOMAIN m
  /\ \A m \in Sent(RequestVoteResponse) : "voteGranted" \in DOMAIN m
  /\ \A m \in Sent(AppendEntriesRequest) :
       {"prevLogIndex", "prevLogTerm", "entries", "leaderCommit"} \subseteq DOMAIN m
  /\ \A m \in Sent(AppendEntriesResponse) :
       /\ "success" \in DOMAIN m
       /\ IF m.success THEN "matchIndex" \in DOMAIN m
                       ELSE {"prevLogIndex", "lastLogIndex"} \subseteq DOMAIN m

\* These fields have the types that the spec gives them.
MessageTypes == \A m \in messages : m.type \in RaftMessageTypes => MessageTypeOK(m)

\* So have the variables of a server.  In term 0 every server is a follower.
ServerTypes == \A s \in Server : ServerTypeOK(s) /\ (role[s] # Follower => currentTerm[s] > 0)

\* What is acknowledged or committed in a term lies within the log of that term.
GhostTypes ==
  \A t \in Terms :
    /\ IsLog(termLog[t])
    /\ commitOf[t] \in 0 .. Len(termLog[t])
    /\ \A s \in Server : acked[s][t] \in 0 .. Len(termLog[t])
    /\ \A i \in Indexes : lostIn[t][i] \in Terms
    /\ ~Elected(t) => Len(termLog[t]) = 0

-----------------------------------------------------------------------------
(* A term has one leader *)

\* The sender of a message has reached its term.
NoMessageIsAhead == \A m \in messages : m.term <= currentTerm[m.from]

\* voteOf has each server's present vote.  Voter and candidate have reached the term of a vote.
VotesAreRecorded ==
  \A s \in Server :
    /\ voteOf[s][currentTerm[s]] = votedFor[s]
    /\ \A t \in Terms : voteOf[s][t] # Nil => t <= currentTerm[s] /\ t <= currentTerm[voteOf[s][t]]

\* While a candidate waits for votes, its requests describe its log.
VoteRequestsAreTrue ==
  \A m \in Sent(RequestVoteRequest) :
    /\ m.term <= currentTerm[m.from]
    /\ role[m.from] = Candidate /\ currentTerm[m.from] = m.term =>
         m.lastLogIndex = LastIndex(m.from) /\ m.lastLogTerm = LastTerm(m.from)

\* A vote that was sent or counted was given.
VotesAreTrue ==
  /\ \A m \in Sent(RequestVoteResponse) : m.voteGranted => voteOf[m.from][m.term] = m.to
  /\ \A s \in Server : role[s] = Candidate => \A v \in votesGranted[s] : voteOf[v][currentTerm[s]] = s

\* The electors of a term voted for its leader.
ElectorsVoted ==
  \A t \in Terms : Elected(t) =>
    /\ t <= currentTerm[leaderOf[t]]
    /\ \A v \in electors[t] : voteOf[v][t] = leaderOf[t] /\ t <= currentTerm[v]

\* They are a majority.
ElectorsAreMajority == \A t \in Terms : Elected(t) => IsTrueMajority(electors[t])

\* leaderOf has every election.  The winner of a term is never its candidate again.
LeadersAreRecorded ==
  /\ \A e \in elections : leaderOf[e.term] = e.leader
  /\ \A s \in Server : /\ role[s] = Leader => leaderOf[currentTerm[s]] = s
                       /\ role[s] = Candidate => leaderOf[currentTerm[s]] # s

\* So a candidate with enough votes is the first to win its term: two majorities meet.
WinnerIsFirst ==
  \A s \in Server : role[s] = Candidate /\ Suffice(s, votesGranted[s]) => ~Elected(currentTerm[s])

-----------------------------------------------------------------------------
(* Up to an entry of t, every log is that of the leader of t *)

\* A leader's log is the log of its term, and the leader has acknowledged all of it.
LeaderHasTermLog ==
  \A s \in Server : role[s] = Leader =>
    /\ log[s] = termLog[currentTerm[s]]
    /\ acked[s][currentTerm[s]] = Len(log[s])
    /\ commitOf[currentTerm[s]] <= commitIndex[s]

\* No log has an entry of a term that its owner has not reached.
NoEntryIsAhead ==
  /\ \A s \in Server : \A i \in 1 .. Len(log[s]) : log[s][i].term <= currentTerm[s]
  /\ \A t \in Terms : \A i \in 1 .. Len(termLog[t]) : termLog[t][i].term <= t

\* An AppendEntries request carries a slice of the log of its term.
RequestsAreSlices ==
  \A m \in Sent(AppendEntriesRequest) :
    /\ Elected(m.term)
    /\ LastIndexOf(m) <= Len(termLog[m.term])
    /\ m.prevLogTerm = TermAt(termLog[m.term], m.prevLogIndex)
    /\ \A k \in 1 .. Len(m.entries) : m.entries[k] = termLog[m.term][m.prevLogIndex + k]

FollowsLeaders(entries) ==
  \A i \in 1 .. Len(entries) :
    /\ i <= Len(termLog[entries[i].term])
    /\ \A j \in 1 .. i : entries[j] = termLog[entries[i].term][j]

\* Up to an entry of t, a server's log is the log of t.  This gives Log Matching.
LogsFollowLeaders == \A s \in Server : FollowsLeaders(log[s])

\* The same holds for the log of any term.
TermLogsFollowLeaders == \A t \in Terms : FollowsLeaders(termLog[t])

-----------------------------------------------------------------------------
(* The first leader that lacks an entry was elected by servers that never acknowledged it *)

\* A response, or a leader's matchIndex, claims no more than the server acknowledged.
AcknowledgementsAreTrue ==
  /\ \A s \in Server, t \in Terms : acked[s][t] > 0 => t <= currentTerm[s]
  /\ \A m \in Sent(AppendEntriesResponse) : m.success => m.matchIndex <= acked[m.from][m.term]
  /\ \A s, p \in Server : role[s] = Leader => matchIndex[s][p] <= acked[p][currentTerm[s]]

\* A server holds what it has acknowledged in its present term.
AcknowledgedIsHeld ==
  \A s \in Server :
    /\ acked[s][currentTerm[s]] <= Len(log[s])
    /\ \A i \in 1 .. acked[s][currentTerm[s]] : log[s][i] = termLog[currentTerm[s]][i]

\* If a later leader lacks an entry, the entry was lost in that term or before.
LossIsRecorded ==
  \A t, u \in Terms, i \in Indexes : t < u /\ Elected(u) => Has(termLog[u], t, i) \/ LostBy(t, i, u)

\* A server keeps an acknowledged entry until it reaches a term in which the entry is lost.
AcknowledgedIsKept ==
  \A s \in Server, t \in Terms, i \in Indexes :
    Acknowledged(s, t, i) => Has(log[s], t, i) \/ LostBy(t, i, currentTerm[s])

\* A candidate has what its voters acknowledged, unless that is already lost (section 5.4.1).
CandidateHasWhatVotersHad ==
  \A c, v \in Server, t \in Terms, i \in Indexes :
    role[c] = Candidate /\ voteOf[v][currentTerm[c]] = c /\ t < currentTerm[c] /\ Acknowledged(v, t, i)
      => Has(log[c], t, i) \/ LostBy(t, i, currentTerm[c])

\* So no elector of the first leader that lacks an entry has acknowledged the entry.
LostWasNotAcknowledged ==
  \A t \in Terms, i \in Indexes : lostIn[t][i] # 0 =>
    /\ t < lostIn[t][i] /\ Elected(lostIn[t][i])
    /\ \A v \in electors[lostIn[t][i]] : ~Acknowledged(v, t, i)

-----------------------------------------------------------------------------
(* What a majority acknowledged is never lost *)

\* A leader commits at an entry of its own term, which all counted servers acknowledged.
CommitsWereAcknowledged ==
  \A t \in Terms : commitOf[t] > 0 =>
    /\ Has(termLog[t], t, commitOf[t])
    /\ \A v \in holders[t] : commitOf[t] <= acked[v][t]

\* They are a majority.
HoldersAreMajority == \A t \in Terms : commitOf[t] > 0 => IsTrueMajority(holders[t])

\* A committed entry is in the log of the term that committed it.
CommittedWasCounted ==
  \A i \in 1 .. Len(committed) :
    i <= commitOf[committed[i].term] /\ committed[i].entry = termLog[committed[i].term][i]

CommittedBy(index, t) == index <= Len(committed) /\ \A i \in 1 .. index : committed[i].term <= t

\* A commit index covers only what was committed in the same term or before.
CommitIndexesAreTrue ==
  /\ \A s \in Server : CommittedBy(commitIndex[s], currentTerm[s])
  /\ \A m \in Sent(AppendEntriesRequest) : CommittedBy(m.leaderCommit, m.term)

\* An entry that was committed by counting is never lost: its holders meet all electors.
CommitsAreNotLost == \A t \in Terms : commitOf[t] > 0 => lostIn[t][commitOf[t]] = 0

\* So every later leader has it.
LaterLeadersHaveCommits ==
  \A t, u \in Terms : commitOf[t] > 0 /\ t <= u /\ Elected(u) => Has(termLog[u], t, commitOf[t])

\* Then that leader has all entries before it too.  This gives Leader Completeness.
LaterLeadersHaveCommitted ==
  \A i \in 1 .. Len(committed), u \in Terms :
    committed[i].term <= u /\ Elected(u) => i <= Len(termLog[u]) /\ termLog[u][i] = committed[i].entry

\* The counted servers keep a committed entry for good.
HoldersHoldCommitted ==
  \A i \in 1 .. Len(committed) : \A v \in holders[committed[i].term] : HoldsCommitted(v, i)

\* An entry that a leader could commit now is not lost, even if later terms have leaders.
CountedIsNotLost ==
  \A s \in Server : \A i \in 1 .. Len(log[s]) :
    role[s] = Leader /\ log[s][i].term = currentTerm[s] /\ Suffice(s, HoldersOf(s, i))
      => lostIn[currentTerm[s]][i] = 0

-----------------------------------------------------------------------------
(* The outline, and the proof hints for z3 *)

RaftTypes == <<MessageFields, MessageTypes, ServerTypes, HistoryTypeOK, GhostTypes>>

RaftInvariant ==
  <<VotesAreRecorded, VoteRequestsAreTrue, VotesAreTrue, ElectorsVoted, LeadersAreRecorded,
    LeaderVotedForItself, LeaderHasTermLog, NoEntryIsAhead, RequestsAreSlices, LogsFollowLeaders,
    TermLogsFollowLeaders, AcknowledgementsAreTrue, AcknowledgedIsHeld, LossIsRecorded,
    AcknowledgedIsKept, CandidateHasWhatVotersHad, LostWasNotAcknowledged, CommitsWereAcknowledged,
    CommittedWasCounted, CommitIndexesAreTrue, StateMachineSafety, NoMessageIsAhead>>

MajorityLemmas == <<ElectorsAreMajority, HoldersAreMajority>>

RaftConsequences ==
  <<WinnerIsFirst, CommitsAreNotLost, CountedIsNotLost, LaterLeadersHaveCommits,
    LaterLeadersHaveCommitted, HoldersHoldCommitted, ElectionSafety, LogMatching,
    LeaderCompleteness, AppliedEntriesAgree, CommittedOnMajority, AppliedIsCommitted,
    CommitIndexWithinLog, MatchIndexIsTrue, NextIndexAboveMatchIndex>>

RaftSteps ==
  <<ElectionSafetyStep, LeaderAppendOnlyStep, OneVoteATermStep, TermGrowsStep,
    FollowersIssueNoRequestsStep, OnlyOwnTermIsCountedStep, MatchIndexGrowsStep,
    TermsBeginWithElectionsStep>>

Slices  == <<RequestsAreSlices>>
Leaders == <<WinnerIsFirst, LeadersAreRecorded, LeaderHasTermLog>>
Logs    == <<Leaders, Slices, LogsFollowLeaders, TermLogsFollowLeaders>>
Commits == <<CommitIndexesAreTrue, StateMachineSafety, LaterLeadersHaveCommitted>>

MessageTypesBy == <<NoEntryIsAhead>>
ServerTypesBy == <<Leaders, Slices, Commits>>
GhostTypesBy == <<Leaders, Slices>>
VotesAreRecordedBy == <<VoteRequestsAreTrue>>
VotesAreTrueBy == <<VotesAreRecorded>>
ElectorsVotedBy == <<VotesAreRecorded, VotesAreTrue>>
LeadersAreRecordedBy == <<WinnerIsFirst, ElectorsVoted>>
WinnerIsFirstBy ==
  <<LargeSetsMeet, VotesAreTrue, ElectorsVoted, ElectorsAreMajority, LeadersAreRecorded>>
LeaderHasTermLogBy == <<Leaders>>
NoEntryIsAheadBy == <<Slices>>
RequestsAreSlicesBy == <<Leaders>>
LogsFollowLeadersBy == <<Logs>>
TermLogsFollowLeadersBy == <<Logs>>
AcknowledgementsAreTrueBy == <<Leaders>>
AcknowledgedIsHeldBy == <<Logs, AcknowledgementsAreTrue>>
LossIsRecordedBy == <<Leaders>>
AcknowledgedIsKeptBy == <<Logs, AcknowledgementsAreTrue, LossIsRecorded>>
CandidateHasWhatVotersHadBy ==
  <<Logs, NoEntryIsAhead, VotesAreRecorded, VoteRequestsAreTrue, LossIsRecorded,
    AcknowledgedIsKept>>
LostWasNotAcknowledgedBy == <<Leaders, VotesAreTrue, ElectorsVoted, CandidateHasWhatVotersHad>>
CommitsWereAcknowledgedBy == <<Leaders, AcknowledgementsAreTrue>>
CommittedWasCountedBy ==
  <<Leaders, TermLogsFollowLeaders, LaterLeadersHaveCommitted, CountedIsNotLost, LossIsRecorded>>
StateMachineSafetyBy == <<Logs, Commits, CommittedWasCounted, CountedIsNotLost, LossIsRecorded>>
CommitsAreNotLostBy ==
  <<LargeSetsMeet, MajorityLemmas, LostWasNotAcknowledged, CommitsWereAcknowledged>>
CountedIsNotLostBy ==
  <<LargeSetsMeet, ElectorsAreMajority, LostWasNotAcknowledged, LeaderHasTermLog,
    AcknowledgementsAreTrue>>
LaterLeadersHaveCommitsBy == <<CommitsAreNotLost, LossIsRecorded, CommitsWereAcknowledged>>
LaterLeadersHaveCommittedBy ==
  <<LaterLeadersHaveCommits, CommittedWasCounted, TermLogsFollowLeaders>>
HoldersHoldCommittedBy ==
  <<CommitsAreNotLost, CommitsWereAcknowledged, CommittedWasCounted, AcknowledgedIsKept,
    LogsFollowLeaders>>
ElectionSafetyBy == <<LeadersAreRecorded>>
LogMatchingBy == <<LogsFollowLeaders>>
LeaderCompletenessBy == <<Leaders, LaterLeadersHaveCommitted>>
AppliedEntriesAgreeBy == <<StateMachineSafety>>
CommittedOnMajorityBy ==
  <<LargerSetHasMore, HoldersHoldCommitted, HoldersAreMajority, CommittedWasCounted>>
MatchIndexIsTrueBy == <<LeaderHasTermLog, AcknowledgementsAreTrue, AcknowledgedIsHeld>>
TermsBeginWithElectionsStepBy == <<NoMessageIsAhead>>
ElectionSafetyStepBy == <<Leaders>>
=============================================================================
