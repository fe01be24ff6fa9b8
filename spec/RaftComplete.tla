---------------------------- MODULE RaftComplete ----------------------------
(***************************************************************************)
(* Everything that a server does: elections, replication, restarts,        *)
(* snapshots, reads, transfer of leadership and changes of the members.    *)
(*                                                                         *)
(* Each other module adds one thing to Raft. Here DoXxx is the action Xxx  *)
(* with what it does to the variables of the other modules. A trace of     *)
(* steps is checked against these actions: an event Xxx must be a step     *)
(* DoXxx.                                                                  *)
(***************************************************************************)
EXTENDS RaftSnapshots, RaftReads, RaftMembership

CONSTANT
  MembersChange  \* whether the members may change; if not, all servers vote

ASSUME MembersChangeOrNot == MembersChange \in BOOLEAN
ASSUME FixedMembersAllVote == MembersChange \/ InitialVoters = Server

completeVars == <<vars, snapshotIndex, readVars>>

\* The two ends of an action that knows neither snapshots nor reads.
KeepsRole      == UNCHANGED <<snapshotIndex, readVars>>
MayEndRole(s)  == ReadsEndWithRole(s) /\ UNCHANGED snapshotIndex

-----------------------------------------------------------------------------
(***************************************************************************)
(* Elections                                                               *)
(***************************************************************************)

DoTimeout(s)                      == Timeout(s) /\ MayEndRole(s)
DoHandleRequestVoteRequest(s, m)  == HandleRequestVoteRequest(s, m) /\ MayEndRole(s)
DoHandleRequestVoteResponse(s, m) == HandleRequestVoteResponse(s, m) /\ MayEndRole(s)

DoBecomeLeader(s) ==
  /\ IF MembersChange THEN BecomeLeaderByVoters(s) ELSE BecomeLeader(s)
  /\ MayEndRole(s)

-----------------------------------------------------------------------------
(***************************************************************************)
(* Replication and commitment                                              *)
(***************************************************************************)

DoClientRequest(s, command) == ClientRequest(s, command) /\ KeepsRole
DoAppendNoOp(s)             == AppendNoOp(s) /\ KeepsRole

DoSendAppendEntries(s, p, prevLogIndex, count) ==
  SendEntriesAfterSnapshot(s, p, prevLogIndex, count) /\ UNCHANGED readVars

DoHandleAppendEntriesRequest(s, m)  == HandleAppendEntriesRequest(s, m) /\ MayEndRole(s)
DoHandleAppendEntriesResponse(s, m) == HandleAppendEntriesResponse(s, m) /\ MayEndRole(s)

DoAdvanceCommitIndex(s, index) ==
  /\ IF MembersChange THEN AdvanceCommitIndexByVoters(s, index) ELSE AdvanceCommitIndex(s, index)
  /\ KeepsRole

DoApply(s, index) == Apply(s, index) /\ KeepsRole

-----------------------------------------------------------------------------
(***************************************************************************)
(* Restarts and snapshots                                                  *)
(***************************************************************************)

DoRestart(s)                == RestartFromSnapshot(s) /\ ReadsEndWithRole(s)
DoCompactLog(s, index)      == CompactLog(s, index) /\ UNCHANGED readVars
DoSendInstallSnapshot(s, p) == SendInstallSnapshot(s, p) /\ UNCHANGED readVars

DoHandleInstallSnapshotRequest(s, m) == HandleInstallSnapshotRequest(s, m) /\ ReadsEndWithRole(s)

-----------------------------------------------------------------------------
(***************************************************************************)
(* Reads                                                                   *)
(***************************************************************************)

DoReadRequest(s)       == ReadRequest(s) /\ UNCHANGED snapshotIndex
DoConfirmLeadership(s) == ConfirmLeadership(s) /\ UNCHANGED snapshotIndex

DoHandleConfirmLeadershipRequest(s, m) ==
  HandleConfirmLeadershipRequest(s, m) /\ UNCHANGED snapshotIndex

DoHandleConfirmLeadershipResponse(s, m) ==
  HandleConfirmLeadershipResponse(s, m) /\ UNCHANGED snapshotIndex

\* The leader s answers a read, confirmed by majorities of its configuration.
AnswerReadByVoters(s, read) ==
  /\ role[s] = Leader
  /\ read \in reads[s]
  /\ AreEnoughFor(s, ConfirmersOf(s, read))
  /\ MayAnswer(s, read)
  /\ Answer(s, read)

DoAnswerRead(s, read) ==
  /\ IF MembersChange THEN AnswerReadByVoters(s, read) ELSE AnswerRead(s, read)
  /\ UNCHANGED snapshotIndex

-----------------------------------------------------------------------------
(***************************************************************************)
(* Leadership and members                                                  *)
(***************************************************************************)

DoSendTimeoutNow(s, p)   == SendTimeoutNow(s, p) /\ KeepsRole
DoHandleTimeoutNow(s, m) == HandleTimeoutNow(s, m) /\ MayEndRole(s)
DoStepDown(s)            == StepDown(s) /\ MayEndRole(s)

DoChangeConfiguration(s, next) == MembersChange /\ ChangeConfiguration(s, next) /\ KeepsRole

-----------------------------------------------------------------------------
(***************************************************************************)
(* The protocol                                                            *)
(***************************************************************************)

\* s receives a message, of whatever type.
ReceiveAny(s, m) ==
  \/ DoHandleRequestVoteRequest(s, m)
  \/ DoHandleRequestVoteResponse(s, m)
  \/ DoHandleAppendEntriesRequest(s, m)
  \/ DoHandleAppendEntriesResponse(s, m)
  \/ DoHandleInstallSnapshotRequest(s, m)
  \/ DoHandleConfirmLeadershipRequest(s, m)
  \/ DoHandleConfirmLeadershipResponse(s, m)
  \/ DoHandleTimeoutNow(s, m)

CompleteInit == Init /\ SnapshotsInit /\ ReadsInit

CompleteNext ==
  \E s \in Server :
    \/ DoTimeout(s)
    \/ \E m \in messages : ReceiveAny(s, m)
    \/ DoBecomeLeader(s)
    \/ \E command \in ClientCommands : DoClientRequest(s, command)
    \/ DoAppendNoOp(s)
    \/ \E p \in Peers(s), prevLogIndex \in 0 .. LastIndex(s) :
         \E count \in 0 .. (LastIndex(s) - prevLogIndex) :
           DoSendAppendEntries(s, p, prevLogIndex, count)
    \/ \E index \in 1 .. LastIndex(s) : DoAdvanceCommitIndex(s, index)
    \/ \E index \in 1 .. LastIndex(s) : DoApply(s, index)
    \/ DoRestart(s)
    \/ \E index \in 1 .. LastIndex(s) : DoCompactLog(s, index)
    \/ \E p \in Peers(s) : DoSendInstallSnapshot(s, p)
    \/ DoReadRequest(s)
    \/ DoConfirmLeadership(s)
    \/ \E read \in reads[s] : DoAnswerRead(s, read)
    \/ \E p \in Peers(s) : DoSendTimeoutNow(s, p)
    \/ DoStepDown(s)
    \/ \E next \in Configurations : DoChangeConfiguration(s, next)

CompleteSpec == CompleteInit /\ [][CompleteNext]_completeVars

=============================================================================
