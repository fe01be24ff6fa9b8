/** A log that no snapshot may replace, because `snapshot` may be a stub. */
import { performance } from "node:perf_hooks";
import type { Log } from "../monitoring/log.ts";

const ADVICE =
  "Let snapshot return the state. If the state can really be empty or unchanged, give the state machine mayBeEmpty: true";

/** Why a snapshot is not used. Its beginning makes it final for clients: see `decodeRejection`. */
export const SUSPECTED_STUB = `the state machine's snapshot shows nothing of its commands, so it may be a stub. ${ADVICE}`;

/** Why a leader delays a command. */
export const LOG_IS_LARGE = `the log is large, and no snapshot has shown a command, so the leader takes one command a second: try again. ${ADVICE}. To run without snapshots, raise limits.snapshotBytes`;

/**
 * While no snapshot has shown a command, the log grows to this size, or to `snapshotBytes` if that is
 * larger. A leader then takes one command a second.
 * @limit storage
 */
const MAX_KEPT_LOG_BYTES = 256 * 1024 * 1024;

const PAUSE_MILLISECONDS = 1000;

interface KeptLogOptions {
  readonly snapshotBytes: number;
  /** With a trace, the size from which its line could become too long; otherwise null. */
  readonly tracedBytes: number | null;
  readonly log: Log;
}

/**
 * Slows the growth of such a log. It never rejects all commands: a correct program may have had only
 * idle ones so far, and the next one may show its state.
 */
export class KeptLog {
  readonly #log: Log;
  readonly #maxBytes: number;
  #isKept = false;
  #takenAt = -Infinity;

  constructor({ snapshotBytes, tracedBytes, log }: KeptLogOptions) {
    this.#log = log;
    this.#maxBytes = tracedBytes ?? Math.max(snapshotBytes, MAX_KEPT_LOG_BYTES);
  }

  /** The log has reached `snapshotBytes`, and its snapshot was discarded. */
  noteKept(): void {
    if (!this.#isKept) this.#log("error", "the log grows", { reason: SUSPECTED_STUB });
    this.#isKept = true;
  }

  /** A snapshot stands for the log. */
  end(): void {
    this.#isKept = false;
  }

  /** Why the leader must not append a command now. Null counts the command as taken. */
  whyRejected(logBytes: number): string | null {
    if (!this.#isKept || logBytes < this.#maxBytes) return null;
    if (performance.now() - this.#takenAt < PAUSE_MILLISECONDS) return LOG_IS_LARGE;
    this.#takenAt = performance.now();
    return null;
  }
}
