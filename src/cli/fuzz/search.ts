/** Gives a search its clock, its corpus folder and its worker processes. */
import type { Schedule } from "../../fuzz/sim/schedule.ts";
import { Corpus } from "../../fuzz/sim/search/corpus.ts";
import type { Outcome, Runner, SearchOptions } from "../../fuzz/sim/search/search.ts";
import type { CommandIo } from "../command.ts";
import { counted } from "../progress.ts";
import { CorpusFolder } from "./corpus-folder.ts";
import type { FuzzOptions } from "./options.ts";
import type { Job } from "./worker.ts";
import { WorkerProcess } from "./worker-process.ts";

export interface SearchSetup<Result> {
  /** Whether a schedule of the corpus is for this kind of Raft. */
  fits(schedule: Schedule): boolean;
  /** Makes runs in this process. */
  readonly runner: Runner<Result>;
  /** Tells another process how to make the same runs. */
  readonly job: Job;
}

export type Search<Result extends Outcome> = Omit<SearchOptions<Result>, "clusterOf">;

const PROGRESS_EVERY_RUNS = 100;
/** A search with `--for` reports and saves its corpus so often. A kill loses no more than that. */
const CHECKPOINT_MILLISECONDS = 30_000;

/** Sets up the search that the options ask for. `use` must call its `onRun` for each run. */
export async function withSearch<Result extends Outcome, Report>(
  options: FuzzOptions,
  { fits, runner, job }: SearchSetup<Result>,
  io: CommandIo,
  use: (search: Search<Result>) => Promise<Report>,
): Promise<Report> {
  const { seed, runs, sizes, duration } = options;
  const started = performance.now();
  const corpus = new Corpus();
  const folder = options.corpus === null ? null : new CorpusFolder(options.corpus, io.stderr);
  const earlier =
    folder?.read((each) => sizes.includes(each.parameters.servers) && fits(each)) ?? [];
  const save = () => folder?.save(corpus);
  const workerCount = options.workers > 1 ? options.workers : 0;
  const workers = Array.from({ length: workerCount }, () => new WorkerProcess<Result>(job));
  const closeWorkers = () => {
    for (const worker of workers) worker.close();
  };
  let checkpoint = started;
  const onRun: Search<Result>["onRun"] = (result, plan) => {
    const done = plan.seed - seed + 1;
    const now = performance.now();
    if (result.hasFailed) closeWorkers();
    else if (result.moves.length === plan.start.moves.length)
      folder?.noteRepeated(plan.start, done);
    if (duration === null && done % PROGRESS_EVERY_RUNS === 0)
      io.stderr(`${done} of ${counted(earlier.length + runs, "run")}\n`);
    if (now - checkpoint < CHECKPOINT_MILLISECONDS) return;
    checkpoint = now;
    save();
    if (duration === null) return;
    const time = `${Math.round((now - started) / 1000)} of ${duration} s`;
    io.stderr(`${time}: ${counted(done, "run")}, ${counted(corpus.features, "feature")}\n`);
  };
  // A signal ends the process by `exit`.
  process.on("exit", save);
  try {
    return await use({
      seed,
      runs,
      corpus,
      earlier,
      onRun,
      runners: workerCount === 0 ? [runner] : workers.map((worker) => worker.run),
      isOver: () => duration !== null && performance.now() - started >= 1000 * duration,
    });
  } finally {
    process.off("exit", save);
    closeWorkers();
    save();
  }
}
