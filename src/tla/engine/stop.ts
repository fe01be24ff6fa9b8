/** Ends the generation of states. Compiled code has no other way to stop early. */
export class Stop extends Error {}

/** Runs `generate` until it ends, or throws a `Stop`. */
export function untilStopped(generate: () => void): void {
  try {
    generate();
  } catch (error) {
    if (!(error instanceof Stop)) throw error;
  }
}
