/** What a timed run of whole servers gets and gives. Times are simulated milliseconds. */

export const MINORITIES = ["healthy", "slow links", "slow disks", "frozen", "killed"] as const;

export interface Scenario {
  readonly seed: number;
  readonly servers: number;
  /** What happens to the largest minority of followers before the first command. */
  readonly minority: (typeof MINORITIES)[number];
  /** Each message and each flush takes exactly so long. */
  readonly delay: number;
  readonly flush: number;
  /** The time of the leader's flushes, if it differs. */
  readonly leaderFlush?: number;
  readonly commands: number;
  /** The range of the pause between two commands. Nobody waits for an answer. */
  readonly pause: readonly [shortest: number, longest: number];
  /** Whether snapshots are taken, and log files and queues fill, during the run. */
  readonly hasSmallLimits: boolean;
}

export interface Measured {
  /** For each command, from the leader's `propose` to its answer. Infinite if there is none. */
  readonly times: readonly number[];
  /** The most entries that the leader's log had in memory. */
  readonly entries: number;
  /** The most bytes that waited in it for one peer. */
  readonly queuedBytes: number;
}

export const COMMAND = "x".repeat(200);

export const SMALL_LIMITS = {
  snapshotBytes: 32 * 1024,
  segmentBytes: 32 * 1024,
  maxQueueBytes: 16 * 1024,
};
