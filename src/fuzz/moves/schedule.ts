import type { Move } from "./kinds.ts";
import type { SimulationParameters } from "./parameters.ts";

/** The kinds of the last phase of an adapter's run. `targets/adapter/faults/closing-phase.ts` has them. */
export const CLOSING_PHASES = [
  "reads",
  "bareQuorum",
  "returningServer",
  "stalledLeader",
  "stalledFollowers",
  "longSeries",
] as const;

export type ClosingPhase = (typeof CLOSING_PHASES)[number];

/** How a phase without faults orders the messages that arrive together. Each link keeps its order. */
export const DELIVERY_ORDERS = ["asSent", "byTurns", "backwards", "shuffled"] as const;

export type DeliveryOrder = (typeof DELIVERY_ORDERS)[number];

/** The demands that a replay has only if its schedule names them. */
export type StoredDemand = "following" | "lastEntry" | "presentLeader";

/** An execution that needs no seed: the parameters of a cluster, and all its moves. */
export interface Schedule {
  readonly parameters: SimulationParameters;
  /** The rule that the servers forget; null for none. */
  readonly forgotten: string | null;
  readonly moves: readonly Move[];
  /** For our own Raft: the faults end after the moves, and a run with this seed must make progress. */
  readonly healingSeed?: number;
  /** For another Raft. */
  readonly adapter?: {
    readonly seed: number;
    /** Whether progress is checked after the moves. */
    readonly heals: boolean;
    /** Whether the servers that the moves leave down stay down then. Otherwise `downForGood` counts. */
    readonly staysDown?: boolean;
    /** What is demanded then, beside basic progress. See `Demands` of the adapter. */
    readonly demands?: readonly StoredDemand[];
    /** The order of delivery in that phase; "asSent" if it is absent. */
    readonly order?: DeliveryOrder;
    /** If the phase is the closing one of its run: which kind. */
    readonly closingPhase?: ClosingPhase;
    /** Other failures of the Raft, which a replay must go past to reach its own. */
    readonly skips?: readonly string[];
    /** The names that the search has allowed. A replay allows them too. */
    readonly allow?: readonly string[];
  };
}
