/** The failures of runs of nodes, in words. */

import { type ReportedFailure, replaceSection } from "../../../trace-check/index.ts";
import type { CheckedRun } from "../../fuzz/maelstrom/campaign.ts";
import { nameAfterWords } from "../../fuzz/moves/report.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { allowText } from "../check/allow.ts";
import { LOCKSTEP, quoted, quotedAll } from "../quoted.ts";
import { describeReplay, type Replay } from "./maelstrom-replay.ts";

/** The parts of a `NodeRuns` that these texts need. */
interface FailedRuns {
  readonly runs: readonly CheckedRun[];
  readonly lab: object | null;
  readonly replays: readonly Replay[];
  readonly allow: readonly string[];
  readonly args: readonly string[];
  readonly isInterrupted: boolean;
  readonly isVerbose?: boolean;
}

export const CHECKERS = ["messages", "answers", "progress"] as const;

/** What a node did, with the end of its standard error. */
export function nodeFaultText(fault: NonNullable<CheckedRun["nodeFault"]>): string {
  const { kind, message, server, stderr, stderrFile } = fault;
  if (kind === "KeepsInterface" || kind === "SnapshotMatchesLog") return `${message}.`;
  if (stderr === "") return `${message}.\n${server} wrote nothing to standard error.`;
  return `${message}.\n${kind === "NeverRaces" ? "From" : "The end of"} ${stderrFile}:\n${stderr.replace(/^/gm, "  ")}`;
}

/** The commands that check the files of a run again. */
export function checkCommands({ traceFile, historyFile }: CheckedRun, allow: readonly string[]) {
  return {
    messages: keepWhole(`${LOCKSTEP} check${allowText(allow)} ${quoted(traceFile)}`),
    answers: keepWhole(`${LOCKSTEP} check --history ${quoted(historyFile)}`),
  };
}

/** The first failure of each kind. An undecided run is listed too, with the reason. */
export function failuresOf(result: FailedRuns): readonly ReportedFailure[] {
  const first = new Map<string, ReportedFailure>();
  for (const run of result.runs) {
    for (const failure of [...listViolations(run, result), ...listUndecided(run, result)]) {
      if (!first.has(failure.kind)) first.set(failure.kind, addReplays(failure, result));
    }
  }
  if (result.isInterrupted && first.size === 0) {
    const title = "the runs were interrupted";
    return [{ kind: "interrupted", title, file: "", line: 0, text: "The runs were interrupted." }];
  }
  return [...first.values()];
}

function addReplays(failure: ReportedFailure, { replays }: FailedRuns): ReportedFailure {
  const own = replays.filter((replay) => replay.failure === failure.kind);
  return { ...failure, text: [failure.text.trimEnd(), ...own.map(describeReplay)].join("\n") };
}

function* listViolations(run: CheckedRun, result: FailedRuns): Iterable<ReportedFailure> {
  const { lab, allow, isVerbose } = result;
  const { nodeFault, messages, answers, progress, folder, traceFile, historyFile } = run;
  const check = checkCommands(run, allow);

  if (nodeFault !== null) {
    const { kind, message, stderrFile } = nodeFault;
    const text = nameAfterWords({ property: kind, explanation: nodeFaultText(nodeFault) });
    yield { kind, title: `${kind}: ${message}`, file: stderrFile, line: 0, text };
  }
  if (messages.failure !== null) {
    const { title, text: fullText, line } = messages.failure;
    const report = isVerbose ? fullText : (messages.shortText ?? fullText);
    const text = [
      // The user has written no logger.
      replaceSection(report, "or logged", () => otherCauses(run, lab !== null)).trimEnd(),
      `timeline  ${check.messages} --open`,
    ].join("\n");
    yield { kind: messages.rule ?? "messages", title, file: traceFile, line, text };
  }
  if (answers.verdict === "violated") {
    const title = "the answers are not linearizable";
    const text = `The answers of ${folder} are not linearizable:\n${answers.explanation}\nagain     ${check.answers}`;
    yield { kind: "Linearizable", title, file: historyFile, line: 0, text };
  }
  if (progress.verdict === "violated") {
    const title = "the cluster made no progress";
    const text = `${folder} made no progress:\n${progress.explanation}.`;
    yield { kind: "Progress", title, file: traceFile, line: 0, text };
  }
}

function* listUndecided(run: CheckedRun, { args }: FailedRuns): Iterable<ReportedFailure> {
  for (const checker of CHECKERS) {
    const { verdict, explanation } = run[checker];
    const isUnread = checker === "messages" && run.messages.isUnread;
    // A node's fault ends the run early, which explains an undecided verdict. It does not explain
    // messages that were sent and cannot be read.
    const isByEarlyEnd = run.nodeFault !== null && !(isUnread && run.sent > 0);
    if (verdict !== "undecided" || isByEarlyEnd) continue;

    const title = isUnread ? "the messages cannot be read" : `no verdict on the ${checker}`;
    const retry = isUnread ? retryLines(run, args) : [];
    const text = [`In ${run.folder}, ${title}:`, explanation, ...retry].join("\n");
    yield { kind: `undecided ${checker}`, title, file: run.traceFile, line: 0, text };
  }
}

/** The command with a `--read` for each field that was not found. Empty if nothing fits. */
function retryLines(
  { reading: { proposals }, messages, traceFile }: CheckedRun,
  args: readonly string[],
): string[] {
  if (proposals.length === 0) return [];
  const words = [...args, ...proposals.flatMap((text) => ["--read", text])];
  return [
    `If these guesses are right, run: ${keepWhole(`${LOCKSTEP} fuzz ${quotedAll(words)}`)}`,
    // A new search may not meet the failure again. The kept trace was written with the guesses.
    ...(messages.guessedRule !== undefined
      ? [`To see that failure now, run: ${keepWhole(`${LOCKSTEP} check ${quoted(traceFile)}`)}`]
      : []),
  ];
}

/** How a correct node can look as if it broke a rule. */
function otherCauses({ faults, messages }: CheckedRun, isLab: boolean): string {
  const misread = 'Lockstep may have misread a field. Compare the lines "read" with your code.';
  const noDisk = "A node that does not store its state must not run with --restarts.";
  const promise =
    "If a reply acknowledges more entries than its request has, add --read matchIndex=PATH.";
  const causes = [
    misread,
    ...(messages.rule === "IsCommitted" ? [promise] : []),
    ...(faults.restart > 0 && !isLab ? [noDisk] : []),
  ];
  return `  or         ${causes.join(`\n${" ".repeat(13)}`)}`;
}
