/** The engine that checks traces with TLC and `spec/traces/TraceRaft.tla`. */

import type { TraceToCheck } from "../../read/files/traces.ts";
import { type Engine, EngineError, type Verdict } from "../steps/engine.ts";
import { divergenceOf } from "../steps/verdict.ts";
import type { TlcInstallation } from "./installation.ts";
import type { TlcOutput } from "./output.ts";
import { batches, type PreparedTrace, prepare, prepareRun } from "./prepare.ts";
import { runTlc } from "./run.ts";
import type { WorkspaceOptions } from "./workspace.ts";

export interface TlcEngineOptions extends Partial<WorkspaceOptions> {
  /** The maximum number of events in one run of TLC. */
  readonly eventsPerRun?: number;
  /** Further flags for Java. */
  readonly javaFlags?: readonly string[];
  /** All runs take turns in one JVM. That takes longer, and less CPU time. */
  readonly inOneJvm?: boolean;
  /** Is called after each run. */
  readonly onRun?: (run: TlcOutput) => void;
}

/**
 * Java needs memory for the bytes of a file. SANY, which parses literals, needs 500 times as much.
 */
const LIMITS = {
  file: { events: 100_000, bytes: 200_000_000 },
  literals: { events: 20_000, bytes: 7_000_000 },
};

const PARALLEL_RUNS = 2;

/**
 * The engine that starts TLC. It checks step traces, and confirms the steps that calls were
 * mapped to.
 */
export function createTlcEngine(
  installation: TlcInstallation,
  options: TlcEngineOptions = {},
): Engine {
  const { feed = installation.javac ? "file" : "literals", eventsPerRun } = options;
  const limits = { ...LIMITS[feed], ...(eventsPerRun && { events: eventsPerRun }) };
  /**
   * Runs TLC on traces, two batches at a time. After a failure, no new batch begins.
   *
   * @param answersIn reads one answer for each trace of a batch from the output
   * @returns the answers, in the order of the traces
   */
  async function answers<Trace extends PreparedTrace, Answer>(
    traces: readonly Trace[],
    answersIn: (output: TlcOutput, batch: readonly Trace[]) => readonly Answer[],
  ): Promise<readonly Answer[]> {
    const all = new Map<Trace | undefined, Answer>();
    const waiting = batches(traces, limits);
    const work = async () => {
      for (let batch = waiting.shift(); batch; batch = waiting.shift()) {
        const output = await runTlc(batch, { ...installation, ...options, feed });
        options.onRun?.(output);
        for (const [position, answer] of answersIn(output, batch).entries())
          all.set(batch[position], answer);
      }
    };
    // A worker that ends empties the queue. The other one still finishes its run, so no JVM is
    // left.
    const ends = await Promise.allSettled(
      Array.from({ length: options.inOneJvm ? 1 : PARALLEL_RUNS }, () =>
        work().finally(() => waiting.splice(0)),
      ),
    );
    for (const end of ends) if (end.status === "rejected") throw end.reason;
    return traces.map((trace) => all.get(trace) as Answer);
  }
  return {
    name: "tlc",
    check: async (traces) =>
      await answers(
        traces.map((trace) => ({ ...prepare(trace), trace })),
        checkedVerdicts,
      ),
    async confirm(runs) {
      const withSteps = runs.filter(({ steps }) => steps.length > 0);
      const taken = await answers(withSteps.map(prepareRun), stepsTaken);
      // TLC does not get a run without steps. Its position is -1, so it counts as 0 steps taken.
      return runs.map((run) => (taken[withSteps.indexOf(run)] ?? 0) === run.allowed);
    },
  };
}

/** For each run of a batch: how many of its steps TLC has allowed. */
function stepsTaken({ verdicts }: TlcOutput, batch: readonly PreparedTrace[]): readonly number[] {
  const reached = batch.map(() => 0);
  for (const { trace, position } of verdicts)
    reached[trace - 1] = Math.max(reached[trace - 1] ?? 0, position);
  return reached;
}

/**
 * Returns one verdict for each trace, or throws an EngineError. A trace never passes by default, so
 * three things are checked:
 * - Each trace has exactly one verdict.
 * - A DONE is at the last event of its trace.
 * - TLC counted the states that the verdicts imply: one for each trace, and one for each step.
 */
function checkedVerdicts(
  { verdicts, distinctStates }: TlcOutput,
  batch: readonly (ReturnType<typeof prepare> & { readonly trace: TraceToCheck })[],
): readonly Verdict[] {
  const printed = new Map(verdicts.map((verdict) => [verdict.trace, verdict]));
  let states = 0;
  const settled = batch.map(({ trace: { name, events }, names }, offset) => {
    // TLC counts traces and events from 1.
    const verdict = printed.get(offset + 1);
    if (verdict === undefined || verdicts.length !== batch.length)
      throw new EngineError(`TLC gave ${verdicts.length} verdicts on ${batch.length} traces`);
    const { kind, position } = verdict;
    const event = events[position - 1];
    if (event === undefined || (kind === "DONE" && position !== events.length))
      throw new EngineError(`TLC ended ${name} at event ${position} of ${events.length}`);
    // One initial state, and one for each event that was taken. A diverging event adds none.
    states += kind === "DONE" ? position + 1 : position;
    const divergence = kind === "DONE" ? null : divergenceOf(verdict, event, position - 1, names);
    return { trace: name, eventsChecked: position, divergence };
  });
  if (states === distinctStates) return settled;
  throw new EngineError(`TLC counted ${distinctStates} states where the verdicts imply ${states}`);
}
