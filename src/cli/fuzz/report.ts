/** The texts and the JSON of `lockstep fuzz` on our own core. */
import { explanationText, labelled, PLAIN, summarizeCheck } from "../../../trace-check/index.ts";
import { FAULT_KINDS } from "../../fuzz/moves/faults.ts";
import { failureText, moveLine, nameAfterWords } from "../../fuzz/moves/report.ts";
import type { CampaignResult, UndecidedHistory } from "../../fuzz/targets/core/campaign.ts";
import { findMeaning } from "../../fuzz/targets/core/oracles/meanings.ts";
import { MESSAGE_IS_DECLARED } from "../../fuzz/targets/core/oracles/message-fields.ts";
import type { CommandIo } from "../command.ts";
import { styled } from "../io.ts";
import { counted, withCommas } from "../progress.ts";
import type { ReplayedFailure, ReportedFailure } from "./failure.ts";
import { filesText } from "./failure-files.ts";
import type { FuzzOptions } from "./options.ts";
import { adviseOnCopies, findStaleCopy, verdictOnRun } from "./stale-copies.ts";

type Totals = Omit<CampaignResult, "failure">;

/** The text names at most this many undecided histories. */
const MAX_NAMED = 5;

/** What was run, in a few lines. The faults and actions show what a pass is worth, so a failure lacks them. */
export function campaignLines(
  result: Totals,
  eventsPerSecond: number,
  { hasFailed = false, isVerbose = false } = {},
): readonly string[] {
  const missing = Object.entries(result.actions).filter(([, count]) => count === 0);
  const size =
    `${counted(result.runs, "run")}, ${counted(result.events, "event")} ` +
    `(${withCommas(eventsPerSecond)} a second), ${counted(result.commands, "command")}`;
  if (hasFailed) return [size];
  return [
    size,
    `faults   ${describeFaults(result, isVerbose)}`,
    missing.length === 0
      ? `actions  all ${Object.keys(result.actions).length} of the spec`
      : `actions  all but ${missing.map(([action]) => action).join(", ")}`,
    ...(result.checkedTraces === 0 ? [] : [checkedText(result)]),
    ...(result.undecided.length === 0 ? [] : [undecidedText(result.undecided)]),
  ];
}

function describeFaults({ faults }: Totals, isVerbose: boolean): string {
  if (isVerbose) return FAULT_KINDS.map((kind) => `${kind} ${faults[kind]}`).join(", ");
  const missing = FAULT_KINDS.filter((kind) => faults[kind] === 0);
  return missing.length === 0 ? `all ${FAULT_KINDS.length} kinds` : `all but ${missing.join(", ")}`;
}

function checkedText({ checkedTraces, checkedEvents }: Totals): string {
  const what = `${counted(checkedTraces, "trace")}, ${counted(checkedEvents, "event")}`;
  return `checked  ${what}, against the spec`;
}

function undecidedText(undecided: readonly UndecidedHistory[]): string {
  const histories = counted(undecided.length, "history is", "histories are");
  const named = undecided.slice(0, MAX_NAMED).map(({ seed, key }) => `${key} of seed ${seed}`);
  const more = undecided.length > named.length ? ", ..." : "";
  return `undecided  ${histories} too large to check for linearizability: ${named.join(", ")}${more}`;
}

/** A failure: the violated property, the moves that it takes, and why the spec forbids the first wrong step. */
export function coreFailureText(
  failure: ReplayedFailure,
  io: CommandIo,
  { isVerbose }: { isVerbose: boolean },
): string {
  const { servers, moves } = failure;
  const text = failureText({
    verdict: [writeHeadline(failure, io), ...adviseOnCopies(failure)],
    start: [],
    servers,
    moveCount: moves.length,
    moves: moves.map((move, index) => moveLine(index + 1, move)),
    paragraphs: [
      explainOwnProperty(failure),
      compareWithSpec(failure, isVerbose),
      listFunctions(failure),
    ],
  });
  return `${text}\n${filesText({ ...failure, replay: styled(io, "bold", failure.replay) })}`;
}

