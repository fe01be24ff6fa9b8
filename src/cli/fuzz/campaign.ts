/** The search of a target that has moves, with its corpus folder and the files of its failure. */

import type { MoveTarget, Plan, SearchedRun } from "../../fuzz/moves/planner.ts";
import type { Schedule } from "../../fuzz/moves/schedule.ts";
import { explain, type Find } from "../../fuzz/moves/shrink/explain.ts";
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
import { runSearch, type Search } from "./search.ts";

/** What the command needs of a Raft, besides its target. */
export interface Setup<Run extends SearchedRun, Found, Counterexample>
  extends Search<Plan, Run, Found> {
  readonly target: MoveTarget<Run, Found>;
  /** Whether a schedule of the corpus is for this kind of Raft. */
  fits(schedule: Schedule): boolean;
  findOf(found: Found): Find<Counterexample> & Unshrunk;
  /** The command that repeats a failure, from this file or else by its seed. */
  replayOf(scheduleFile: string | null, found: Found): string;
}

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
  const counterexample = await explain(find, setup.target.planner.clusterOf);
  const files = saveFailure(output, `failure-seed-${counterexample.seed}`, counterexample);
  return { ...searched, failure: { counterexample, files } };
}

/** Makes the runs, until the target gives a failure or ends the search. */
export async function searchWith<Run extends SearchedRun, Found>(
  setup: Omit<Setup<Run, Found, unknown>, "findOf" | "replayOf">,
  options: FuzzOptions,
  io: CommandIo,
) {
  const { planner } = setup.target;
  const started = performance.now();
  const folder = options.corpus === null ? null : new CorpusFolder(options.corpus, io.stderr);
  planner.earlier =
    folder?.read((each) => options.sizes.includes(each.parameters.servers) && setup.fits(each)) ??
    [];

  const save = () => folder?.save(planner.corpus);
  const checkpoint = () => {
    save();
    return counted(planner.corpus.features, "feature");
  };
  const onRun = (run: Run, plan: Plan, made: number) => {
    setup.onRun?.(run, plan, made);
    // The folder may remove a schedule only after a run has made all its moves.
    if (!run.hasFailed && run.moves.length === plan.start.moves.length)
      folder?.noteRepeated(plan.start, made);
  };

  // A signal ends the process by `exit`.
  process.on("exit", save);
  try {
    const runs = planner.earlier.length + options.runs;
    const found = await runSearch({ ...setup, onRun, checkpoint }, { ...options, runs }, io);
    return { found, milliseconds: performance.now() - started };
  } finally {
    process.off("exit", save);
    save();
  }
}
