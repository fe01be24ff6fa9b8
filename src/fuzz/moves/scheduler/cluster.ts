/** What the scheduler needs of a cluster: our own core, or another Raft behind an adapter. */
import type { Move } from "../move.ts";
import type { Envelope } from "../network.ts";

/** The variables of the specification that the search looks at, for one server. */
export interface ServerView {
  readonly isUp: boolean;
  readonly role: "Follower" | "PreCandidate" | "Candidate" | "Leader";
  readonly term: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly applied: number;
  readonly snapshotIndex: number;
  readonly pendingWrites: number;
  readonly pendingApplies: number;
  /** The voters of the last configuration in its log. If that is joint, the new ones. */
  readonly voters: readonly string[];
  /** The learners of that configuration. */
  readonly learners: readonly string[];
  /** Its membership in the configuration that it uses. */
  readonly membership: "voter" | "leaving" | "learner" | "outside";
  /** How far its last change of members has come. */
  readonly change: "none" | "appended" | "committed" | "joint";
  /** How many changes of members in its log it has not applied. */
  readonly unappliedChanges: number;
}

/** The names of servers that are down together. It may be empty. */
export type Minority = readonly string[];

export interface ScheduledCluster<Message extends Envelope> {
  /** Whether the target has this kind of move. */
  has(type: Move["type"]): boolean;
  /** The ticks of an election timeout; 0 if the servers count no ticks. */
  readonly electionTicks: number;
  readonly hasLateWrites: boolean;
  readonly hasLateApplies: boolean;
  /** Whether a server that does not lead can be asked for a transfer. */
  readonly hasHandoverAnywhere?: boolean;
  view(server: number): ServerView;
  /** Makes or queues a move. @returns whether it is possible */
  makeMove(move: Move): boolean;
  deliver(message: Message): boolean;
  /** The fields of a message, as a trace has them. */
  fieldsOf(message: Message): object;
}

/** A move that was made, and its results. */
export interface MadeMove<Message extends Envelope> {
  readonly server: number;
  /** Null for the first start of a server. */
  readonly move: Move | null;
  readonly received?: Message | undefined;
  readonly sent?: readonly Message[] | undefined;
  /** Whether the move answered a client. */
  readonly hasAnswered?: boolean;
  /** The program's own names for what the move reached. */
  readonly coverage?: readonly (number | string)[] | undefined;
}
