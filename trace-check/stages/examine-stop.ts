/** What may excuse the line at which a check has stopped, and what the later lines show. */
import type { Checked, ChecksOptions } from "../checks/checked.ts";
import { checkBehindGuess, checkHarm } from "../checks/checks.ts";
import { type Execution, openExecution } from "../read/execution.ts";
import type { Work } from "../read/files/work.ts";
import { EFFORT, limitEffort } from "../survey/effort.ts";
import { doubtJoinedRuns } from "../survey/joined-runs.ts";
import { surveyOmissions } from "../survey/omissions.ts";
import { exceptAmongKnown } from "../verdict/findings.ts";
import type { FirstCheck } from "./check-once.ts";

/** Adds the unknowns and the later findings. @param check for a part of the trace that may be a run of its own */
export function* examineStop(
  execution: Execution,
  options: ChecksOptions,
  { lines, checked, inHindsight, afterLateStart }: FirstCheck,
  check: (run: Execution, options: ChecksOptions) => Work<Checked>,
): Work<Checked> {
  const { effort, isSimulated } = options;

  // Survey all lines for a slip of the logger, and for several runs in one file.
  const omissions = effort.has("slips") ? yield* surveyOmissions(execution, lines, options) : null;
  const files = isSimulated ? [] : (omissions?.files ?? []);
  const joined = yield* doubtJoinedRuns(files, function* (run) {
    const alone = yield* check(openExecution(run), limitEffort(options, EFFORT.faultsAsLogged));
    return alone.findings.length === 0;
  });
  const ofLogger = (omissions?.unknowns ?? []).map(exceptAmongKnown);

  // Check on to the last line, without a guess: the rules for messages, and harm.
  const ofMessages = yield* checkBehindGuess(execution, lines, options, checked);
  const harm = effort.has("harm") ? yield* checkHarm(execution, { lines, omissions }, checked) : [];
  const later =
    ofMessages[0]?.kind === "rule" ? [...ofMessages, ...harm] : [...harm, ...ofMessages];

  // Harm that shows only in a log which may be a tail must still get its question.
  const ofTails = afterLateStart
    .filter((it) => omissions?.tails.askAbout(it))
    .map(({ isAmongKnown, ...it }) => it);

  return {
    ...checked,
    findings: [...checked.findings, ...inHindsight, ...later, ...ofTails],
    unknowns: [...lines.numbering.unknowns, ...joined, ...lines.unknowns, ...ofLogger],
  };
}
