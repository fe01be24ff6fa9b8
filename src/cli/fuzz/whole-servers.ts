/** `lockstep fuzz --whole-servers`: real servers and their operator, in a simulated world. */

import { cpSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type CauseRow, compareRows, summarize } from "../../fuzz/engine/table.ts";
import { nameAfterWords } from "../../fuzz/moves/report.ts";
import { CAUSE_KINDS, identifyFailure } from "../../server/simulator/causes.ts";
import {
  type CheckedRun,
  type FailedRun,
  type ServerSettings,
  type Totals,
  WholeServers,
} from "../../server/simulator/target.ts";
import type { Violation } from "../../server/simulator/world.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { type CommandIo, runVerdict } from "../command.ts";
import { verdictWord } from "../io.ts";
import { outFolder } from "../out-folder.ts";
import { counted, table } from "../progress.ts";
import { FAILURE_FOLDER, type FuzzOptions } from "./options.ts";
import { makeOwnResult, type OwnParts } from "./own-reports.ts";
import type { FuzzResult } from "./result.ts";
import { keepGoing, runSearch } from "./search.ts";

interface Failure extends Violation {
  readonly seed: number;
  /** The run's timeline. Users' scripts read it from the JSON report by this name. */
  readonly story: readonly string[];
  /** The file with the logs of all servers. */
  readonly log: string;
  readonly replay: string;
}

const MAX_TIMELINE_LINES = 60;

/** Searches up to the first failure, or for all causes. */
export async function fuzzWholeServers(options: FuzzOptions, io: CommandIo): Promise<FuzzResult> {
  if (options.out !== null) outFolder(options.out);
  const scratch = await mkdtemp(join(tmpdir(), "lockstep-whole-"));
  const settings = { sizes: options.sizes, scratch, keepsLogs: options.out !== null };
  const target = new WholeServers(settings);
  try {
    const failed = await listFailures(target, settings, options, io);
    return describeRuns(target.total, failed, options, io);
  } finally {
    await target.close();
    await rm(scratch, { recursive: true, force: true });
  }
}

interface Counted {
  readonly example: FailedRun;
  readonly count: number;
}

/** Each failure that it returns is saved. With --out, each run is. */
async function listFailures(
  target: WholeServers,
  settings: ServerSettings,
  options: FuzzOptions,
  io: CommandIo,
): Promise<readonly Counted[]> {
  const save = (run: CheckedRun) => saveRun(run, options);
  const job = { kind: "whole-servers", settings } as const;
  const search = { target, job, ...(options.out !== null && { onRun: save }) };

  if (!options.keepsGoing) {
    const example = await runSearch(search, options, io);
    if (example === null) return [];
    save(example);
    return [{ example, count: 1 }];
  }

  const onNew = (run: FailedRun) => {
    save(run);
    io.stderr(`Seed ${run.seed} fails by ${run.violation.property}. The search continues.\n`);
  };
  const grouping = { identify: identifyFailure, millisecondsForEach: 0, onNew };
  return await keepGoing(grouping, options, async (causes) => {
    await runSearch({ ...search, causes }, options, io);
    return causes.groups;
  });
}

function nameFiles(seed: number, { out }: FuzzOptions) {
  const folder = join(out ?? FAILURE_FOLDER, `whole-servers-seed-${seed}`);
  return { folder, log: join(folder, "servers.log"), traces: join(folder, "traces") };
}

function saveRun(run: CheckedRun, options: FuzzOptions): void {
  const { folder, log, traces } = nameFiles(run.seed, options);
  outFolder(folder);
  writeFileSync(log, `${run.log.join("\n")}\n`);
  if (run.isTraced) cpSync(run.traces, traces, { recursive: true });
}

