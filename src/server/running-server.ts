import type { Command, Index, Role, ServerId, Term } from "../core/index.ts";
import type { Abort } from "./client/abort.ts";
import type { Backup } from "./host/backup.ts";
import type { ClusterMembers, MembersStep, MembersStepAnswer } from "./members/types.ts";

/** The outcome of a command or a read. */
export type Outcome<Answer = string> =
  /** It was executed, once, and this is the state machine's answer. */
  | { readonly status: "executed"; readonly index: Index; readonly answer: Answer }
  /** This server is not the leader, and did not accept it. `leader` is null if it knows none. */
  | { readonly status: "notLeader"; readonly leader: ServerId | null }
  /**
   * It was not accepted and will not be executed. The server is stopping or overloaded, the request
   * is too large, or the state machine failed at a query.
   */
  | {
      readonly status: "refused";
      readonly reason: string;
      /** Present if a stop has begun, or if the key-value store has no room for the write. */
      readonly code?: "stopping" | "storeIsFull";
    }
  /** It was accepted, but leadership was lost or the wait was aborted. It may or may not be executed. */
  | { readonly status: "unknown"; readonly reason: string };

/** The status of a server. One that has stopped or failed is a follower that knows no leader. */
export interface ServerStatus {
  readonly id: ServerId;
  readonly clusterId: string;
  readonly role: Role;
  readonly currentTerm: Term;
  readonly knownLeader: ServerId | null;
  /** Since when this server has known that leader, or none; as `2026-01-31T12:00:00.000Z`. */
  readonly leaderSince?: string;
  readonly lastIndex: Index;
  readonly commitIndex: Index;
  readonly lastApplied: Index;
  readonly snapshotIndex: Index;
  /**
   * Whether a leader recently heard more than half of the servers, itself included. It stays false
   * after the leader stepped down for that, until a leader is known.
   */
  readonly hearsMajority?: boolean;
  /**
   * Servers that do not trace, as far as a tracing server has heard them. Its trace cannot be
   * checked without theirs.
   */
  readonly untracedPeers?: readonly ServerId[];
  /** Its membership status; absent for a voter. */
  readonly standing?: "learner" | "joining" | "removed";
  /**
   * Members that lack entries which they had acknowledged, as the leader knows them. They have no
   * vote and must be replaced.
   */
  readonly lostData?: readonly ServerId[];
  /** The cluster identity of its data; absent until the cluster has agreed on one. */
  readonly history?: string;
  /** Running servers that it rejects, because they have another cluster identity. */
  readonly otherHistory?: readonly ServerId[];
  /** Why it cannot serve, even with a leader; absent if it can. */
  readonly notReady?: string;
}

/** What happens to a server, for the program that embeds it. */
export type ServerEvent =
  /** The known leader has changed. It may be this server; null means that none is known. */
  | { readonly type: "leader"; readonly leader: ServerId | null; readonly term: Term }
  /** This leader lost its majority and stepped down; or, later, a leader is known again. */
  | { readonly type: "majority"; readonly isHeard: boolean }
  /** A snapshot replaced the log up to `index`: its own, or one that the leader sent. */
  | { readonly type: "snapshot"; readonly index: Index; readonly isInstalled: boolean }
  /** The last event: the server has stopped. `error` is that of `stopped`, and null after `stop()`. */
  | { readonly type: "stopped"; readonly error: Error | null };

/** The result of a transfer of leadership: the new leader, or why the transfer failed. */
export type HandoverAnswer =
  { readonly refusal: null; readonly leader: ServerId } | { readonly refusal: string };

/**
 * A running server, as the endpoints for clients and the embedding program use it. No method throws
 * because of a client's input.
 */
export interface RunningServer {
  /** Adds a command to the log. `done` is called once, with the outcome. */
  propose(command: Command, done: (outcome: Outcome) => void): void;
  /** A linearizable read without a log entry (§8): the query goes to the state machine. */
  read(query: string, done: (outcome: Outcome) => void): void;
  status(): ServerStatus;
  /** The state of its state machine at some moment after the call, for a backup. */
  backup?(options?: { readonly signal?: Abort }): Promise<Backup>;
  /** A count that grows while a cursor of its state machine is read. */
  readonly cursorPieces?: number;
  /** A read without a query: once it is executed, this server has applied every acknowledged write. */
  confirmLatest?(): Promise<Outcome>;
  /** The members, as this server knows them. */
  members?(): ClusterMembers;
  /** Makes the leader append one step of a change of the members. */
  stepMembers?(step: MembersStep): MembersStepAnswer | Promise<MembersStepAnswer>;
  /** Transfers leadership to another voter; null for any. */
  handOver?(to: ServerId | null): Promise<HandoverAnswer>;
}
