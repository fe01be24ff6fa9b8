/**
 * Your Raft. node.ts has its state and helpers. Each handler names a chapter of the book, which
 * `lockstep explore` opens, and a section (§) of the extended Raft paper. The book's page "Raft on
 * one page" has the rules. A message with a later term always makes you a follower of that term.
 * What you print appears beside the moves of a failure.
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
  /** Chapter 3; §5.2. The election timer has elapsed. A leader never gets this call. */
  onElectionTimeout(): void {}

  /** Chapters 3 and 5; §5.2, §5.4.1. Send a response also if you reject the request. */
  onRequestVote(sender: string, request: RequestVoteRequest): void {}

  /** Chapter 3; §5.2. The response may be from an earlier election. */
  onRequestVoteResponse(sender: string, response: RequestVoteResponse): void {}

  /**
   * Chapter 6b; §5.2, §5.3. Only a leader gets this call. Send each peer what it
   * lacks, because earlier messages may be lost.
   */
  onHeartbeatTimeout(): void {}

  /** Chapter 6b; §5.2, §5.3. */
  onAppendEntries(sender: string, request: AppendEntriesRequest): void {}

  /** Chapters 6 and 6b; §5.3, §5.4.2. */
  onAppendEntriesResponse(sender: string, response: AppendEntriesResponse): void {}

  /** Chapter 4; §5.3. Any server may get this call. Only a leader accepts the command. */
  onClientCommand(command: string): void {}

  /** Chapter 7; Figure 2. This server is new, and gets what it last gave to save. */
  onRestart(disk: Disk): void {}

  /** Chapter 7b; §7. Keep machine as snapshotData, and drop the entries up to lastApplied. */
  onSnapshotDue(): void {}

  /** Chapter 7b; §7. The snapshot comes in one piece. Answer with an AppendEntriesResponse. */
  onInstallSnapshot(sender: string, request: InstallSnapshotRequest): void {}

  /**
   * Chapter 9; §8. Any server may get this call, also twice with one id. Call serveRead or
   * refuseRead, now or in a later handler.
   */
  onClientRead(id: string): void {}

  /** Chapter 9; §8. The paper confirms a leader with heartbeats, and the lab with this request. */
  onConfirmLeadership(sender: string, request: ConfirmLeadershipRequest): void {}

  /** Chapter 9; §8. The response may be older than the reads that wait. */
  onConfirmLeadershipResponse(sender: string, response: ConfirmLeadershipResponse): void {}
}
