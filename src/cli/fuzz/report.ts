/** The frame of every report of `lockstep fuzz`, and the reports on our own core. */
import { type CheckResult, PLAIN, textReport } from "../../../trace-check/index.ts";
import { FAULT_KINDS } from "../../fuzz/moves/faults.ts";
import { failureText, moveLine } from "../../fuzz/moves/report.ts";
import type { CampaignResult, UndecidedHistory } from "../../fuzz/targets/core/campaign.ts";
import type { CommandIo } from "../command.ts";
import { RESERVATION, styled, verdictWord } from "../io.ts";
import { counted, withCommas } from "../progress.ts";
import type { ReplayedFailure, ReportedFailure } from "./failure.ts";
import { filesText } from "./failure-files.ts";
import type { FuzzOptions } from "./options.ts";
import { adviseOnCopies, findStaleCopy, verdictOnRun } from "./stale-copies.ts";

type Totals = Omit<CampaignResult, "failure">;

/** The text names at most this many undecided histories. */
const MAX_NAMED = 5;

/**
 * A failure stands above the notes on what was run, and a pass below what it rests on.
 *
 * @param ending the last line if there is no failure
 */
export function reportText(
  io: CommandIo,
  notes: readonly string[],
  failure: string | null,
  ending = `${verdictWord(io, "holds")}  nothing went wrong${RESERVATION}`,
): string {
  if (failure === null) return [...notes, ending, ""].join("\n");
  return [`${verdictWord(io, "violated")}  ${failure}`, ...notes, ""].join("\n");
}

/** What was run, in a few lines. */
export function campaignLines(result: Totals, eventsPerSecond: number): readonly string[] {
  const faults = FAULT_KINDS.map((kind) => `${kind} ${result.faults[kind]}`);
  const missing = Object.entries(result.actions).filter(([, count]) => count === 0);
  return [
    `${counted(result.runs, "run")}, ${counted(result.events, "event")} ` +
      `(${withCommas(eventsPerSecond)} a second), ${counted(result.commands, "command")}`,
    ...wrap("faults", faults),
    missing.length === 0
      ? `actions  all ${Object.keys(result.actions).length} of the spec`
      : `actions  all but ${missing.map(([action]) => action).join(", ")}`,
    ...(result.checkedTraces === 0 ? [] : [checkedText(result)]),
    ...(result.undecided.length === 0 ? [] : [undecidedText(result.undecided)]),
  ];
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

/** Lists five items on each line. The first line begins with the title. */
export function wrap(title: string, items: readonly string[]): readonly string[] {
  const lines: string[] = [];
  for (let start = 0; start < items.length; start += 5) {
    const label = start === 0 ? title : "";
    lines.push(`${label.padEnd(7)}  ${items.slice(start, start + 5).join(", ")}`);
  }
  return lines;
}

/** A failure: the violated property, the moves that it takes, and why the spec forbids the first wrong step. */
export function coreFailureText(failure: ReplayedFailure, io: CommandIo): string {
  const { servers, moves, check } = failure;
  const againstSpec =
    check === null
      ? "The trace was not checked against the spec."
      : `Against the spec:\n${textReport(withoutReplay(check), PLAIN).trimEnd()}`;
  const text = failureText({
    verdict: [writeHeadline(failure, io), ...adviseOnCopies(failure)],
    start: [],
    servers,
    moveCount: moves.length,
    moves: moves.map((move, index) => moveLine(index + 1, move)),
    paragraphs: [[againstSpec]],
  });
  return `${text}\n${filesText({ ...failure, replay: styled(io, "bold", failure.replay) })}`;
}

function writeHeadline(failure: ReplayedFailure, io: CommandIo): string {
  if (failure.property === null) return "a step diverges from the spec";
  const property = styled(io, "bold", failure.property);
  return findStaleCopy(failure) === null
    ? `${property} is violated: ${failure.explanation}`
    : `the simulator and the edited spec disagree about ${property}`;
}

/** Removes the replay command, because the report prints it once, at the end. */
function withoutReplay(check: CheckResult): CheckResult {
  const divergences = check.divergences.map((divergence) => ({ ...divergence, replay: null }));
  return { ...check, divergences };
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
