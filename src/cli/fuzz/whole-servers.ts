/** `lockstep fuzz --whole-servers`: real servers and their operator, in a simulated world. */
import { cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  checkPaths,
  createCompiledEngine,
  readWords,
  textReport,
} from "../../../trace-check/index.ts";
import type { RunResult } from "../../fuzz/whole-servers/run.ts";
import { Simulator } from "../../fuzz/whole-servers/simulator.ts";
import type { Violation } from "../../fuzz/whole-servers/world.ts";
import { type CommandIo, runVerdict } from "../command.ts";
import { verdictWord } from "../io.ts";
import { outFolder } from "../out-folder.ts";
import { counted, table } from "../progress.ts";
import { DEFAULT_SIZES, FAILURE_FOLDER, type FuzzOptions } from "./options.ts";
import type { OwnRuns } from "./own-reports.ts";

type Options = Pick<FuzzOptions, "seed" | "runs" | "sizes" | "out">;

interface Failure extends Violation {
  readonly seed: number;
  /** The run's timeline. Users' scripts read it from the JSON report by this name. */
  readonly story: readonly string[];
  /** The file with the logs of all servers. */
  readonly log: string;
  readonly replay: string;
}

/** The document of `--json`, without its verdict. */
interface Summary {
  runs: number;
  answered: number;
  tracedRuns: number;
  checkedEvents: number;
  readonly tasks: Record<string, number>;
  readonly operations: Record<string, number>;
  readonly faults: Record<string, number>;
  readonly outcomes: Record<string, number>;
  /** The hard cases of the host's contract, and those outside of it. */
  readonly hardCases: Record<string, number>;
  readonly outside: Record<string, number>;
  /** Runs whose history was too large to check. */
  readonly undecided: string[];
  failure: Failure | null;
}

const PROGRESS_RUNS = 50;
const MAX_TIMELINE_LINES = 60;

/** Runs seed after seed, up to the first failure. */
export async function fuzzWholeServers(options: Options, io: CommandIo): Promise<OwnRuns> {
  if (options.out !== null) outFolder(options.out);
  const counts = { runs: 0, answered: 0, tracedRuns: 0, checkedEvents: 0 };
  const summary: Summary = {
    ...counts,
    tasks: {},
    operations: {},
    faults: {},
    outcomes: {},
    hardCases: {},
    outside: {},
    undecided: [],
    failure: null,
  };
  const simulator = new Simulator();
  const scratch = await mkdtemp(join(tmpdir(), "lockstep-whole-"));
  try {
    while (summary.runs < options.runs && summary.failure === null) {
      await runNext(simulator, options, join(scratch, "traces"), summary);
      if (summary.runs % PROGRESS_RUNS === 0)
        io.stderr(`${summary.runs} of ${counted(options.runs, "run")}\n`);
    }
  } finally {
    await simulator.close();
    await rm(scratch, { recursive: true, force: true });
  }
  const { runs, failure, undecided } = summary;
  const verdict = runVerdict(failure === null, undecided);
  return {
    verdict,
    runs,
    violation: failure && { kind: failure.property, file: failure.log, line: 1 },
    document: { verdict, ...summary },
    textOf: (io) => `${verdictWord(io, verdict)}  ${textOf(summary)}\n`,
  };
}

async function runNext(simulator: Simulator, options: Options, traces: string, summary: Summary) {
  const { sizes, out } = options;
  const seed = options.seed + summary.runs++;
  await rm(traces, { recursive: true, force: true });
  const result = await simulator.run({ seed, sizes, traces });
  summary.answered += result.answered;
  for (const task of result.tasks) summary.tasks[task] = (summary.tasks[task] ?? 0) + 1;
  addCounts(summary.operations, result.operations);
  addCounts(summary.faults, result.faults);
  addCounts(summary.outcomes, result.outcomes);
  addCounts(summary.hardCases, result.hardCases);
  addCounts(summary.outside, result.outside);
  if (result.isUndecided) summary.undecided.push(`seed ${seed}`);
  // The traces are checked against the spec only if the run itself has found no violation.
  const violation =
    result.violation ?? (result.isTraced ? await checkTraces(traces, summary) : null);
  // A failure is always saved. A run that passes is saved only with --out.
  if (violation === null && out === null) return;
  const folder = join(out ?? FAILURE_FOLDER, `whole-servers-seed-${seed}`);
  const log = await saveRun(result, traces, folder);
  if (violation === null) return;
  // Without --servers, `parseOptions` gives this very array.
  const servers = sizes === DEFAULT_SIZES ? "" : ` --servers ${sizes.join(",")}`;
  const replay = `npx lockstep fuzz --whole-servers --seed ${seed} --runs 1${servers}`;
  // The scratch folder will be removed, so the message must name the saved traces.
  const what = violation.what.replaceAll(traces, join(folder, "traces"));
  summary.failure = { ...violation, what, seed, story: result.timeline, log, replay };
}

function addCounts(sums: Record<string, number>, counts: Readonly<Record<string, number>>): void {
  for (const [name, count] of Object.entries(counts)) sums[name] = (sums[name] ?? 0) + count;
}

async function checkTraces(traces: string, summary: Summary): Promise<Violation | null> {
  const words = readWords();
  const result = await checkPaths([traces], { engine: createCompiledEngine(), words });
  summary.tracedRuns++;
  summary.checkedEvents += result.events;
  // The files of all servers are one execution. A count of 0 would mean that nothing was checked.
  if (result.valid === 1 && result.invalid === 0 && result.malformed.length === 0) return null;
  return { property: "TraceIsOfTheSpec", what: `\n${textReport(result)}` };
}

/** Saves the log and the traces of a run. @returns the path of the log */
async function saveRun(
  { log, isTraced }: RunResult,
  traces: string,
  folder: string,
): Promise<string> {
  outFolder(folder);
  const file = join(folder, "servers.log");
  await writeFile(file, `${log.join("\n")}\n`);
  if (isTraced) await cp(traces, join(folder, "traces"), { recursive: true });
  return file;
}

function textOf(summary: Summary): string {
  const { runs, answered, tracedRuns, checkedEvents, tasks, undecided, failure } = summary;
  if (failure !== null) {
    const { property, what, seed, story, log, replay } = failure;
    return [
      `${property} is violated with seed ${seed}: ${what}\n`,
      ...story.slice(0, MAX_TIMELINE_LINES),
      ...(story.length > MAX_TIMELINE_LINES ? ["…"] : []),
      `\nThe whole run, with the logs of the servers: ${log}\nTo repeat it: ${replay}`,
    ].join("\n");
  }
  return [
    `nothing went wrong in ${counted(runs, "run")} of whole servers`,
    ...undecided.map((run) => `The history of ${run} is too large to check for linearizability.`),
    `Clients got ${counted(answered, "answer")}. The spec allows all ${counted(checkedEvents, "step")} of the ${counted(tracedRuns, "traced run")}.`,
    `The operator's tasks:\n${countsTable(tasks)}`,
    `The operations that were drawn:\n${countsTable(summary.operations)}`,
    `The faults that occurred:\n${countsTable(summary.faults)}`,
    `What the servers did about bad disks:\n${countsTable(summary.outcomes)}`,
    `The servers kept the contract of a host, also in these cases:\n${countsTable(summary.hardCases)}`,
    `Where the operator or a damaged disk left that contract:\n${countsTable(summary.outside)}`,
  ].join("\n");
}

function countsTable(counts: Readonly<Record<string, number>>): string {
  const rows = Object.entries(counts).sort();
  return table(rows.map(([name, count]) => [`  ${name}`, `${count}`]));
}
