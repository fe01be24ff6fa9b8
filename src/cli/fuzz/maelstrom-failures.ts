/** The failures of runs of nodes, in words. */
import type { ReportedFailure } from "../../../trace-check/index.ts";
import type { CheckedRun } from "../../fuzz/maelstrom/campaign.ts";
import { allowText } from "../check/allow.ts";
import { LOCKSTEP, quoted, quotedAll } from "../quoted.ts";
import { describeReplay, type Replay } from "./maelstrom-replay.ts";

/** The parts of a `MaelstromResult` that these texts need. */
interface FailedRuns {
  readonly runs: readonly CheckedRun[];
  readonly lab: object | null;
  readonly replays: readonly Replay[];
  readonly allow: readonly string[];
  readonly args: readonly string[];
  readonly isInterrupted: boolean;
}

export const CHECKERS = ["messages", "answers", "progress"] as const;

/**
 * The section "or logged" of a failure, as trace-check/report/formats lays it out. The user has written
 * no logger, so `otherCauses` takes its place.
 */
const ADVICE_FOR_LOGGERS = /^ {2}or logged .*(?:\n {13}.*)*/m;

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
    messages: `${LOCKSTEP} check${allowText(allow)} ${quoted(traceFile)}`,
    answers: `${LOCKSTEP} check --history ${quoted(historyFile)}`,
  };
}

/** The first failure of each kind. An undecided run is listed too, with the reason. */
export function failuresOf({
  runs,
  lab,
  replays,
  allow,
  args,
  isInterrupted,
}: FailedRuns): readonly ReportedFailure[] {
  const first = new Map<string, ReportedFailure>();
  for (const run of runs) {
    const { nodeFault, messages, folder, traceFile, historyFile } = run;
    const check = checkCommands(run, allow);
    const add = (kind: string, title: string, file: string, text: string, line = 0) => {
      const replay = replays.filter(({ failure }) => failure === kind).map(describeReplay);
      const whole = [text.trimEnd(), ...replay].join("\n");
      if (!first.has(kind)) first.set(kind, { kind, title, file, line, text: whole });
    };
    if (nodeFault !== null) {
      const { kind, message, stderrFile } = nodeFault;
      add(kind, `${kind}: ${message}`, stderrFile, `${kind}: ${nodeFaultText(nodeFault)}`);
    }
    if (messages.failure !== null) {
      const { title, text, line } = messages.failure;
      const whole = [
        `The messages of ${folder} break a rule:`,
        text.replace(ADVICE_FOR_LOGGERS, () => otherCauses(run, lab !== null)).trimEnd(),
        `timeline  ${check.messages} --open`,
      ].join("\n");
      add(messages.rule ?? "messages", title, traceFile, whole, line);
    }
    if (run.answers.verdict === "violated") {
      const text = `The answers of ${folder} are not linearizable:\n${run.answers.explanation}\nagain     ${check.answers}`;
      add("Linearizable", "the answers are not linearizable", historyFile, text);
    }
    if (run.progress.verdict === "violated") {
      const text = `${folder} made no progress:\n${run.progress.explanation}.`;
      add("Progress", "the cluster made no progress", traceFile, text);
    }
    for (const checker of CHECKERS) {
      const { verdict, explanation } = run[checker];
      const isUnread = checker === "messages" && messages.isUnread;
      // A node's fault ends the run early, which explains an undecided verdict. It does not explain
      // messages that were sent and cannot be read.
      const isByEarlyEnd = nodeFault !== null && !(isUnread && run.sent > 0);
      if (verdict !== "undecided" || isByEarlyEnd) continue;
      const title = isUnread ? "the messages cannot be read" : `no verdict on the ${checker}`;
      const retry = isUnread ? retryLines(run, args) : [];
      const text = [`In ${folder}, ${title}:`, explanation, ...retry].join("\n");
      add(`undecided ${checker}`, title, traceFile, text);
    }
  }
  if (isInterrupted && first.size === 0) {
    const title = "the runs were interrupted";
    return [{ kind: "interrupted", title, file: "", line: 0, text: "The runs were interrupted." }];
  }
  return [...first.values()];
}

/** The command with a `--read` for each field that was not found. Empty if nothing fits. */
function retryLines(
  { reading: { proposals }, messages, traceFile }: CheckedRun,
  args: readonly string[],
): string[] {
  if (proposals.length === 0) return [];
  const words = [...args, ...proposals.flatMap((text) => ["--read", text])];
  return [
    `If these guesses are right, run: ${LOCKSTEP} fuzz ${quotedAll(words)}`,
    // A new search may not meet the failure again. The kept trace was written with the guesses.
    ...(messages.explanation.includes("of the trace would break")
      ? [`To see that failure now, run: ${LOCKSTEP} check ${quoted(traceFile)}`]
      : []),
  ];
}

/** How a correct node can look as if it broke a rule. */
function otherCauses({ faults, messages }: CheckedRun, isLab: boolean): string {
  const misread = 'Lockstep may have misread a field. Compare the lines "read" with your code.';
  const noDisk = "A node that does not store its state must not run with --restarts.";
  const promise = "If a reply promises more than its request shows, add --read matchIndex=PATH.";
  const causes = [
    misread,
    ...(messages.rule === "IsCommitted" ? [promise] : []),
    ...(faults.restart > 0 && !isLab ? [noDisk] : []),
  ];
  return `  or         ${causes.join(`\n${" ".repeat(13)}`)}`;
}
