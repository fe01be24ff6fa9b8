import type { Move } from "./kinds.ts";
import type { SimulationParameters } from "./parameters.ts";

/** The last phase of an adapter's run has reads without a write. It may also have a bare quorum. */
export type ClosingPhase = "reads" | "bareQuorum";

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
    /** What is demanded then. `targets/adapter/world/demands.ts` translates these flags. */
    readonly demandsFollowing?: boolean;
    readonly demandsLastEntry?: boolean;
    /** If the phase is the closing one of its run: which kind. */
    readonly closingPhase?: ClosingPhase;
    /** Other failures of the Raft, which a replay must go past to reach its own. */
    readonly skips?: readonly string[];
    /** The names that the search has allowed. A replay allows them too. */
    readonly allow?: readonly string[];
  };
}
