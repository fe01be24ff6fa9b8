---------------------------- MODULE TraceActions ---------------------------
(***************************************************************************)
(* Written by `lockstep compile`: change the modules below, not this.      *)
(*                                                                         *)
(* The actions by the names that events have, with the parameters that     *)
(* events tell, and the variables that they log.                           *)
(***************************************************************************)
EXTENDS TraceOperators

\* For RequestTypes.
AllRequestTypes ==
  {RequestVoteRequest,
   AppendEntriesRequest,
   InstallSnapshotRequest,
   ConfirmLeadershipRequest}

AnyMessageTypeOK(m) ==
  IF m.type = InstallSnapshotRequest
  THEN SnapshotMessageTypeOK(m) ELSE
  IF \/ m.type = ConfirmLeadershipRequest
     \/ m.type = ConfirmLeadershipResponse
  THEN ReadMessageTypeOK(m) ELSE
  IF m.type = TimeoutNow
  THEN LeadershipMessageTypeOK(m) ELSE
  MessageTypeOK(m)

\* The first state of what no trace begins with.
OthersInit == ReadsInit /\ HistoryInit

\* The step of s that the event e names.
Take(e, s) ==
  CASE e.action = "Timeout" ->
         /\ DoTimeout(s)
         /\ UNCHANGED configurations
    [] e.action = "HandleRequestVoteRequest" ->
         /\ DoHandleRequestVoteRequest(s, e.received[1])
         /\ UNCHANGED configurations
    [] e.action = "HandleRequestVoteResponse" ->
         /\ DoHandleRequestVoteResponse(s, e.received[1])
         /\ UNCHANGED configurations
    [] e.action = "BecomeLeader" ->
         /\ DoBecomeLeader(s)
         /\ UNCHANGED configurations
    [] e.action = "ClientRequest" ->
         /\ DoClientRequest(s, e.command)
         /\ UNCHANGED configurations
    [] e.action = "AppendNoOp" ->
         /\ DoAppendNoOp(s)
         /\ UNCHANGED configurations
    [] e.action = "SendAppendEntries" ->
         /\ DoSendAppendEntries(s, e.to, e.prevLogIndex, e.count)
         /\ UNCHANGED configurations
    [] e.action = "HandleAppendEntriesRequest" ->
         /\ DoHandleAppendEntriesRequest(s, e.received[1])
         /\ UNCHANGED configurations
    [] e.action = "HandleAppendEntriesResponse" ->
         /\ DoHandleAppendEntriesResponse(s, e.received[1])
         /\ UNCHANGED configurations
    [] e.action = "AdvanceCommitIndex" ->
         /\ DoAdvanceCommitIndex(s, e.index)
         /\ UNCHANGED configurations
    [] e.action = "Apply" ->
         /\ DoApply(s, e.index)
         /\ UNCHANGED configurations
    [] e.action = "Restart" ->
         /\ DoRestart(s)
         /\ UNCHANGED configurations
    [] e.action = "CompactLog" ->
         /\ DoCompactLog(s, e.index)
         /\ UNCHANGED configurations
    [] e.action = "SendInstallSnapshot" ->
         /\ DoSendInstallSnapshot(s, e.to)
         /\ UNCHANGED configurations
    [] e.action = "HandleInstallSnapshotRequest" ->
         /\ DoHandleInstallSnapshotRequest(s, e.received[1])
         /\ UNCHANGED configurations
    [] e.action = "ReadRequest" ->
         /\ DoReadRequest(s)
         /\ UNCHANGED configurations
    [] e.action = "ConfirmLeadership" ->
         /\ DoConfirmLeadership(s)
         /\ UNCHANGED configurations
    [] e.action = "HandleConfirmLeadershipRequest" ->
         /\ DoHandleConfirmLeadershipRequest(s, e.received[1])
         /\ UNCHANGED configurations
    [] e.action = "HandleConfirmLeadershipResponse" ->
         /\ DoHandleConfirmLeadershipResponse(s, e.received[1])
         /\ UNCHANGED configurations
    [] e.action = "AnswerRead" ->
         /\ \E read \in MostDemanding(ReadsNamed(e, s)) : DoAnswerRead(s, read)
         /\ UNCHANGED configurations
    [] e.action = "SendTimeoutNow" ->
         /\ DoSendTimeoutNow(s, e.to)
         /\ UNCHANGED configurations
    [] e.action = "HandleTimeoutNow" ->
         /\ DoHandleTimeoutNow(s, e.received[1])
         /\ UNCHANGED configurations
    [] e.action = "StepDown" ->
         /\ DoStepDown(s)
         /\ UNCHANGED configurations
    [] e.action = "ChangeConfiguration" ->
         /\ DoChangeConfiguration(s, e.configuration[1])
         /\ configurations' = ConfigurationsAfter(s, e.command, e.configuration[1])

\* <<name, expected by the spec, logged>> of all that the event can tell.
Comparisons(e, s) ==
  LET logged == LoggedVariables(trace, s)
  IN  << <<"sent", SentToKnown(e, s), e.sent>> >>
      \o CompareChange(logged, "currentTerm", e.currentTerm, currentTerm[s], currentTerm'[s])
      \o CompareChange(logged, "votedFor", e.votedFor, votedFor[s], votedFor'[s])
      \o CompareLog(e, s, logged)
      \o CompareChange(logged, "role", e.role, role[s], role'[s])
      \o CompareChange(logged, "commitIndex", e.commitIndex, commitIndex[s], commitIndex'[s])
      \o CompareChange(logged, "lastApplied", e.lastApplied, lastApplied[s], lastApplied'[s])
      \o CompareChange(logged, "snapshotIndex", e.snapshotIndex, snapshotIndex[s], snapshotIndex'[s])
      \o CompareRead(e, s)
      \o CompareApplied(e, s)
      \o IF role'[s] = Candidate
         THEN CompareChange(logged, "votesGranted", e.votesGranted, votesGranted[s], votesGranted'[s])
         ELSE IF role'[s] = Leader
         THEN CompareForPeers(logged, "nextIndex", e.nextIndex, nextIndex[s], nextIndex'[s], KnownPeers(s)')
              \o CompareForPeers(logged, "matchIndex", e.matchIndex, matchIndex[s], matchIndex'[s], KnownPeers(s)')
              \o CompareChange(logged, "round", e.round, round[s], round'[s])
              \o CompareForPeers(logged, "confirmedRound", e.confirmedRound, confirmedRound[s], confirmedRound'[s], KnownPeers(s)')
         ELSE <<>>

=============================================================================
