--------------------------- MODULE RaftIsSafeRaft ---------------------------
(***************************************************************************)
(* Raft refines SafeRaft, with snapshots and changes of the members too.   *)
(*                                                                         *)
(* One step of Raft is several steps of SafeRaft, so no mapping of states  *)
(* can show this.  Instead the two run side by side.  After each step of   *)
(* Raft, SafeRaft takes its own steps until it has the same state and has  *)
(* sent the same claims.  Each of them makes the difference smaller, so it *)
(* is enough that one is always possible: SafeRaftCanFollow.               *)
(***************************************************************************)
EXTENDS RaftComplete

VARIABLES
  sMessages, sTerm, sVote, sRole, sLog, sPromised, sAgreed, sCommit, sApplied, sVotes, sMatch,
  sCampaigned, sShown, sLastLed, sElections, sCommitted, sExits,  \* the variables of SafeRaft
  unsent  \* messages of Raft whose claims SafeRaft has yet to make

safeVars == <<sMessages, sTerm, sVote, sRole, sLog, sPromised, sAgreed, sCommit, sApplied, sVotes,
              sMatch, sCampaigned, sShown, sLastLed, sElections, sCommitted, sExits>>

Majorities == [voters |-> InitialVoters, witnesses |-> {}, goesByApplied |-> \E s \in Server : GoesByApplied(s),
               electionQuorum |-> 0, commitQuorum |-> 0]

Nothing == [currentTerm |-> [s \in Server |-> 0], votedFor |-> [s \in Server |-> Nil],
            log |-> [s \in Server |-> <<>>], commitIndex |-> [s \in Server |-> 0],
            committed |-> <<>>, firstTerm |-> 1, leader |-> Nil]

Safe == INSTANCE SafeRaft WITH
  Command <- Command \cup {NoOp}, Dialect <- Majorities, Start <- Nothing,
  messages <- sMessages, currentTerm <- sTerm, votedFor <- sVote, role <- sRole, log <- sLog,
  campaigned <- sCampaigned, promised <- sPromised, agreed <- sAgreed, commitIndex <- sCommit, lastApplied <- sApplied,
  votesGranted <- sVotes, matchIndex <- sMatch, elections <- sElections, committed <- sCommitted,
  shown <- sShown, lastLed <- sLastLed, exits <- sExits

Plain(entry) == [term |-> entry.term, command |-> entry.command]
PlainLog(entries) == [i \in 1 .. Len(entries) |-> Plain(entries[i])]
Inbox(s) == {m \in sMessages : m.to = s}

\* SafeRaft holds the most that a server may know, so some of its values may be larger.
IsBehind(s) ==
  \/ <<sTerm[s], sVote[s], sRole[s], sApplied[s]>> # <<currentTerm[s], votedFor[s], role[s], lastApplied[s]>>
  \/ PlainLog(sLog[s]) # log[s]
  \/ sCommit[s] < commitIndex[s]
  \/ ~(votesGranted[s] \subseteq sVotes[s])
  \/ \E p \in Server : sMatch[s][p] < matchIndex[s][p]

FollowProposal(s, command) ==
  IF /\ IsConfiguration(command)
     /\ <<command.voters, command.newVoters>> # <<Safe!Latest(s).voters, Safe!Latest(s).newVoters>>
  THEN Safe!ChangeVoterSets(s, command, command.voters, command.newVoters, {})
  ELSE Safe!Propose(s, command)

