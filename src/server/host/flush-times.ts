import { performance } from "node:perf_hooks";
import type { Entry } from "../../core/index.ts";

/** At most one flush is timed in this interval. So a burst cannot fill the samples. */
const SAMPLE_MILLISECONDS = 100;
const SAMPLES = 12;
const MAX_AGE_MILLISECONDS = 120_000;

/** A leader writes in one batch what its followers get in several requests. */
const CHARACTERS_PER_FLUSH = 256 * 1024;

/** The disk's own time is between the two bounds, in milliseconds. */
interface Sample {
  readonly beganAt: number;
  /** Without what a busy thread or a large batch explains. Any other leader would have those too. */
  readonly atLeast: number;
  readonly atMost: number;
}

/** How long this server's latest flushes of the log took. */
export class FlushTimes {
  /** The oldest first. */
  readonly #samples: Sample[] = [];

  /** A batch begins. Returns what to call when it is durable; null if it is not timed. */
  begin(entries: readonly Entry[]): (() => void) | null {
    const beganAt = performance.now();
    if (beganAt < (this.latest?.beganAt ?? -Infinity) + SAMPLE_MILLISECONDS) return null;

    const characters = entries.reduce((sum, { command }) => sum + (command?.length ?? 0), 0);
    const flushes = Math.max(1, characters / CHARACTERS_PER_FLUSH);
    const busyBefore = performance.eventLoopUtilization().active;
    return () => {
      const atMost = performance.now() - beganAt;
      const busy = performance.eventLoopUtilization().active - busyBefore;
      this.#samples.push({ beganAt, atLeast: (atMost - busy) / flushes, atMost });
      if (this.#samples.length > SAMPLES) this.#samples.shift();
    };
  }

  get latest(): Sample | undefined {
    return this.#samples.at(-1);
  }

  /** Three of four flushes took at least so long; null if there were too few. */
  get usualMinimum(): number | null {
    return this.#sort("atLeast")[SAMPLES / 4] ?? null;
  }

  /** Three of four flushes took at most so long; null if there were too few. */
  get usualMaximum(): number | null {
    return this.#sort("atMost").at(-1 - SAMPLES / 4) ?? null;
  }

  #sort(bound: "atLeast" | "atMost"): readonly number[] {
    const oldest = performance.now() - MAX_AGE_MILLISECONDS;
    const recent = this.#samples.filter(({ beganAt }) => beganAt >= oldest);
    if (recent.length < SAMPLES) return [];
    return recent.map((sample) => sample[bound]).sort((one, other) => one - other);
  }
}
