/**
 * Your Raft. node.ts has its state and helpers. The sections are those of "In Search of an
 * Understandable Consensus Algorithm (Extended Version)". Figure 2, "All Servers", applies to
 * every message. What you print appears beside the moves of a failure.
 */
// biome-ignore-all lint/correctness/noUnusedFunctionParameters: the handlers are still empty
import {
  type AppendEntriesRequest,
  type AppendEntriesResponse,
  type ConfirmLeadershipRequest,
  type ConfirmLeadershipResponse,
  type InstallSnapshotRequest,
  Node,
  type RequestVoteRequest,
  type RequestVoteResponse,
} from "./node.js";

/** What survives a restart. Add what else must. */
interface Disk {
  currentTerm: number;
}

export class Raft extends Node<Disk> {
  /** §5.2; Figure 2, "Candidates". The election timer has elapsed. A leader never gets this call. */
  onElectionTimeout(): void {}

  /** §5.2 and §5.4.1; Figure 2, "RequestVote RPC". */
  onRequestVote(sender: string, request: RequestVoteRequest): void {}

  /** §5.2; Figure 2, "Candidates". The response may be from an earlier election. */
  onRequestVoteResponse(sender: string, response: RequestVoteResponse): void {}

  /**
   * §5.2 and §5.3; Figure 2, "Leaders". Only a leader gets this call. Send each peer what it
   * lacks, because earlier messages may be lost.
   */
  onHeartbeatTimeout(): void {}

  /** §5.2 and §5.3; Figure 2, "AppendEntries RPC". */
  onAppendEntries(sender: string, request: AppendEntriesRequest): void {}

  /** §5.3 and §5.4.2; Figure 2, "Leaders". */
  onAppendEntriesResponse(sender: string, response: AppendEntriesResponse): void {}

  /** §5.3. Any server may get this call. Only a leader accepts the command. */
  onClientCommand(command: string): void {}

  /** Figure 2, "Persistent state". This server is new, and gets what it last gave to save. */
  onRestart(disk: Disk): void {}

  /** §7. Keep machine as snapshotData, and drop the entries up to lastApplied. */
  onSnapshotDue(): void {}

  /** §7; Figure 13. The snapshot comes in one piece. Answer with an AppendEntriesResponse. */
  onInstallSnapshot(sender: string, request: InstallSnapshotRequest): void {}

  /**
   * §8. Any server may get this call, also twice with one id. Call serveRead or refuseRead, now or
   * in a later handler.
   */
  onClientRead(id: string): void {}

  /** §8. The paper confirms a leader with heartbeats. Here that has messages of its own. */
  onConfirmLeadership(sender: string, request: ConfirmLeadershipRequest): void {}

  /** §8. The response may be older than the reads that wait. */
  onConfirmLeadershipResponse(sender: string, response: ConfirmLeadershipResponse): void {}
}