FollowLog(s) ==
  LET same == Cardinality({i \in 1 .. Min(Len(sLog[s]), LastIndex(s)) : Plain(sLog[s][i]) = log[s][i]})
  IN  IF same < snapshotIndex[s] THEN \E m \in Inbox(s) : Safe!InstallSnapshot(s, m) /\ m.commit = snapshotIndex[s]
      ELSE IF same < sPromised[s] THEN \E m \in Inbox(s) : Safe!Release(s, m, same + 1)
      ELSE IF same < Len(sLog[s]) THEN Safe!Drop(s, same)
      ELSE /\ IF role[s] = Leader THEN FollowProposal(s, log[s][same + 1].command)
                                  ELSE \E m \in Inbox(s) : Safe!Take(s, m)
           /\ Plain(sLog'[s][same + 1]) = log[s][same + 1]

AgreeUpTo(s, i) == sAgreed[s] < i /\ \E m \in Inbox(s), k \in i .. LastIndex(s) : Safe!Agree(s, m, k)
CountUpTo(s, p, i) == \E m \in Inbox(s) : m.from = p /\ Safe!CountAck(s, m) /\ m.matchIndex = i

FollowCommit(s, i) ==
  IF role[s] # Leader
  THEN AgreeUpTo(s, i) \/ \E m \in Inbox(s) : Safe!LearnCommit(s, m, i) \/ (Safe!MatchCommit(s, m) /\ m.commit = i)
  ELSE IF sPromised[s] < i THEN Safe!Acknowledge(s, s, i)
  ELSE IF sMatch[s][s] < i THEN CountUpTo(s, s, i)
  ELSE Safe!Commit(s, i)

FollowState(s) ==
  IF sTerm[s] # currentTerm[s] THEN Safe!RaiseTerm(s, currentTerm[s])
  ELSE IF sVote[s] # votedFor[s] THEN Safe!RecordVote(s, votedFor[s])
  ELSE IF sRole[s] # role[s] THEN (Safe!Campaign(s) \/ Safe!Lead(s) \/ Safe!StepDown(s)) /\ sRole'[s] = role[s]
  ELSE IF PlainLog(sLog[s]) # log[s] THEN FollowLog(s)
  ELSE IF sCommit[s] < commitIndex[s] THEN FollowCommit(s, commitIndex[s])
  ELSE IF sApplied[s] # lastApplied[s] THEN Safe!Apply(s, lastApplied[s])
  ELSE \/ \E m \in Inbox(s) : m.from \in votesGranted[s] \ sVotes[s] /\ Safe!CountVote(s, m)
       \/ \E p \in Server : sMatch[s][p] < matchIndex[s][p] /\ CountUpTo(s, p, matchIndex[s][p])

\* Rejections, and the messages of reads and transfers, claim nothing.
IsClaim(m) ==
  \/ m.type \in {RequestVoteRequest, AppendEntriesRequest, InstallSnapshotRequest}
  \/ m.type = RequestVoteResponse /\ m.voteGranted
  \/ m.type = AppendEntriesResponse /\ m.success

MakeClaim(s, m) ==
  CASE m.type = RequestVoteRequest ->
         m.lastLogIndex = LastIndex(s) /\ m.lastLogTerm = LastTerm(s) /\ Safe!AskForVote(s, m.to)
    [] m.type = RequestVoteResponse -> \E ask \in Inbox(s) : ask.from = m.to /\ Safe!GrantVote(s, ask)
    [] m.type = AppendEntriesRequest ->
         /\ m.prevLogTerm = TermAt(log[s], m.prevLogIndex)
         /\ m.entries = SubSeq(log[s], m.prevLogIndex + 1, LastIndexOf(m))
         /\ Safe!SendEntries(s, m.to, m.prevLogIndex, LastIndexOf(m), m.leaderCommit)
    [] m.type = AppendEntriesResponse -> Safe!Acknowledge(s, m.to, m.matchIndex)
    [] m.type = InstallSnapshotRequest ->
         /\ m.lastIncludedTerm = TermAt(log[s], m.lastIncludedIndex)
         /\ Safe!SendSnapshot(s, m.to, m.lastIncludedIndex, TRUE)

FollowMessage(m) ==
  IF m.type = AppendEntriesResponse /\ ~Safe!AcknowledgedIndex(m.from, m.matchIndex)
  THEN AgreeUpTo(m.from, m.matchIndex) /\ UNCHANGED unsent
  ELSE m.term = sTerm[m.from] /\ MakeClaim(m.from, m) /\ unsent' = unsent \ {m}

InStep == unsent = {} /\ \A s \in Server : ~IsBehind(s)

\* A step of SafeRaft, while Raft waits.
Follow ==
  /\ UNCHANGED completeVars
  /\ IF \E s \in Server : IsBehind(s) THEN \E s \in Server : IsBehind(s) /\ FollowState(s) /\ UNCHANGED unsent
                                      ELSE \E m \in unsent : FollowMessage(m)

\* What goes with the initial state of Raft, and with each step that it takes from InStep.
SafeInit  == Safe!Init /\ unsent = {}
SafeWaits == unsent' = {m \in messages' \ messages : IsClaim(m)} /\ UNCHANGED safeVars

SafeRaftCanFollow == InStep \/ ENABLED Follow

HistoriesAgree ==
  InStep => /\ sElections = elections
            /\ committed = [i \in 1 .. Len(sCommitted) |-> [sCommitted[i] EXCEPT !.entry = Plain(@)]]
=============================================================================