function writeHeadline(failure: ReplayedFailure, io: CommandIo): string {
  if (failure.property === null) {
    const isUnchecked = summarizeCheck(failure.check).kind === "unchecked";
    return isUnchecked
      ? "the run was not checked against the spec"
      : "a step diverges from the spec";
  }
  const property = styled(io, "bold", failure.property);
  return findStaleCopy(failure) === null
    ? nameAfterWords({ property, explanation: failure.explanation ?? "a property is violated" })
    : `the simulator and the edited spec disagree about ${property}`;
}

/** The reasons for a property that only the simulator checks, in the form of the checker's. */
function explainOwnProperty({ property, explanation }: ReplayedFailure): string[] {
  const meaning = property && explanation && findMeaning({ property, explanation });
  if (!meaning) return [];
  return [
    "By the simulator's own check:",
    ...labelled("why not", [`${property} is false: ${meaning.why}`]),
    ...labelled("instead", [meaning.instead]),
  ];
}

/** What the check of the trace adds. It has no verdict of its own: the run has failed. */
function compareWithSpec({ check, property }: ReplayedFailure, isVerbose: boolean): string[] {
  const outcome = summarizeCheck(check);
  // The trace ends before the step with that message.
  if (property === MESSAGE_IS_DECLARED.property && outcome.kind !== "diverges") return [];
  switch (outcome.kind) {
    case "diverges": {
      // The report has the replay command at its end. Advice on loggers is for other people's Rafts.
      const { harm, ...step } = outcome.divergence;
      const text = explanationText(
        { ...step, ...(harm && { harm }), replay: null, hints: [], allow: null },
        { ...PLAIN, bad: () => "" },
        { length: isVerbose ? "full" : "usual" },
      );
      return [`Against the spec: ${text.trim()}`];
    }
    case "unchecked":
      if (check === null) return ["The trace was not checked against the spec."];
      return [`The spec cannot check this trace: ${outcome.why}`];
    case "valid":
      return ["The spec allows each step of this run. It does not see disks, clients or time."];
  }
}

function listFunctions({ functions, check }: ReplayedFailure): string[] {
  if (functions.length === 0) return [];
  // A wrong value does not show which rule has computed it.
  const mayBeRule =
    check?.divergences[0] && !functions.some(({ place }) => place.includes("rules.ts"));
  return [
    "Look in the core at:",
    ...functions.map(({ name, place }) => `  ${name}, ${place}`),
    ...(mayBeRule ? ["  and the rules that it calls, in src/core/rules.ts"] : []),
  ];
}

/** A failure for `--json`. */
export function failureJson(replayed: ReplayedFailure) {
  const { check, ...failure } = replayed;
  const staleCopy = findStaleCopy(replayed);
  const firstWrongStep = check?.divergences[0] ?? null;
  return { ...failure, firstWrongStep, ...(staleCopy !== null && { staleCopy }) };
}

/** The one document of `--json`. */
export function campaignJson(
  options: FuzzOptions,
  result: Totals,
  failures: readonly ReportedFailure[],
  eventsPerSecond: number,
) {
  const { runs, events, commands, faults, actions, undecided } = result;
  return {
    verdict: verdictOnRun(failures[0] ?? null, undecided),
    runs,
    events,
    commands,
    faults,
    failures: failures.map(failureJson),
    eventsPerSecond,
    seed: options.seed,
    forgotten: options.forgotten,
    coverage: actions,
    checked: { traces: result.checkedTraces, events: result.checkedEvents },
    undecided,
  };
}

/** It points to the first wrong step of the saved trace, or else to its last line. */
export function locateViolation(failure: ReplayedFailure) {
  const { property, traceFile, check, events } = failure;
  const copy = findStaleCopy(failure);
  if (copy !== null) return { kind: "SimulatorAgreesWithSpec", file: copy, line: 1 };
  const line = check?.divergences[0]?.line ?? events + 1;
  return { kind: property ?? "TraceIsOfTheSpec", file: traceFile ?? "", line };
}