function describeFailure(
  { example, count }: Counted,
  options: FuzzOptions,
): { failure: Failure; row: CauseRow } {
  const { seed, violation, timeline, tasks } = example;
  const { property } = violation;
  const { log, traces } = nameFiles(seed, options);
  const servers = options.hasOwnSizes ? ` --servers ${options.sizes.join(",")}` : "";
  const replay = `npx lockstep fuzz --whole-servers --seed ${seed} --runs 1${servers}`;
  // The scratch folder will be removed, so the message must name the saved traces.
  const what = violation.what.replaceAll(example.traces, traces);

  return {
    failure: { property, what, seed, story: timeline, log, replay },
    row: {
      kind: CAUSE_KINDS[property],
      property,
      count,
      summary: summarize(what.trim()),
      harm: null,
      harmIsUnknown: true,
      alsoBroken: [],
      followedBy: [],
      schedule: ["start the cluster", ...tasks],
      replay,
    },
  };
}

function describeRuns(
  total: Totals,
  failed: readonly Counted[],
  options: FuzzOptions,
  io: CommandIo,
): FuzzResult {
  const { runs, answered, undecided } = total;
  const listed = failed
    .map((each) => describeFailure(each, options))
    .sort((one, other) => compareRows(one.row, other.row));
  const failures = listed.map((each) => each.failure);
  const [failure = null] = failures;
  const verdict = runVerdict(failure === null, undecided);

  const table = {
    rows: listed.map(({ row }) => row),
    details: failures.map((each) => ({ file: each.log, line: 1, text: failureText(each) })),
    runs,
    notes: [`${counted(runs, "run")} of whole servers, ${counted(answered, "answer")} to clients`],
  };
  const parts: OwnParts = {
    verdict,
    runs,
    violation: failure && { kind: failure.property, file: failure.log, line: 1 },
    document: { verdict, ...total, failure, ...(options.keepsGoing && { failures }) },
    ...(options.keepsGoing && { table }),
    textOf: (io) =>
      `${verdictWord(io, verdict)}  ${failure ? failureText(failure) : passText(total, options)}\n`,
  };
  return makeOwnResult(parts, io);
}

function failureText({ property, what, seed, story, log, replay }: Failure): string {
  return [
    `${nameAfterWords({ property, explanation: `With seed ${seed}, ${what}` })}\n`,
    ...story.slice(0, MAX_TIMELINE_LINES),
    ...(story.length > MAX_TIMELINE_LINES ? ["…"] : []),
    `\nThe whole run, with the logs of the servers: ${log}\nTo repeat it: ${keepWhole(replay)}`,
  ].join("\n");
}

function passText(summary: Totals, { isVerbose }: FuzzOptions): string {
  const { runs, answered, tracedRuns, checkedEvents, undecided } = summary;
  return [
    `nothing went wrong in ${counted(runs, "run")} of whole servers`,
    ...undecided.map((run) => `The history of ${run} is too large to check for linearizability.`),
    `Clients got ${counted(answered, "answer")}. The spec allows all ${counted(checkedEvents, "step")} of the ${counted(tracedRuns, "traced run")}.`,
    ...(isVerbose ? listAllCounts(summary) : [describeKinds(summary)]),
    ...listCounts(
      "Where the operator or a damaged disk left the contract of a host",
      summary.outside,
    ),
  ].join("\n");
}

function describeKinds({ tasks, faults }: Totals): string {
  const kindsOf = (counts: object) => counted(Object.keys(counts).length, "kind");
  return `The runs had ${kindsOf(tasks)} of operator's tasks, and ${kindsOf(faults)} of faults. --verbose lists them.`;
}

function listAllCounts({ tasks, operations, faults, outcomes, hardCases }: Totals): string[] {
  return [
    ...listCounts("The operator's tasks", tasks),
    ...listCounts("The operations that were drawn", operations),
    ...listCounts("The faults that occurred", faults),
    ...listCounts("What the servers did about them", outcomes),
    ...listCounts("The servers kept the contract of a host, also in these cases", hardCases),
  ];
}

/** A heading and its table, unless that is empty. */
function listCounts(heading: string, counts: Readonly<Record<string, number>>): string[] {
  const rows = Object.entries(counts).sort();
  if (rows.length === 0) return [];
  return [
    `${heading}:`,
    table(
      rows.map(([name, count]) => ["", `${count}`, name]),
      [1],
    ),
  ];
}
