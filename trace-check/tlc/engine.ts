import { withScratchFolder } from "../../src/setup/scratch.ts";
import { type Engine, EngineError, type SafeRun, type Verdict } from "../judging/engine.ts";
import { verdictOf } from "../judging/verdict.ts";
import type { TraceToCheck } from "../reading/traces.ts";
import { type Batch, batches } from "./batch.ts";
import type { TlcInstallation } from "./installation.ts";
import { TlcOutput } from "./output.ts";
import { type PreparedTrace, prepare, prepareRun } from "./prepare.ts";
import { runInFolder } from "./run.ts";
import { type Feed, fillWorkspace, type Run } from "./workspace.ts";

export interface TlcEngineOptions extends Pick<Run, "overrides" | "definitions"> {
  /** How traces come to TLC; by default by file where Java can be compiled. */
  readonly feed?: Feed;
  /** The most events in one run of TLC. */
  readonly eventsPerRun?: number;
  /** Further flags for Java. */
  readonly javaFlags?: readonly string[];
  /** Gets each run that has ended. It has a time with the feed "file" and -Dlockstep.cpuTime=true. */
  readonly onRun?: (run: Pick<TlcOutput, "cpuMilliseconds">) => void;
}

/** What Java then holds is the bytes of the file, and the states of one event of each trace. */
const LIMITS = { events: 100_000, bytes: 100_000_000 };
/** SANY, which parses literals, needs 500 times their bytes. */
const LIMITS_OF_LITERALS = { events: 20_000, bytes: 4_000_000 };
/** How many runs of TLC may go on at once, each on one core: batches of other cluster sizes. */
const PARALLEL_RUNS = 2;

/** The engine that has TLC judge traces by `spec/TraceRaft.tla`. */
export function createTlcEngine(
  installation: TlcInstallation,
  options: TlcEngineOptions = {},
): Engine {
  const feed = options.feed ?? (installation.javac === undefined ? "literals" : "file");
  const ofFeed = feed === "file" ? LIMITS : LIMITS_OF_LITERALS;
  const limits = { ...ofFeed, events: options.eventsPerRun ?? ofFeed.events };
  const runAll = (
    traces: readonly PreparedTrace[],
    isSafeRaft: boolean,
    take: (output: TlcOutput, batch: Batch) => void,
  ) =>
    inParallel(batches(traces, limits), PARALLEL_RUNS, async (batch) =>
      take(await runTlc({ ...installation, ...options, ...batch, feed, isSafeRaft }), batch),
    );
  return {
    name: "tlc",
    async confirm(runs) {
      const withSteps = runs.filter(({ steps }) => steps.length > 0);
      const taken = new Map<SafeRun | undefined, number>();
      await runAll(withSteps.map(prepareRun), true, ({ verdicts }, { places }) => {
        for (const { trace, position } of verdicts) {
          const run = withSteps[places[trace - 1] as number];
          taken.set(run, Math.max(taken.get(run) ?? 0, position));
        }
      });
      return runs.map((run) => (taken.get(run) ?? 0) === run.allowed);
    },
    async check(traces) {
      const verdicts = new Map<number, Verdict>();
      await runAll(traces.map(prepare), false, (output, batch) => {
        options.onRun?.(output);
        for (const [place, verdict] of settle(output, batch, traces)) verdicts.set(place, verdict);
      });
      return traces.map((trace, place) => verdicts.get(place) ?? noVerdict(trace.name));
    },
  };
}

/** Does the work for every item, `most` at a time. Throws what the first failure threw. */
async function inParallel<Item>(
  items: readonly Item[],
  most: number,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const waiting = items.values();
  const failures: unknown[] = [];
  const worker = async () => {
    for (const item of waiting) {
      if (failures.length > 0) return;
      await work(item).catch((error: unknown) => failures.push(error));
    }
  };
  await Promise.all(Array.from({ length: Math.min(most, items.length) }, worker));
  if (failures.length > 0) throw failures[0];
}

function noVerdict(name: string): never {
  throw new EngineError(`TLC gave no verdict on ${name}`);
}

async function runTlc(run: TlcInstallation & TlcEngineOptions & Run): Promise<TlcOutput> {
  const output = new TlcOutput();
  const code = await withScratchFolder("lockstep-check-", async (folder) => {
    await fillWorkspace(folder, run);
    return await runInFolder(folder, (line) => output.line(line), run);
  });
  if (code !== 0 || output.errors.length > 0 || output.distinctStates === undefined) {
    const said = output.errors.join("\n").trim();
    throw new EngineError(
      `TLC stopped with exit code ${code} on ${namesOf(run.traces)}` +
        (said === "" ? "" : `, saying:\n${said}`),
    );
  }
  return output;
}

function namesOf(traces: readonly PreparedTrace[]): string {
  const first = traces[0]?.name ?? "no trace";
  return traces.length === 1 ? first : `${first} and ${traces.length - 1} more`;
}

/**
 * One verdict a trace, or an EngineError: no trace passes by silence. Each must have exactly
 * one verdict, a DONE must be of its last event, and the states that TLC counted must be
 * those that the verdicts imply: the first of each trace, and one for each step taken.
 */
function settle(
  output: TlcOutput,
  batch: Batch,
  traces: readonly TraceToCheck[],
): readonly (readonly [place: number, Verdict])[] {
  const printed = new Map(output.verdicts.map((verdict) => [verdict.trace, verdict]));
  if (printed.size !== output.verdicts.length || printed.size !== batch.traces.length) {
    throw new EngineError(
      `TLC gave ${output.verdicts.length} verdicts on ${batch.traces.length} traces`,
    );
  }
  let states = 0;
  const verdicts = batch.traces.map((prepared, number) => {
    const verdict = printed.get(number + 1);
    const place = batch.places[number] ?? -1;
    const trace = traces[place];
    if (verdict === undefined || trace === undefined) return noVerdict(prepared.name);
    states += verdict.kind === "DONE" ? prepared.events.length + 1 : verdict.position;
    return [place, verdictOf(verdict, trace, prepared)] as const;
  });
  if (states !== output.distinctStates) {
    throw new EngineError(
      `TLC counted ${output.distinctStates} states where the verdicts imply ${states}`,
    );
  }
  return verdicts;
}
