/** What a cluster did in the steady state. */
export interface SteadyStateCounts {
  /** Messages to servers that are up. */
  messages: number;
  heartbeats: number;
  elections: number;
  /** Operations that a leader accepted. */
  operations: number;
  /** Messages that arrived in it, but were sent before the faults healed. */
  late: number;
}

/** The counts before anything happened. */
export function emptySteadyStateCounts(): SteadyStateCounts {
  return { messages: 0, heartbeats: 0, elections: 0, operations: 0, late: 0 };
}
