/** `lockstep fuzz --exec --keep-going`: the search, with its time limit, Ctrl-C and its files. */
import type { adapterTarget } from "../../fuzz/adapter/campaign.ts";
import { describeQuestion } from "../../fuzz/adapter/cause-rows.ts";
import { CauseSearch } from "../../fuzz/adapter/keep-going.ts";
import type { RunSummary } from "../../fuzz/adapter/runner.ts";
import type { Subject } from "../../fuzz/adapter/world.ts";
import { Deadline } from "../../fuzz/causes/deadline.ts";
import { Corpus } from "../../fuzz/sim/search/corpus.ts";
import type { CommandIo } from "../command.ts";
import { type Interruption, interruption } from "../signals.ts";
import { type Setup, searchWith } from "./campaign.ts";
import { failureOutput, saveFailure, saveUnshrunk } from "./failure-files.ts";
import type { FuzzOptions } from "./options.ts";

interface CauseSetup extends Pick<Setup<RunSummary, never, never>, "job" | "fits" | "onRun"> {
  readonly target: ReturnType<typeof adapterTarget>;
  /** The command that repeats a failure, from this file or else by so many runs. */
  replayOf(scheduleFile: string | null, runs: number): string;
}

/** Searches for all causes. Each is saved when it is first seen, and again when it is shrunk. */
export async function listAdapterCauses(
  subject: Subject,
  { target, replayOf, ...setup }: CauseSetup,
  options: FuzzOptions,
  io: CommandIo,
) {
  const outputAfter = (runs: number) => failureOutput(options, io, (file) => replayOf(file, runs));
  const stop = new AbortController();
  const deadline = new Deadline(1000 * (options.duration ?? Infinity), stop.signal);

  // Before the first failure, Ctrl-C ends the command as usual, so that it cannot give a pass.
  let ctrlC: Interruption | undefined;
  const search = new CauseSearch(target, deadline, (failure, runs) => {
    ctrlC ??= interruption(() => stop.abort());
    const unshrunk = { ...failure, seed: options.seed + runs - 1 };
    saveUnshrunk(outputAfter(runs), unshrunk, "The search continues.");
  });

  try {
    const corpus = new Corpus();
    await searchWith({ ...setup, target: search }, options, io, corpus).catch((error: unknown) => {
      // Ctrl-C ends the workers too.
      if (!stop.signal.aborted) search.endWith(error);
    });

    if (search.hasFailed && !stop.signal.aborted)
      io.stderr(
        "Shrinking each failure, and searching for its harm. Ctrl-C prints the table now.\n",
      );
    const listed = await search.explain(subject, options.harmMoves);
    const report = target.reportOf(
      listed.map(({ counterexample }) => counterexample),
      corpus.features,
    );

    const failures = listed.map((each) => {
      const name = `failure-${each.row.property.replaceAll(/\W+/g, "-")}`;
      return { ...each, files: saveFailure(outputAfter(report.runs), name, each.counterexample) };
    });
    const causes = [
      ...failures.map(({ row, files }) => ({ ...row, replay: files.replay })),
      ...search.questions.map(({ text, count, runs }) =>
        describeQuestion(text, count, replayOf(null, runs)),
      ),
    ];
    return { report: { ...report, notes: [...report.notes, ...search.notes], causes }, failures };
  } finally {
    ctrlC?.end();
  }
}
