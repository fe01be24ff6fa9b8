/** A campaign of `lockstep fuzz`, with its clock, its corpus folder, its workers and its files. */
import { explain, type Find, firstFailure, type Target } from "../../fuzz/sim/driver/campaign.ts";
import type { Schedule } from "../../fuzz/sim/schedule.ts";
import { Corpus } from "../../fuzz/sim/search/corpus.ts";
import type { Plan, SearchedRun } from "../../fuzz/sim/search/search.ts";
import type { CommandIo } from "../command.ts";
import { counted } from "../progress.ts";
import { CorpusFolder } from "./corpus-folder.ts";
import {
  type Evidence,
  failureOutput,
  saveFailure,
  saveUnshrunk,
  type Unshrunk,
} from "./failure-files.ts";
import type { FuzzOptions } from "./options.ts";
import type { Job } from "./worker.ts";
import { WorkerProcess } from "./worker-process.ts";

/** What the command needs of a Raft, besides its target. */
export interface Setup<Run extends SearchedRun, Found, Counterexample> {
  readonly target: Target<Run, Found>;
  /** What another process needs to make the same runs. */
  readonly job: Job;
  /** Whether a schedule of the corpus is for this kind of Raft. */
  fits(schedule: Schedule): boolean;
  onRun?(run: Run, plan: Plan): void;
  findOf(found: Found): Find<Counterexample> & Unshrunk;
  /** The command that repeats a failure, from this file or else by its seed. */
  replayOf(scheduleFile: string | null, found: Found): string;
}

const PROGRESS_EVERY_RUNS = 100;
/** A search with `--for` reports and saves its corpus so often. A kill loses no more than that. */
const CHECKPOINT_MILLISECONDS = 30_000;

/** Searches until a run fails. The failure is saved at once, and again when it is shrunk. */
export async function runSavedCampaign<
  Run extends SearchedRun,
  Found,
  Counterexample extends Evidence,
>(setup: Setup<Run, Found, Counterexample>, options: FuzzOptions, io: CommandIo) {
  const { found, ...searched } = await searchWith(setup, options, io);
  if (found === null) return { ...searched, failure: null };
  const output = failureOutput(options, io, (file) => setup.replayOf(file, found));
  const find = setup.findOf(found);
  saveUnshrunk(output, find);
  const counterexample = await explain(find, setup.target.clusterOf);
  const files = saveFailure(output, `failure-seed-${counterexample.seed}`, counterexample);
  return { ...searched, failure: { counterexample, files } };
}

/** Makes the runs, until the target gives a failure or ends the search. */
export async function searchWith<Run extends SearchedRun, Found>(
  { target, fits, job, ...setup }: Omit<Setup<Run, Found, unknown>, "findOf" | "replayOf">,
  options: FuzzOptions,
  io: CommandIo,
  corpus = new Corpus(),
) {
  const { seed, runs, sizes, duration } = options;
  const started = performance.now();
  const folder = options.corpus === null ? null : new CorpusFolder(options.corpus, io.stderr);
  const earlier =
    folder?.read((each) => sizes.includes(each.parameters.servers) && fits(each)) ?? [];
  const save = () => folder?.save(corpus);
  // One worker would gain nothing, so this process then makes the runs itself.
  const workerCount = options.workers > 1 ? options.workers : 0;
  const workers = Array.from({ length: workerCount }, () => new WorkerProcess<Run>(job));
  const closeWorkers = () => {
    for (const worker of workers) worker.close();
  };
  let lastCheckpoint = started;
  const onRun = (result: Run, plan: Plan) => {
    setup.onRun?.(result, plan);
    // The runs come in the order of their seeds, also with several workers.
    const done = plan.seed - seed + 1;
    const now = performance.now();
    // If a failure ends the search, the workers are not needed any more. A run that made
    // exactly the moves of its start has repeated that schedule, which the folder must know to
    // prune it.
    if (result.hasFailed && !plan.keepsGoing) closeWorkers();
    if (!result.hasFailed && result.moves.length === plan.start.moves.length)
      folder?.noteRepeated(plan.start, done);
    // Without a duration, progress is reported by runs. With one, it is reported at each
    // checkpoint.
    if (duration === null && done % PROGRESS_EVERY_RUNS === 0)
      io.stderr(`${done} of ${counted(earlier.length + runs, "run")}\n`);
    if (now - lastCheckpoint < CHECKPOINT_MILLISECONDS) return;
    lastCheckpoint = now;
    save();
    if (duration === null) return;
    const time = `${Math.round((now - started) / 1000)} of ${duration} s`;
    io.stderr(`${time}: ${counted(done, "run")}, ${counted(corpus.features, "feature")}\n`);
  };
  // A signal ends the process by `exit`.
  process.on("exit", save);
  try {
    const found = await firstFailure(target, {
      seed,
      runs,
      corpus,
      earlier,
      onRun,
      runners: workerCount === 0 ? [target.runner] : workers.map((worker) => worker.run),
      isOver: () => duration !== null && performance.now() - started >= 1000 * duration,
    });
    return { found, features: corpus.features, milliseconds: performance.now() - started };
  } finally {
    process.off("exit", save);
    closeWorkers();
    save();
  }
}
