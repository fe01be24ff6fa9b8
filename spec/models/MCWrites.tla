------------------------------- MODULE MCWrites -------------------------------
(***************************************************************************)
(* A part of the behaviors of RaftWrites.  Unless a model restricts it,    *)
(* every server may crash between any two writes, any number of times.     *)
(*                                                                         *)
(* The network is written differently, to keep the states few.  Any prefix *)
(* of a leader's log may arrive at any time, also after that leader is     *)
(* gone.  Any other request arrives when it is sent.  A response arrives   *)
(* in the next step, or never.                                             *)
(***************************************************************************)
EXTENDS MCRaft, OtherWriteOrders

CONSTANTS s1, s2, s3, s4, s5

VARIABLE
  \* For each term, the log that its leader had last.
  ledLog

writesVars == <<vars, snapshotIndex, ledLog>>

\* A model may override each of these, to take fewer steps.
MayCampaign(s, term) == TRUE
MayAppend(s)         == LastIndex(s) < MaxLog
MayTakeSnapshot(s)   == FALSE
MayCrash(s)          == TRUE
MayArrive(m)         == TRUE
Stays(m)             == FALSE

\* For MayCampaign.
InTurn(s, term) == s = <<s1, s2, s3, s2>>[term]

\* For MayAppend.
OnceATerm(s) == LastIndex(s) < MaxLog /\ LastTerm(s) # currentTerm[s]
OnceAfterFirstTerm(s) == LastIndex(s) < MaxLog /\ (currentTerm[s] = 1 \/ LastTerm(s) # currentTerm[s])

\* For MayTakeSnapshot and MayCrash.
Leads(s) == role[s] = Leader
IsFirst(s) == s = s1
HasOldEntries(s) == s \in {s1, s4}

\* For MayArrive, with five servers: s1 and s4 get entries that the leader of term 2 lacks.
\* s3 and s5 only vote, and acknowledge its entry.
InFiveServers(m) ==
  CASE m.type = RequestVoteRequest   -> m.to \in <<{s2, s3}, {s3, s5}>>[m.term]
    [] m.type = AppendEntriesRequest -> \/ m.to \in <<{s4}, {s1, s4}>>[m.term]
                                        \/ m.term = 2 /\ m.entries # <<>> /\ m.leaderCommit = 0
    [] m.type = RequestVoteResponse  -> FALSE
    [] OTHER                         -> HasOldEntries(m.to)

\* For MayArrive, with four terms: s1 hears nothing until term 3.
InFourTerms(m) ==
  CASE m.type = RequestVoteRequest   -> m.to = <<s2, s3, s2, s1>>[m.term]
    [] m.type = AppendEntriesRequest -> <<m.term, m.to>> \in {<<2, s3>>, <<3, s1>>}
    [] OTHER                         -> FALSE

\* For Stays: a vote waits for a candidate that has asked before it stored its term.
IsEarlyVote(m) == m.type = RequestVoteResponse /\ m.term > currentTerm[m.to]

\* A CONSTRAINT for models about logs.  A crash can leave the vote of an earlier term beside
\* the new term.  With one candidate a term, that only withholds a vote.
NoOldVote == \A s \in Server : votedFor[s] # Nil => MayCampaign(votedFor[s], Max(1, currentTerm[s]))

\* For CanReceive: the steps below choose among the requests that can be sent.
IsSent(m) == TRUE

\* A message that changes its receiver in another way than by its term.  A request for a vote
\* is kept only if its sender has crashed, and so cannot send it again.
Matters(m) ==
  CASE m.type = RequestVoteRequest    -> role'[m.from] = Follower
    [] m.type = RequestVoteResponse   -> m.voteGranted /\ m.term >= currentTerm[m.to]
    [] m.type = AppendEntriesResponse -> m.success /\ m.matchIndex > matchIndex[m.to][m.from]

\* For Send.
SendBriefly(sent) == messages' = {m \in messages : Stays(m)} \cup {m \in sent : Matters(m)}

VoteRequests(p, s) ==
  IF role[p] # Candidate THEN {}
  ELSE {[type |-> RequestVoteRequest, from |-> p, to |-> s, term |-> currentTerm[p],
         lastLogIndex |-> LastIndex(p), lastLogTerm |-> LastTerm(p)]}

\* As in SendAppendEntries.  A slice that begins later and is accepted stores the same as the
\* one from the beginning.  The request of a leader that is gone has no commit index.
EntriesRequests(p, s) ==
  LET Slices(term) ==
        {[type |-> AppendEntriesRequest, from |-> p, to |-> s, term |-> term,
          prevLogIndex |-> 0, prevLogTerm |-> 0, entries |-> SubSeq(ledLog[term], 1, last),
          leaderCommit |-> IF currentTerm[p] = term THEN commitIndex[p] ELSE 0] :
           last \in 0 .. Len(ledLog[term])}
  IN  UNION {Slices(won.term) : won \in {each \in elections : each.leader = p}}

\* As in SendInstallSnapshot.
SnapshotRequests(p, s) ==
  IF role[p] # Leader \/ snapshotIndex[p] = 0 THEN {}
  ELSE {[type |-> InstallSnapshotRequest, from |-> p, to |-> s, term |-> currentTerm[p],
         lastIncludedIndex |-> snapshotIndex[p],
         lastIncludedTerm |-> TermAt(log[p], snapshotIndex[p]), included |-> EntriesIncluded(p)]}

\* A rejection by p, of which only the term matters.
Rejections(p, s) ==
  IF currentTerm[p] <= currentTerm[s] THEN {}
  ELSE {[type |-> RequestVoteResponse, from |-> p, to |-> s, term |-> currentTerm[p],
         voteGranted |-> FALSE]}

Waiting == {m \in messages : ~Stays(m)}

\* A message that waits must arrive now, or be lost.
Arriving(s) ==
  IF Waiting # {} THEN {m \in Waiting : m.to = s /\ (m.type = RequestVoteRequest => MayArrive(m))}
  ELSE {m \in UNION {VoteRequests(p, s) \cup EntriesRequests(p, s) \cup SnapshotRequests(p, s)
                       \cup Rejections(p, s) : p \in Peers(s)} : ~TermIsStale(s, m) /\ MayArrive(m)}

\* A plan that differs from the atomic step would make each result meaningless.
AsPlanned(s, plan) == Assert(PlanIsComplete(s, plan), "A plan differs from its step.")

MayTimeOut(s) == Waiting = {} /\ currentTerm[s] < MaxTerm /\ MayCampaign(s, currentTerm[s] + 1)

TakeTimeout(s) ==
  /\ MayTimeOut(s) /\ Timeout(s)
  /\ UNCHANGED <<snapshotIndex, ledLog>>
  /\ AsPlanned(s, TimeoutPlan(s))

TakeReceive(s) ==
  \E m \in Arriving(s) :
    /\ (Receive(s, m) /\ UNCHANGED snapshotIndex) \/ HandleInstallSnapshotRequest(s, m)
    /\ UNCHANGED ledLog
    /\ AsPlanned(s, PlanFor(s, m))

TakeLeaderStep(s) ==
  /\ Waiting = {}
  /\ \/ BecomeLeader(s)
     \/ MayAppend(s) /\ \E command \in Command : ClientRequest(s, command)
     \/ \E index \in 1 .. LastIndex(s) : AdvanceCommitIndex(s, index)
  /\ ledLog' = [ledLog EXCEPT ![currentTerm[s]] = log'[s]]
  /\ UNCHANGED snapshotIndex

TakeSnapshot(s) ==
  /\ Waiting = {} /\ MayTakeSnapshot(s)
  /\ \/ Apply(s, commitIndex[s]) /\ UNCHANGED snapshotIndex
     \/ CompactLog(s, lastApplied[s]) /\ AsPlanned(s, CompactionPlan(s, lastApplied[s]))
  /\ UNCHANGED ledLog

TakeRestart(s) ==
  /\ Waiting = {} /\ MayCrash(s)
  /\ role[s] # Follower \/ commitIndex[s] > snapshotIndex[s]
  /\ RestartFromSnapshot(s)
  /\ UNCHANGED ledLog

TakeCrash(s) ==
  /\ MayCrash(s)
  /\ \/ MayTimeOut(s) /\ CrashInTimeout(s)
     \/ \E m \in Arriving(s) : CrashInReceive(s, m)
     \/ Waiting = {} /\ CrashInCompaction(s, lastApplied[s])
  /\ UNCHANGED ledLog

LoseMessages ==
  /\ Waiting # {} /\ Send({})
  /\ UNCHANGED <<persistentVars, volatileVars, historyVars, snapshotIndex, ledLog>>

MCWritesInit == Init /\ SnapshotsInit /\ ledLog = [term \in 1 .. MaxTerm |-> <<>>]

MCWritesNext ==
  \/ \E s \in Server :
       \/ TakeTimeout(s) \/ TakeReceive(s) \/ TakeLeaderStep(s) \/ TakeSnapshot(s)
       \/ TakeRestart(s) \/ TakeCrash(s)
  \/ LoseMessages

MCWritesSpec == MCWritesInit /\ [][MCWritesNext]_writesVars

=============================================================================
