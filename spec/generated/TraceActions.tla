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
         Timeout(s)
           /\ ReadsEndWithRole(s)
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "HandleRequestVoteRequest" ->
         HandleRequestVoteRequest(s, e.received[1])
           /\ ReadsEndWithRole(s)
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "HandleRequestVoteResponse" ->
         HandleRequestVoteResponse(s, e.received[1])
           /\ ReadsEndWithRole(s)
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "BecomeLeader" ->
         BecomeLeaderInTrace(e, s)
           /\ ReadsEndWithRole(s)
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "ClientRequest" ->
         ClientRequest(s, e.command)
           /\ UNCHANGED <<snapshotIndex, round, confirmedRound, reads, answered, configurations>>
    [] e.action = "AppendNoOp" ->
         AppendNoOp(s)
           /\ UNCHANGED <<snapshotIndex, round, confirmedRound, reads, answered, configurations>>
    [] e.action = "SendAppendEntries" ->
         SendAppendEntriesInTrace(e, s)
           /\ UNCHANGED <<round, confirmedRound, reads, answered, configurations>>
    [] e.action = "HandleAppendEntriesRequest" ->
         HandleAppendEntriesRequest(s, e.received[1])
           /\ ReadsEndWithRole(s)
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "HandleAppendEntriesResponse" ->
         HandleAppendEntriesResponse(s, e.received[1])
           /\ ReadsEndWithRole(s)
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "AdvanceCommitIndex" ->
         AdvanceCommitIndexInTrace(e, s)
           /\ UNCHANGED <<snapshotIndex, round, confirmedRound, reads, answered, configurations>>
    [] e.action = "Apply" ->
         Apply(s, e.index)
           /\ UNCHANGED <<snapshotIndex, round, confirmedRound, reads, answered, configurations>>
    [] e.action = "Restart" ->
         RestartInTrace(e, s)
           /\ ReadsEndWithRole(s)
           /\ UNCHANGED configurations
    [] e.action = "CompactLog" ->
         CompactLog(s, e.index)
           /\ UNCHANGED <<round, confirmedRound, reads, answered, configurations>>
    [] e.action = "SendInstallSnapshot" ->
         SendInstallSnapshot(s, e.to)
           /\ UNCHANGED <<round, confirmedRound, reads, answered, configurations>>
    [] e.action = "HandleInstallSnapshotRequest" ->
         HandleInstallSnapshotRequest(s, e.received[1])
           /\ ReadsEndWithRole(s)
           /\ UNCHANGED configurations
    [] e.action = "ReadRequest" ->
         ReadRequest(s)
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "ConfirmLeadership" ->
         ConfirmLeadership(s)
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "HandleConfirmLeadershipRequest" ->
         HandleConfirmLeadershipRequest(s, e.received[1])
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "HandleConfirmLeadershipResponse" ->
         HandleConfirmLeadershipResponse(s, e.received[1])
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "AnswerRead" ->
         AnswerReadInTrace(e, s)
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "SendTimeoutNow" ->
         SendTimeoutNow(s, e.to)
           /\ UNCHANGED <<snapshotIndex, round, confirmedRound, reads, answered, configurations>>
    [] e.action = "HandleTimeoutNow" ->
         HandleTimeoutNow(s, e.received[1])
           /\ ReadsEndWithRole(s)
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "StepDown" ->
         StepDown(s)
           /\ ReadsEndWithRole(s)
           /\ UNCHANGED <<snapshotIndex, configurations>>
    [] e.action = "ChangeConfiguration" ->
         ChangeConfigurationInTrace(e, s)
           /\ UNCHANGED <<snapshotIndex, round, confirmedRound, reads, answered>>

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
