/** What the kernel remembers of a server between its lines. */
import type { Value } from "./spec.ts";

export class Host {
  /** Its number in the spec. */
  readonly server: number;
  readonly isWitness: boolean;
  /** The position of its last line, and the file of all its lines. */
  lastLine = -1;
  file: string | undefined;
  seq: number | undefined = 0;
  /** How often it has restarted. */
  incarnation = 0;
  /** Whether it has restarted, and no line has shown since which term and vote it has kept. */
  isRecovering = false;
  /**
   * How much of its log the steps have left as it was at the end of its last line. Infinite if that
   * line did not show the log.
   */
  unchangedUpTo = 0;
  /** The index of the last snapshot that has replaced its log. */
  installedIndex = 0;
  /** The entries that it has received last from a leader of the highest term. */
  lastAppendEntries: Value | undefined;

  constructor(server: number, isWitness: boolean) {
    this.server = server;
    this.isWitness = isWitness;
  }
}
