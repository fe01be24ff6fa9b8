/** `lockstep fuzz --exec`: another Raft under random faults. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { BlockingPipe } from "../../fuzz/adapter/blocking-pipe.ts";
import {
  connectAdapter,
  type FuzzReport,
  replayReport,
  runAdapterCampaign,
} from "../../fuzz/adapter/campaign.ts";
import { ChildAdapter, type ChildOptions } from "../../fuzz/adapter/child.ts";
import { defaultRunsFor } from "../../fuzz/adapter/offers.ts";
import { AdapterError } from "../../fuzz/adapter/protocol.ts";
import { adapterParameters } from "../../fuzz/adapter/run.ts";
import { adapterRunner, type RunSummary } from "../../fuzz/adapter/runner.ts";
import { harmLines, reasonLines, type Story, storyText } from "../../fuzz/adapter/story.ts";
import type { Subject } from "../../fuzz/adapter/world.ts";
import type { Schedule } from "../../fuzz/sim/schedule.ts";
import { allowText } from "../check/allow.ts";
import { openAddress, temporaryReportPath } from "../check/open.ts";
import { badInput, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import { emptyPage, withTrace } from "../explore/page-text.ts";
import { outFolder, writeOut } from "../out-folder.ts";
import { LOCKSTEP, quoted } from "../quoted.ts";
import { collectYoungGarbage, tuneV8 } from "../tune-v8.ts";
import { execReport, withReports } from "./exec-reports.ts";
import { filesText, saveFailure, saveUnshrunk } from "./failure-files.ts";
import { FAILURE_FOLDER, type FuzzOptions } from "./options.ts";
import { type SearchSetup, withSearch } from "./search.ts";

/** Runs an adapter for as long as `use` needs it. An adapter that breaks the protocol is bad input. */
export async function withChild<Result>(
  child: ChildAdapter,
  isStrict: boolean,
  use: (subject: Subject) => Promise<Result>,
): Promise<Result> {
  try {
    return await use(await connectAdapter(child, isStrict ? "strict" : "safety"));
  } catch (error) {
    throw error instanceof AdapterError ? badInput(error.message) : error;
  } finally {
    await child.end();
  }
}

/** Writes a failure's files. `replayOf` gives the command that repeats it. */
export function saveStory(
  story: Story,
  folder: string,
  name: string,
  replayOf: (scheduleFile: string | null) => string,
  io: CommandIo,
) {
  const { schedule, trace, pictures: _pictures, drawing: _drawing, ...fields } = story;
  const files = saveFailure({ folder, replayOf, warn: io.stderr }, name, schedule, () => trace);
  // The command names the schedule.
  const text = `${storyText(story)}\n${filesText({ ...files, scheduleFile: null })}`;
  return { text, json: { ...fields, ...files } };
}

/** The explorer, which opens at the last move of a failure. */
function explorerPage(story: Story): string {
  const { property, explanation, diagnosis, drawing } = story;
  const failure = {
    title: property === "Scenario" ? explanation : `${property}: ${explanation}`,
    lines: [...harmLines(story), ...(diagnosis === null ? [] : [diagnosis]), ...reasonLines(story)],
  };
  return withTrace(emptyPage(), { name: "Your Raft", ...drawing, explanation: null, failure });
}

/** Shows a failure in the browser. */
export async function openStory(story: Story, io: CommandIo): Promise<void> {
  const file = temporaryReportPath();
  writeOut(file, explorerPage(story), "set TMPDIR to another folder");
  const isOpen = await openAddress(pathToFileURL(file).href, io.env);
  io.stderr(`page      ${file}${isOpen ? "" : " (open it in a browser)"}\n`);
}

/** Fuzzes the Raft behind a command, or repeats one schedule on it. */
export async function fuzzAdapter(
  command: string,
  options: FuzzOptions,
  schedule: Schedule | null,
  io: CommandIo,
): Promise<ExitCode> {
  const run = () => runAdapter(command, options, schedule, io);
  const { result, writeError } = await withReports(options, io, run, execReport);
  const [story] = result.report.failures;
  if (story === undefined) return writeError?.exitCode ?? EXIT.holds;
  if (options.opens) await openStory(story, io);
  return EXIT.violated;
}

async function runAdapter(
  command: string,
  options: FuzzOptions,
  schedule: Schedule | null,
  io: CommandIo,
) {
  const { out, seed, sizes, seconds, isStrict, allow } = options;
  tuneV8();
  if (out !== null) outFolder(out);
  const child = { command, env: { ...io.env }, seconds };
  const adapter = new ChildAdapter(child, await BlockingPipe.open());
  const report = await withChild(adapter, isStrict, (subject) =>
    schedule === null
      ? searchAdapter({ ...subject, allow }, child, options, io)
      : replayReport({ ...subject, allow }, schedule),
  );
  const replayOf = (written: string | null) => {
    const file = options.replay ?? written;
    const selection =
      file === null
        ? `--seed ${seed} --runs ${report.runs} --servers ${sizes.join(",")}`
        : `--replay ${quoted(file)}`;
    return execCommand(command, options, selection);
  };
  const [story] = report.failures;
  if (story === undefined) return { report, saved: undefined };
  const name = schedule ? "replayed" : `failure-seed-${story.seed}`;
  return { report, saved: saveStory(story, out ?? FAILURE_FOLDER, name, replayOf, io) };
}

function execCommand(command: string, { isStrict, allow }: FuzzOptions, rest: string): string {
  return `${LOCKSTEP} fuzz --exec ${quoted(command)}${isStrict ? " --strict" : ""}${allowText(allow)} ${rest}`;
}

function searchAdapter(
  subject: Subject,
  child: ChildOptions,
  options: FuzzOptions,
  io: CommandIo,
): Promise<FuzzReport> {
  const { out, sizes } = options;
  const { adapter: _, offers, ...judge } = subject;
  const runner = { repeatedSeed: options.seed, keepsTraces: out !== null };
  const setup: SearchSetup<RunSummary> = {
    fits: ({ adapter, parameters }) =>
      adapter !== undefined && (parameters.firstVoters === 0 || offers.members !== undefined),
    runner: adapterRunner(subject, runner),
    job: { kind: "adapter", child, judge, runner },
  };
  const runs = options.hasDefaultLength ? defaultRunsFor(offers) : options.runs;
  return withSearch({ ...options, runs }, setup, io, (search) =>
    runAdapterCampaign(subject, {
      ...search,
      parametersOf: adapterParameters(sizes, offers),
      harmMoves: options.harmMoves,
      onRun: (run, plan) => {
        if (run.story !== null) {
          const replayOf = (file: string | null) =>
            execCommand(child.command, options, `--replay ${quoted(file ?? "")}`);
          const output = { folder: out ?? FAILURE_FOLDER, replayOf, warn: io.stderr };
          saveUnshrunk(output, plan.seed, run.story.schedule);
          io.stderr(
            `It fails by ${run.story.property}. A shorter failure may come from another seed.\n`,
          );
        }
        search.onRun(run, plan);
        collectYoungGarbage();
        if (out === null || run.trace === null) return;
        writeOut(
          join(out, `seed-${plan.seed}.ndjson`),
          run.trace,
          "name another folder with --out",
        );
      },
    }),
  );
}
