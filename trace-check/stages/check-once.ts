/** The ordinary check. A trace that passes needs no other. */
import type { Checked, ChecksOptions, Found } from "../checks/checked.ts";
import { checkHarm, checkInHindsight, checkRules } from "../checks/checks.ts";
import type { Execution } from "../read/execution.ts";
import type { Work } from "../read/files/work.ts";
import { surveyEntries } from "../survey/entries.ts";
import { type LineSurvey, surveyLines } from "../survey/lines.ts";
import type { Settled } from "../survey/numbering.ts";
import type { Progress } from "./progress.ts";

export interface FirstCheck {
  /** Whether it has found harm, a broken rule or an invalid line. */
  readonly hasStopped: boolean;
  readonly lines: LineSurvey;
  /** The options, with the entries and the numbering that the search has got. */
  readonly informed: ChecksOptions;
  /** What the rules, the search and the kernel have found. */
  readonly checked: Checked;
  /** Harm in applied commands that the kernel has not compared. */
  readonly inHindsight: readonly Found[];
  /** Harm after a late start, if the logger has left out nothing. */
  readonly afterLateStart: readonly Found[];
}

/** @param adopted the numbering, if trials have shown that it is not the usual one */
export function* checkOnce(
  execution: Execution,
  options: ChecksOptions,
  progress?: Progress,
  adopted?: Settled,
): Work<FirstCheck> {
  // The search needs to know the start, the numbering, and the entries that only later lines log.
  progress?.begin("surveying the lines");
  const lines = yield* surveyLines(execution, adopted);
  const learned = yield* surveyEntries(execution);
  const informed = { ...options, learned, fromZero: adopted?.fromZero };

  progress?.begin("checking the lines");
  const { numbering, wireStart, slips } = lines;
  const found = yield* checkRules(execution, { ...informed, lateQuestion: wireStart.question });
  const ofNumbering = numbering.listNotes(found.part.isCertified === true);
  const checked = { ...found, notes: [...slips.notes, ...ofNumbering, ...found.notes] };

  const seeksHarm = options.effort.has("harm");
  const inHindsight = seeksHarm ? yield* checkInHindsight(execution, checked) : [];
  const hasFault = [...checked.findings, ...inHindsight].some(({ kind }) => kind !== "certificate");

  // After a late start, the search may stop without a finding. Only harm is then left to find.
  const afterLateStart =
    seeksHarm && !hasFault ? yield* checkHarm(execution, { lines, omissions: null }, checked) : [];
  const hasStopped = hasFault || afterLateStart.length > 0;
  return { hasStopped, lines, informed, checked, inHindsight, afterLateStart };
}
