/**
 * Lets copies of the implementation, with a defect in each, run in the simulator until the defect
 * is seen, or for long enough. A program of its own, so that one that never ends can be ended:
 * it takes what is wanted as a list in JSON, and prints what came of each as a line of JSON.
 */
import { join } from "node:path";
import { runUnlessEndless } from "../../src/cli/fuzz/time-limit.ts";
import { defaultParameters } from "../../src/fuzz/targets/core/campaign.ts";
import { executionHeader } from "../../src/fuzz/targets/core/execution-header.ts";
import type { RunResult } from "../../src/fuzz/targets/core/run.ts";
import type { RunOptions } from "../../src/fuzz/targets/core/seeded-run.ts";
import type { TraceEvent } from "../../src/trace/format.ts";
import { createCompiledEngine, diagnose, type TraceToCheck } from "../../trace-check/index.ts";
import type { Observer } from "./defect.ts";

export interface TrialRequest {
  /** The copy that runs. */
  readonly folder: string;
  /** Who looks on; what the others see does not count. */
  readonly observer: Observer;
  /** How many events to run at the most, the last run in full. */
  readonly events: number;
  /** Names of rules, to find which one a wrong step forgets. */
  readonly rules: readonly string[];
}

/** What a run was seen to have gone wrong by. */
export interface Seen {
  /** The violated property, or what differs from the spec. */
  readonly finding: string;
  /** The action and the kind of the divergence; null where the simulator saw it. */
  readonly step: string | null;
  /** The rules of which one, forgotten, would explain the step. */
  readonly looksLike: readonly string[];
}

export interface TrialResult {
  readonly seen: Seen | null;
  /** Up to the one that was seen to go wrong. */
  readonly runs: number;
  /** Up to the step that was seen to be wrong. */
  readonly events: number;
}

/** All sizes, odd and even, and mostly those that are used. */
const SIZES = [1, 2, 3, 3, 3, 4, 5, 5, 5, 6, 7];
const STEPS = { min: 200, max: 600 };

/** The properties of a whole run. All others are about a state or a step. */
const ORACLES: readonly string[] = [
  "AcknowledgedNeverLost",
  "AnswersInTime",
  "CoreNeverThrows",
  "EndsInTime",
  "EntriesAreBounded",
  "HintsNameLeaders",
  "LeadersStay",
  "Linearizability",
  "Liveness",
  "MessagesAreBounded",
  "NothingThrows",
  "ReadsAreServed",
  "StateMachinesEqual",
];

/** Ten times as many events as the longest run of the implementation has, so that each run has an end. */
const MOST_EVENTS = 200_000;

/** Of the processor, for a run; few take a tenth of it. */
const MOST_CPU_MICROSECONDS = 2_000_000;

type Simulation = (options: RunOptions) => RunResult;

const requests: readonly TrialRequest[] = JSON.parse(process.argv[2] ?? "[]");
for (const request of requests) {
  process.stdout.write(`${JSON.stringify(await runTrial(request))}\n`);
}

async function runTrial({ folder, observer, events, rules }: TrialRequest): Promise<TrialResult> {
  const module = await import(join(folder, "src/fuzz/targets/core/run.js")).catch(() => null);
  if (module === null) return { seen: seenAs("NothingThrows"), runs: 0, events: 0 };
  const { runExecution } = module as { readonly runExecution: Simulation };
  const parametersOf = defaultParameters({ sizes: SIZES, steps: STEPS, forgotten: null });
  let before = 0;
  for (let seed = 1; ; seed++) {
    const parameters = parametersOf(seed);
    const isChecked = observer === "trace check";
    let run: Run = { trace: [], events: 0, property: null };
    await runUnlessEndless(() => {
      const trace: TraceEvent[] = [];
      // A busy machine may end it sooner than an idle one: the part that has run is still checked.
      run = { trace, events: MOST_EVENTS, property: "EndsInTime" };
      const note = isChecked ? (event: TraceEvent) => trace.push(event) : () => {};
      run = { trace, ...runToItsEnd(note, (trace) => runExecution({ parameters, seed, trace })) };
    }, MOST_CPU_MICROSECONDS);
    const header = executionHeader(parameters, { seed, forgotten: null });
    const found = isChecked
      ? await check({ name: `seed ${seed}`, header, events: run.trace }, rules)
      : seenInSimulation(run, observer);
    if (found !== null) return { seen: found.seen, runs: seed, events: before + found.event };
    before += run.events;
    if (before >= events) return { seen: null, runs: seed, events: before };
  }
}

interface Run {
  /** Empty if it is not to be checked. */
  readonly trace: readonly TraceEvent[];
  readonly events: number;
  /** What was violated, or null. */
  readonly property: string | null;
}

/** A run, or what there is of it where it throws, or takes more steps than any should. */
function runToItsEnd(
  note: (event: TraceEvent) => void,
  run: (trace: (event: TraceEvent) => void) => RunResult,
): Omit<Run, "trace"> {
  let events = 0;
  try {
    const { violation } = run((event) => {
      note(event);
      if (++events >= MOST_EVENTS) throw new RangeError("the run goes on and on");
    });
    return { events, property: violation?.property ?? null };
  } catch {
    return { events, property: events >= MOST_EVENTS ? "EndsInTime" : "NothingThrows" };
  }
}

interface Found {
  readonly seen: Seen;
  /** The event of its run, counted from 1. */
  readonly event: number;
}

function seenInSimulation({ events, property }: Run, observer: Observer): Found | null {
  if (property === null) return null;
  const isOfOracles = ORACLES.includes(property);
  if (observer === "oracles" && !isOfOracles) {
    throw new Error(`${property} ended a run: add it to ORACLES, or to BLINDFOLD in observe.ts`);
  }
  if (isOfOracles !== (observer === "oracles")) return null;
  return { seen: seenAs(property), event: events };
}

function seenAs(finding: string): Seen {
  return { finding, step: null, looksLike: [] };
}

/** Holds a trace against the spec: the first step that is wrong. */
async function check(trace: TraceToCheck, rules: readonly string[]): Promise<Found | null> {
  if (trace.events.length === 0) return null;
  const [verdict] = await createCompiledEngine().check([trace]);
  const divergence = verdict?.divergence ?? null;
  if (divergence === null) return null;
  const finding = divergence.findings[0]?.name ?? "";
  const { looksLike } = diagnose(trace, divergence, rules);
  const step = `${divergence.action} ${divergence.kind}`;
  return { seen: { finding, step, looksLike }, event: divergence.event + 1 };
}
