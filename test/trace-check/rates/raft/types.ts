/** The data of a small Raft that shares no code with the checker or with our core. */
import type { Random } from "../../../../src/support/random.ts";
import type { Bug, Switches } from "../switches.ts";

export interface Command {
  readonly op: "add";
  readonly value: number;
  readonly client?: number;
  readonly seq?: number;
}

/** What a client wants. A read has no command. */
export interface Job {
  readonly id: string;
  readonly command: Command | undefined;
  retryAt: number;
  isDone: boolean;
}

/** One attempt at a job. */
export interface Request {
  readonly id: string;
  readonly job: Job;
}

export interface Entry {
  readonly term: number;
  readonly time: number;
  readonly requests: readonly Request[];
  readonly voters?: readonly string[] | undefined;
}

/** A hash of the commands so far, the last value, and the last serial number of each client. */
export interface Machine {
  readonly hash: number;
  readonly last?: number;
  readonly serials: Readonly<Record<number, number>>;
}

export interface Snapshot {
  readonly index: number;
  readonly machine: Machine;
}

export interface Ask {
  readonly type: "PreVote" | "RequestVote";
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}
export interface Vote {
  readonly type: "PreVoteReply" | "RequestVoteReply";
  readonly voteGranted: boolean;
}
export interface Append {
  readonly type: "AppendEntries";
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly Entry[];
  readonly leaderCommit: number;
}
export interface Install {
  readonly type: "InstallSnapshot";
  readonly snapshot: Snapshot;
  readonly log: readonly Entry[];
  readonly voters: readonly string[];
}
export interface Ack {
  readonly type: "AppendEntriesReply" | "InstallSnapshotReply";
  readonly success: boolean;
  readonly matchIndex: number | undefined;
  readonly end: number;
}

export type Body =
  | Ask
  | Vote
  | Append
  | Install
  | Ack
  | { readonly type: "Forward"; readonly request: Request }
  | { readonly type: "Delegate"; readonly peer: string };

export type Message<Own = Body> = Own & {
  readonly from: string;
  readonly to: string;
  readonly term: number;
  readonly id: number;
  /** In a reply: its request. */
  readonly answers?: Message | undefined;
};

/** A server keeps its whole log. The trace and the messages show nothing of it up to the snapshot. */
export interface Disk {
  term: number;
  vote: string | null;
  log: readonly Entry[];
  commit: number;
  snapshot: Snapshot;
}

export interface State extends Disk {
  role: "Follower" | "Candidate" | "Leader";
  applied: number;
  machine: Machine;
}

/** One call of a handler, and the state after it. */
export interface Call {
  readonly server: string;
  readonly restarted?: true;
  readonly initial?: true;
  readonly received?: Message;
  readonly sent: Message[];
  readonly applied: { readonly index: number; readonly entry: Entry }[];
  readonly asked: readonly Request[];
  /** A rejection has no index. */
  readonly answered: { readonly request: Request; readonly index: number | undefined }[];
  state: State;
}

/** What the servers of a run share. */
export interface World {
  readonly on: Switches;
  readonly random: Random;
  readonly names: readonly string[];
  readonly voters: readonly string[];
  /** The bug, while it acts. */
  bug: Bug | undefined;
  now: number;
  lastId: number;
}
