/** The simulator for a Raft in the same process. */
import { setImmediate as yieldToEventLoop } from "node:timers/promises";
import { requireAllowable } from "../../../trace-check/index.ts";
import { MAX_SERVERS } from "../sim/cluster.ts";
import { parseSchedule } from "../sim/schedule-file.ts";
import {
  ADAPTER_SIZES,
  connectAdapter,
  type FuzzReport,
  replayReport,
  runAdapterCampaign,
} from "./campaign.ts";
import { counterexampleText } from "./counterexample.ts";
import { HARM_MOVES } from "./harm.ts";
import { defaultRunsFor, MAX_DEFAULT_RUNS } from "./offers.ts";
import { type Adapter, type AdapterAnswer, AdapterError, type AdapterRequest } from "./protocol.ts";
import { adapterParameters } from "./run.ts";

/** The options of `fuzzRaft`. */
export interface FuzzRaftOptions {
  /** By default 200, and 100 more for each offer, up to 1,000. */
  readonly runs?: number;
  /** The seed of the first run; 1 by default. */
  readonly seed?: number;
  /** Sizes of clusters to choose from; 3 to 5 by default. */
  readonly servers?: readonly number[];
  /** Whether a safe difference from the paper fails too. */
  readonly strict?: boolean;
  /** Rules of SafeRaft that may be false. If one is, the report's `coveredByProof` is false. */
  readonly allow?: readonly string[];
  /** How many moves the search for harm may make after a broken rule. By default 100,000, and none with `replay`. */
  readonly harmMoves?: number;
  /** The `schedule` of a failure, to make only its moves. */
  readonly replay?: string;
}

/**
 * Runs a Raft under random faults, like `lockstep fuzz --exec`. Calls and answers are copied as JSON.
 * It rejects if a run fails: the message is the counterexample, and `cause` is the report.
 */
export async function fuzzRaft<Message = unknown, Disk = unknown>(
  answer: (call: AdapterRequest<Message, Disk>) => AdapterAnswer | Promise<AdapterAnswer>,
  options: FuzzRaftOptions = {},
): Promise<FuzzReport> {
  const { runs, seed = 1, servers = ADAPTER_SIZES, strict, allow = [], replay } = options;
  const { harmMoves = replay === undefined ? HARM_MOVES : 0 } = options;
  if (typeof answer !== "function")
    throw new TypeError("fuzzRaft needs a function from a call to its answer.");
  checkRange("runs", [runs ?? 1], 1, 100_000_000);
  // Each run takes the next seed, and the last one must be in the range too.
  checkRange("seed", [seed], 0, 2 ** 31 - 1 - (runs ?? MAX_DEFAULT_RUNS));
  checkRange("servers", servers, 1, MAX_SERVERS);
  checkRange("harmMoves", [harmMoves], 0, 2 ** 31 - 1);
  requireAllowable(allow);
  const subject = {
    ...(await connectAdapter(adapterOf(answer), strict ? "strict" : "safety")),
    allow,
  };
  const report =
    replay === undefined
      ? await runAdapterCampaign(subject, {
          runs: runs ?? defaultRunsFor(subject.offers),
          seed,
          harmMoves,
          parametersOf: adapterParameters(servers, subject.offers),
        })
      : await replayReport(subject, parseSchedule(replay), harmMoves);
  const [counterexample] = report.failures;
  if (counterexample === undefined) return report;
  // The search ends at the failure, so `report.runs` runs are enough to reach it again.
  const again = JSON.stringify({ ...options, seed, runs: report.runs });
  const repeat = replay === undefined ? `\nRepeat it with the options ${again}.` : "";
  throw new Error(counterexampleText(counterexample) + repeat, { cause: report });
}

function checkRange(name: string, values: readonly number[], min: number, max: number): void {
  const fits = (value: number) => Number.isInteger(value) && value >= min && value <= max;
  if (Array.isArray(values) && values.length > 0 && values.every(fits)) return;
  const what = name === "servers" ? "a list of whole numbers" : "a whole number";
  throw new RangeError(`${name}: expected ${what} from ${min} to ${max}.`);
}

function adapterOf<Request>(answer: (call: Request) => unknown): Adapter {
  let calls = 0;
  return {
    takeOutput: async () => "",
    call: async (call) => {
      // Promises alone would starve the timers of the test runner.
      if (++calls % 1000 === 0) await yieldToEventLoop();
      let result: unknown;
      try {
        result = await answer(JSON.parse(call));
      } catch (error) {
        result = { error: shortStackOf(error) };
      }
      try {
        return JSON.stringify(result, replaceCollections) ?? "undefined";
      } catch (error) {
        throw new AdapterError(`The answer cannot be written as JSON: ${error}`);
      }
    },
  };
}

function shortStackOf(error: unknown): string {
  if (error instanceof Error && error.stack) return error.stack.split("\n", 4).join("\n");
  return `"${error}"`;
}

/** JSON would write a Map or a Set as an empty object. */
function replaceCollections(_key: string, value: unknown): unknown {
  if (value instanceof Map) return Object.fromEntries(value);
  return value instanceof Set ? [...value] : value;
}
