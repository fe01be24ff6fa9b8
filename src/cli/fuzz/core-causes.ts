/** `lockstep fuzz --keep-going` on our own core: the search, its rows and their files. */
import type { Divergence } from "../../../trace-check/index.ts";
import type { Grouping } from "../../fuzz/engine/causes.ts";
import { type CauseKind, type CauseRow, compareRows, summarize } from "../../fuzz/engine/table.ts";
import { explain } from "../../fuzz/moves/shrink/explain.ts";
import { type FailedRun, kindOf } from "../../fuzz/targets/core/core-failure.ts";
import type { CoreRun } from "../../fuzz/targets/core/core-runner.ts";
import type { CommandIo } from "../command.ts";
import { type Setup, searchWith } from "./campaign.ts";
import type { CauseTable } from "./cause-reports.ts";
import { coreFindOf, type ReportedFailure } from "./failure.ts";
import { failureOutput, saveFailure, saveUnshrunk } from "./failure-files.ts";
import type { FuzzOptions } from "./options.ts";
import { coreFailureText, locateViolation } from "./report.ts";
import { keepGoing } from "./search.ts";
import { findStaleCopy } from "./stale-copies.ts";

type Found = FailedRun<Divergence>;

const MILLISECONDS_FOR_A_CAUSE = 5000;

/** Any other failure is a broken rule. */
const KINDS: readonly (readonly [CauseKind, readonly string[]])[] = [
  [
    "harm",
    [
      "Linearizability",
      "AcknowledgedNeverLost",
      "StateMachinesEqual",
      "StateMachineSafety",
      "AppliedEntriesAgree",
      "ElectionSafety",
      "LeaderCompleteness",
      "ReadsSeeWhatWasCommitted",
    ],
  ],
  ["crash", ["CoreNeverThrows", "EndsInTime"]],
  ["stall", ["Liveness", "AnswersInTime", "ReadsAreServed", "LeadersStay"]],
];

/** Searches for all causes. Each is saved when it is first seen, and again when it is shrunk. */
export async function listCoreCauses(
  setup: Omit<Setup<CoreRun<Divergence>, Found, unknown>, "findOf">,
  options: FuzzOptions,
  io: CommandIo,
) {
  const outputFor = (found: Found) =>
    failureOutput(options, io, (file) => setup.replayOf(file, found));
  const grouping: Grouping<Found> = {
    identify: (found) => {
      const key = kindOf(found) ?? "";
      // A run in virtual time has no schedule yet, and may get none.
      const length = found.schedules[0]?.moves.length ?? Number.MAX_SAFE_INTEGER;
      return { key, property: key, after: [], length };
    },
    millisecondsForEach: MILLISECONDS_FOR_A_CAUSE,
    onNew: (found) =>
      saveUnshrunk(outputFor(found), coreFindOf(found, options.forgotten), "The search continues."),
  };

  return await keepGoing(grouping, options, async (causes) => {
    const { milliseconds } = await searchWith({ ...setup, causes }, options, io);
    const { groups, deadline } = causes;
    if (groups.length > 0 && !deadline.isAborted)
      io.stderr("Shrinking each failure. Ctrl-C prints the table now.\n");

    const saved = [];
    for (const [done, { example, count }] of groups.entries()) {
      const find = coreFindOf(
        example,
        options.forgotten,
        deadline.share(1 / (groups.length - done)),
      );
      const counterexample = await explain(find, setup.target.planner.clusterOf);
      const files = saveFailure(outputFor(example), `failure-seed-${example.seed}`, counterexample);
      saved.push({ counterexample, files, count });
    }
    return { milliseconds, saved };
  });
}

/** The rows of the table, and the failures in the same order. */
export function tabulate(
  counted: readonly { readonly failure: ReportedFailure; readonly count: number }[],
  io: CommandIo,
): Pick<CauseTable, "rows" | "details"> & { readonly failures: readonly ReportedFailure[] } {
  const listed = counted
    .map(({ failure, count }) => ({ failure, row: describeRow(failure, count) }))
    .sort((one, other) => compareRows(one.row, other.row));
  const failures = listed.map(({ failure }) => failure);
  const details = failures.map((each) => ({
    ...locateViolation(each),
    text: coreFailureText(each, { ...io, color: false }, { isVerbose: true }),
  }));
  return { rows: listed.map(({ row }) => row), details, failures };
}

function describeRow(failure: ReportedFailure, count: number): CauseRow {
  const { explanation, check, moves, replay } = failure;
  const [step] = check?.divergences ?? [];
  const property = failure.property ?? `a wrong step of ${step?.action ?? "the spec"}`;
  const [kind = "rule"] = KINDS.find(([, properties]) => properties.includes(property)) ?? [];
  return {
    kind: findStaleCopy(failure) === null ? kind : "question",
    property,
    count,
    summary: summarize(explanation ?? step?.did ?? ""),
    harm: null,
    harmIsUnknown: true,
    alsoBroken: [],
    followedBy: [],
    schedule: failure.scheduleFile === null ? [`the run of seed ${failure.seed}`] : moves,
    replay,
  };
}
