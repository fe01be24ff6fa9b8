/** Whole servers, for the engine. A run depends only on its seed, so it has no corpus and is not shrunk. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import {
  checkPaths,
  createCompiledEngine,
  readWords,
  summarizeCheck,
  textReport,
} from "../../../trace-check/index.ts";
import type { Target } from "../../fuzz/engine/target.ts";
import { withoutMarks } from "../../support/keep-whole.ts";
import type { RunResult } from "./run.ts";
import { Simulator } from "./simulator.ts";
import type { Violation } from "./world.ts";

/** Plain data, which can be sent to a worker. */
export interface ServerSettings {
  /** Sizes of the first cluster to choose from. */
  readonly sizes: readonly number[];
  /** Each run writes its traces into a new folder in this one. */
  readonly scratch: string;
  /** Whether a run that passes has its log too. */
  readonly keepsLogs: boolean;
}

interface Plan {
  readonly seed: number;
}

/** A run whose traces are checked. Their folder exists until the next run is taken. */
export interface CheckedRun extends RunResult, Plan {
  readonly traces: string;
  /** Null if the run was not checked against the spec. */
  readonly checkedEvents: number | null;
}

export interface FailedRun extends CheckedRun {
  readonly violation: Violation;
}

const COUNTED = ["operations", "faults", "outcomes", "hardCases", "outside"] as const;

/** What all runs have done together. */
export interface Totals extends Record<"tasks" | (typeof COUNTED)[number], Record<string, number>> {
  runs: number;
  answered: number;
  tracedRuns: number;
  checkedEvents: number;
  /** Runs whose history was too large to check. */
  readonly undecided: string[];
}

export class WholeServers implements Target<Plan, CheckedRun, FailedRun> {
  readonly planner = { plan: (seed: number) => ({ seed }) };
  readonly total: Totals = {
    runs: 0,
    answered: 0,
    tracedRuns: 0,
    checkedEvents: 0,
    tasks: {},
    operations: {},
    faults: {},
    outcomes: {},
    hardCases: {},
    outside: {},
    undecided: [],
  };
  readonly #settings: ServerSettings;
  readonly #simulator = new Simulator();
  #lastTraces: string | null = null;

  constructor(settings: ServerSettings) {
    this.#settings = settings;
  }

  readonly runner = async ({ seed }: Plan): Promise<CheckedRun> => {
    const { sizes, scratch, keepsLogs } = this.#settings;
    const traces = join(scratch, `${seed}`);
    const result = await this.#simulator.run({ seed, sizes, traces });
    const isChecked = result.violation === null && result.isTraced;
    const run = {
      ...result,
      seed,
      traces,
      ...(isChecked ? await checkTraces(traces) : { checkedEvents: null }),
    };
    return run.violation !== null || keepsLogs ? run : { ...run, log: [], timeline: [] };
  };

  async take(run: CheckedRun): Promise<FailedRun | null> {
    if (this.#lastTraces !== null) await rm(this.#lastTraces, { recursive: true, force: true });
    this.#lastTraces = run.traces;

    const { total } = this;
    total.runs++;
    total.answered += run.answered;
    total.checkedEvents += run.checkedEvents ?? 0;
    if (run.checkedEvents !== null) total.tracedRuns++;
    if (run.isUndecided) total.undecided.push(`seed ${run.seed}`);
    for (const task of run.tasks) addCounts(total.tasks, { [task]: 1 });
    for (const name of COUNTED) addCounts(total[name], run[name]);

    const { violation } = run;
    return violation && { ...run, violation };
  }

  close(): Promise<void> {
    return this.#simulator.close();
  }
}

function addCounts(sums: Record<string, number>, counts: Readonly<Record<string, number>>): void {
  for (const [name, count] of Object.entries(counts)) sums[name] = (sums[name] ?? 0) + count;
}

async function checkTraces(
  traces: string,
): Promise<Pick<CheckedRun, "violation" | "checkedEvents">> {
  const result = await checkPaths([traces], { engine: createCompiledEngine(), words: readWords() });
  // The files of all servers are one execution.
  const passes = result.traces === 1 && summarizeCheck(result).kind === "valid";
  return {
    checkedEvents: result.events,
    violation: passes
      ? null
      : { property: "TraceIsOfTheSpec", what: `\n${withoutMarks(textReport(result))}` },
  };
}
