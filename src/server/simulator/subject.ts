/** A run about operations has only that task. One about a recovery begins with it. */
export type Subject = "operations" | "recovery" | "any";

const OPERATIONS_EVERY = 3;

/** A recovery has many variants, and chance alone gives it to only one run in fifty. */
const RECOVERY_EVERY = 30;
const FIRST_RECOVERY = 7;

/** What the run of a seed is about. So each stretch of consecutive seeds has each subject. */
export function chooseSubject(seed: number): Subject {
  if (seed % OPERATIONS_EVERY === 0) return "operations";
  return seed % RECOVERY_EVERY === FIRST_RECOVERY ? "recovery" : "any";
}

/** Whether the run ends with planned work on a healthy cluster. */
export function hasPlannedWork(seed: number): boolean {
  return seed % 4 === 0;
}

/** Whether its state machines give their snapshots from stable cursors, also under faults. */
export function hasCursors(seed: number): boolean {
  return seed % 5 === 0;
}
