/** `lockstep fuzz --exec --keep-going`: the search, its rows and their files. */
import type { AdapterTarget, FuzzReport } from "../../fuzz/targets/adapter/search/campaign.ts";
import { describeQuestion } from "../../fuzz/targets/adapter/search/cause-rows.ts";
import { groupFailures, SkippingTarget } from "../../fuzz/targets/adapter/search/keep-going.ts";
import type { RunSummary } from "../../fuzz/targets/adapter/search/runner.ts";
import type { Subject } from "../../fuzz/targets/adapter/world/world.ts";
import type { CommandIo } from "../command.ts";
import { type Setup, searchWith } from "./campaign.ts";
import { beginExplaining } from "./exec-time.ts";
import { failureOutput, saveFailure, saveUnshrunk } from "./failure-files.ts";
import type { FuzzOptions } from "./options.ts";
import { keepGoing } from "./search.ts";

interface CauseSetup
  extends Pick<Setup<RunSummary, never, never>, "job" | "fits" | "onRun" | "describeSoFar"> {
  readonly target: AdapterTarget;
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
  const search = new SkippingTarget(target);
  const grouping = groupFailures((failure, runs) => {
    const unshrunk = { ...failure, seed: options.seed + runs - 1 };
    saveUnshrunk(outputAfter(runs), unshrunk, "The search continues.");
  });

  return await keepGoing(grouping, options, async (found) => {
    await searchWith({ ...setup, target: search, causes: found }, options, io).catch(
      (error: unknown) => search.endWith(error),
    );

    if (search.hasFailed && !found.deadline.isAborted)
      io.stderr(
        "Shrinking each failure, and searching for its harm. Ctrl-C prints the table now.\n",
      );
    const { deadline, groups } = found;
    const limited = beginExplaining({ ...subject, deadline }, options, io, groups.length);
    const listed = await search.explain(limited, found, options.harmMoves);
    const report = target.reportOf(listed.map(({ counterexample }) => counterexample));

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
    const whole: FuzzReport = { ...report, notes: [...report.notes, ...search.notes], causes };
    return {
      report: whole,
      failures,
      limited,
    };
  });
}
