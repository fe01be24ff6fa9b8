/** The input and the output of a benchmark. */
import { withScratchFolder } from "../../src/support/scratch.ts";

/** One measured figure. */
export interface Figure {
  readonly what: string;
  readonly value: number;
  readonly unit: string;
  /**
   * Bounds for the value, or null. They are not a verdict, and people do not see them. Scripts may
   * read them from `--json`, whose fields stay. Give a new figure none.
   */
  readonly asked: { readonly least?: number; readonly most?: number } | null;
}

/** A figure from its parts. */
export function figure(
  what: string,
  value: number,
  unit: string,
  asked: Figure["asked"] = null,
): Figure {
  return { what, value, unit, asked };
}

/** The sizes from the command line. A benchmark has its own default for each. */
export interface BenchSettings {
  /** How often each thing is measured, alternating with what it is compared with. */
  readonly runs: number;
  /** Whether to do a hundredth of the work, only to see that it runs. */
  readonly isSmall?: boolean;
  readonly commands: number | undefined;
  readonly seconds: number | undefined;
  /** The size of the state, in MB. */
  readonly megabytes: number | undefined;
  /** A CSV file for the samples that are taken during the run. */
  readonly samplesFile: string | undefined;
  /** An SVG file for the curves of `elections`. */
  readonly curvesFile?: string | undefined;
  /** A clone of the public examples of TLA+. */
  readonly examplesFolder?: string | undefined;
}

/** An amount of work, or a hundredth of it. */
export function sized({ isSmall }: BenchSettings, amount: number): number {
  return isSmall ? Math.ceil(amount / 100) : amount;
}

/** What a benchmark works with. */
export interface Bench extends BenchSettings {
  /** An empty folder, which is removed at the end. */
  readonly folder: string;
  progress(line: string): void;
  /** Closes something when the benchmark ends, even if it fails. The last one is closed first. */
  closeAtEnd<Open extends { close(): unknown }>(open: Open): Open;
}

export interface Benchmark {
  readonly name: string;
  /** What it measures, in one line. */
  readonly summary: string;
  /** Whether it runs only if it is named. */
  readonly isOnRequest?: boolean;
  /** Whether it runs a program of test/. The npm package then leaves out its code too. */
  readonly needsClone?: boolean;
  measure(bench: Bench): Promise<readonly Figure[]>;
}

/** Runs a benchmark, and leaves no process or file of it behind. */
export function runBenchmark(
  { name, measure }: Benchmark,
  settings: BenchSettings,
  progress: Bench["progress"],
): Promise<readonly Figure[]> {
  const opened: { close(): unknown }[] = [];
  const closeAtEnd: Bench["closeAtEnd"] = (open) => {
    opened.unshift(open);
    return open;
  };
  return withScratchFolder(`lockstep-bench-${name}-`, async (folder) => {
    try {
      return await measure({ ...settings, folder, progress, closeAtEnd });
    } finally {
      for (const open of opened) await open.close();
    }
  });
}

/** The field `reached` of `--json`: whether the figure is within its bounds. Null if it has none. */
export function isReached({ value, asked }: Figure): boolean | null {
  if (asked === null) return null;
  return value >= (asked.least ?? Number.NEGATIVE_INFINITY) && value <= (asked.most ?? Infinity);
}
