/** The reports of `lockstep fuzz --maelstrom`. All are made from the same runs, so they agree. */
import { allowedLines, type Outline } from "../../../trace-check/index.ts";
import { type CauseRow, KEEP_GOING_ADVICE } from "../../fuzz/engine/table.ts";
import { OPERATIONS } from "../../fuzz/maelstrom/answers.ts";
import type { CheckedRun } from "../../fuzz/maelstrom/campaign.ts";
import type { NodeFailure } from "../../fuzz/maelstrom/causes.ts";
import { SCENARIO_NAMES } from "../../fuzz/maelstrom/fault-scenarios.ts";
import type { RunCertificates } from "../../fuzz/targets/adapter/search/certified-runs.ts";
import type { CommandIo, RunVerdict } from "../command.ts";
import { jsonText, verdictWord } from "../io.ts";
import { counted, withCommas } from "../progress.ts";
import { quoted } from "../quoted.ts";
import {
  type CauseTable,
  outlineTable,
  renderTablePage,
  renderTableText,
} from "./cause-reports.ts";
import {
  certificateLines,
  certificatesJson,
  type PassedRuns,
  passLine,
  passOutline,
} from "./certificates.ts";
import { fuzzOutline, OUTLINE_REPORTS, textPage } from "./exec-reports.ts";
import type { BuiltSolution } from "./labrpc.ts";
import type { ReplayedCause } from "./maelstrom-causes.ts";
import { CHECKERS, checkCommands, failuresOf } from "./maelstrom-failures.ts";
import { readingLines } from "./maelstrom-reading.ts";
import { describeTrial, type Replay } from "./maelstrom-replay.ts";
import type { ExecFormat } from "./options.ts";
import { describeReachedCases, describeTestedRules } from "./tested-rules.ts";

export interface MaelstromResult {
  readonly runs: readonly CheckedRun[];
  /** Null unless the nodes are a solution of MIT's lab. */
  readonly lab: Pick<BuiltSolution, "findsRaces" | "whyRealTime"> | null;
  readonly replays: readonly Replay[];
  /** Null without `--keep-going`. */
  readonly causes: readonly ReplayedCause[] | null;
  /** Whether the user has chosen the scenarios. */
  readonly hasOwnSchedule: boolean;
  readonly allow: readonly string[];
  /** The arguments of the command, without its name. */
  readonly args: readonly string[];
  /** True after Ctrl-C. Runs may be missing then, even if all of these are whole. */
  readonly isInterrupted: boolean;
  /** Runs are tried only if all of them have passed. */
  readonly certificates: RunCertificates;
  readonly requiresCertificate: boolean;
}

const WORDS = { holds: "passed", violated: "FAILED", undecided: "undecided" } as const;
const NO_RESTARTS = {
  maelstrom: "No node was restarted. If yours stores its state, add --restarts.",
  labrpc: "No server was restarted. Restarts begin when the Raft has saved state in its persister.",
};
const NO_RACE_DETECTOR = "Data races were not looked for: go build -race does not work here.";
const PASS_NOTE =
  "Messages show less than handlers: a pass covers only these runs, and no state that stayed inside a node.";

/** The report in one format. @param io decides whether it has colours */
export function maelstromReport(
  format: ExecFormat,
  result: MaelstromResult,
  io: CommandIo,
): string {
  if (format === "json") return jsonText(documentOf(result));
  if (result.causes?.length) {
    const table = makeTable(result, result.causes);
    // A run does not repeat, so the text has the whole report of each example.
    if (format === "text")
      return [...table.details.map(({ text }) => text), renderTableText(table, io)].join("\n\n");
    if (format === "html") return renderTablePage(table);
    return OUTLINE_REPORTS[format](
      fuzzOutline(outlineTable(table), null, table.notes, allowedIn(result.runs)),
    );
  }
  if (format === "text") return textOf(result, io);
  const outline = outlineOf(result);
  if (format === "html") return textPage(outline.verdict, textOf(result, { ...io, color: false }));
  return OUTLINE_REPORTS[format](outline);
}

export function verdictOfRun(run: CheckedRun): RunVerdict {
  return run.nodeFault === null
    ? worst(CHECKERS.map((checker) => run[checker].verdict))
    : "violated";
}

/**
 * A run may show too little for one checker, as when no read was answered. The other runs then decide,
 * if they are the majority. Its messages must still be read and certified.
 */
export function verdictOf({ runs, isInterrupted }: MaelstromResult): RunVerdict {
  const verdicts = runs.map(verdictOfRun);
  if (verdicts.includes("violated")) return "violated";
  if (isInterrupted || runs.some(({ messages }) => messages.isUnread)) return "undecided";
  const decided = verdicts.filter((verdict) => verdict === "holds").length;
  return 2 * decided > runs.length ? "holds" : "undecided";
}

/** What decides between PASSED and UNCERTIFIED, if every run has passed. */
export function passedRuns(result: MaelstromResult): PassedRuns {
  return { ...result, runs: result.runs.length, allowed: allowedIn(result.runs) };
}

function worst(verdicts: readonly RunVerdict[]): RunVerdict {
  if (verdicts.includes("violated")) return "violated";
  return verdicts.includes("undecided") ? "undecided" : "holds";
}

/** One line for a run that has ended. */
export function runLine(run: CheckedRun): string {
  const verdicts = CHECKERS.map((checker) => `${checker} ${WORDS[run[checker].verdict]}`);
  const fault = run.nodeFault === null ? "" : `, ${run.nodeFault.kind} FAILED`;
  return `${run.folder}: ${run.servers} servers, ${verdicts.join(", ")}${fault}`;
}

function countsOf(runs: readonly CheckedRun[], checker: (typeof CHECKERS)[number]) {
  const count = (verdict: RunVerdict) =>
    runs.filter((run) => run[checker].verdict === verdict).length;
  return { holds: count("holds"), violated: count("violated"), undecided: count("undecided") };
}

function totals(counts: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const [name, count] of counts.flatMap(Object.entries))
    sums[name] = (sums[name] ?? 0) + count;
  return sums;
}

function documentOf(result: MaelstromResult): object {
  const { runs, allow } = result;
  return {
    verdict: verdictOf(result),
    ...(verdictOf(result) === "holds" && { certificates: certificatesJson(passedRuns(result)) }),
    judges: Object.fromEntries(CHECKERS.map((checker) => [checker, countsOf(runs, checker)])),
    faults: totals(runs.map(({ faults }) => faults)),
    hardCases: totals(runs.map(({ hardCases }) => hardCases)),
    tested: totals(runs.map(({ tested }) => tested)),
    replays: result.replays,
    ...(result.causes && { causes: result.causes.map(makeRow) }),
    runs: runs.map((run) => ({
      verdict: verdictOfRun(run),
      ...run,
      check: checkCommands(run, allow),
    })),
  };
}

function makeRow({ row, replay }: ReplayedCause): CauseRow {
  return { ...row, schedule: replay.scenarios, replay: replay.command };
}

function makeTable(result: MaelstromResult, causes: readonly ReplayedCause[]): CauseTable {
  const report = ({ run, property }: NodeFailure) =>
    failuresOf({
      ...result,
      allow: [...new Set([...result.allow, ...run.messages.allowed.map(({ rule }) => rule)])],
      runs: [run],
      replays: [],
    }).filter(({ kind }) => kind === property);
  const details = causes.map(({ example, harm }) => {
    const reports = [example, harm ?? []].flat().flatMap(report);
    const { file = "", line = 0 } = reports[0] ?? {};
    return { file, line, text: reports.map(({ text }) => text).join("\n\n") };
  });

  const undecided = failuresOf(result).filter(({ kind }) => kind.startsWith("undecided"));
  const notes = [
    ...undecided.map(({ text }) => `${text}\n`),
    ...coverageLines(result),
    ...checkLines(result.runs),
    ...causes.map(
      ({ example, replay }, index) =>
        `${`row ${index + 1}`.padEnd(10)}Its example is kept in ${example.run.folder}. ${describeTrial(replay)}`,
    ),
  ];
  return { rows: causes.map(makeRow), runs: result.runs.length, details, notes };
}

function coverageLines(result: MaelstromResult): readonly string[] {
  const { runs } = result;
  const sum = (count: (run: CheckedRun) => number) =>
    runs.reduce((all, run) => all + count(run), 0);
  const timeout = runs.find(({ electionTimeout }) => electionTimeout !== null)?.electionTimeout;
  const counts = [
    counted(runs.length, "run"),
    counted(
      sum(({ sent }) => sent),
      "message",
    ),
    `${counted(
      sum(({ served }) => served),
      "operation",
    )} served`,
    ...(timeout ? [`election timeout ${withCommas(timeout)} ms`] : []),
  ];
  const faults = Object.entries(totals(runs.map(({ faults }) => faults)));
  const guesses = [...new Set(runs.flatMap((run) => run.guesses))];
  const played = sum(({ schedule }) => schedule.length);
  const isShort =
    verdictOf(result) === "holds" && !result.hasOwnSchedule && played < SCENARIO_NAMES.length;
  const notes = [
    ...(isShort
      ? [
          `This search was short: it played ${counted(played, "fault scenario")}, and there are ${SCENARIO_NAMES.length}. Try --runs 6.`,
        ]
      : []),
    ...clientNotes(runs),
    ...(sum(({ faults }) => faults.restart) > 0 ||
    result.hasOwnSchedule ||
    verdictOf(result) === "violated"
      ? []
      : [result.lab === null ? NO_RESTARTS.maelstrom : NO_RESTARTS.labrpc]),
    ...(result.lab?.findsRaces === false ? [NO_RACE_DETECTOR] : []),
    ...(result.lab?.whyRealTime
      ? [`The servers ran in real time, because ${result.lab.whyRealTime}.`]
      : []),
    ...(runs.some(({ sharesFolder }) => sharesFolder)
      ? ["The command starts only in this folder, so all nodes ran in it."]
      : []),
    ...(verdictOf(result) === "holds" ? [PASS_NOTE] : []),
    ...(verdictOf(result) === "violated" && result.causes === null ? [KEEP_GOING_ADVICE] : []),
  ];
  return [
    counts.join(", "),
    `faults   ${faults.map(([fault, count]) => `${fault} ${withCommas(count)}`).join(", ")}`,
    ...describeReachedCases(totals(runs.map(({ hardCases }) => hardCases))),
    ...(verdictOf(result) === "holds"
      ? describeTestedRules(totals(runs.map(({ tested }) => tested)))
      : []),
    ...readingLines(runs.map(({ reading }) => reading)),
    ...guesses.map((guess) => `guessed  --read ${quoted(guess)}`),
    ...notes.map((note) => `note     ${note}`),
    ...allowedLines(allowedIn(runs)),
  ];
}

/** The operations that were never served, and the answers that Maelstrom would not count. */
function clientNotes(runs: readonly CheckedRun[]): readonly string[] {
  const unserved = OPERATIONS.flatMap((type) => {
    const { asked = 0, served = 0 } = totals(
      runs.map(({ operations }) => ({ ...operations[type] })),
    );
    if (asked === 0 || served > 0) return [];
    return `No ${type} was ever served, in ${counted(asked, "request")}. So nothing is known about it.`;
  });
  return [...unserved, ...(runs.find((run) => run.clientNotes.length > 0)?.clientNotes ?? [])];
}

function allowedIn(runs: readonly CheckedRun[]) {
  const all = runs.flatMap(({ messages }) => messages.allowed);
  return [...new Set(all.map(({ rule }) => rule))].map((rule) => {
    const ofRule = all.filter((allowed) => allowed.rule === rule);
    const count = ofRule.reduce((sum, allowed) => sum + allowed.count, 0);
    return { rule, count, first: ofRule.find(({ first }) => first !== null)?.first ?? null };
  });
}

function checkLines(runs: readonly CheckedRun[]): readonly string[] {
  return CHECKERS.map((checker) => {
    const counts = countsOf(runs, checker);
    const parts = (["violated", "undecided", "holds"] as const)
      .filter((verdict) => counts[verdict] > 0)
      .map((verdict) => `${WORDS[verdict]} in ${counted(counts[verdict], "run")}`);
    return `${checker.padEnd(8)}  ${parts.join(", ")}`;
  });
}

function conclusion(result: MaelstromResult): string {
  const { runs } = result;
  const verdict = verdictOf(result);
  const all = counted(runs.length, "run");
  if (verdict === "holds") return `nothing went wrong in ${all}`;
  const count = runs.filter((run) => verdictOfRun(run) === verdict).length;
  if (verdict === "violated") return `${count} of ${all} went wrong`;
  if (result.isInterrupted) return "nothing wrong was found, but the runs were interrupted";
  if (runs.some(({ messages, reading }) => messages.isUnread && reading.proposals.length > 0))
    return "the verdict depends on guessed names, which you must confirm";
  return runs.some(({ messages }) => messages.isUnread)
    ? "the messages cannot be read, so they were not checked"
    : `nothing wrong was found, but ${count} of ${all} had no full verdict`;
}

function textOf(result: MaelstromResult, io: CommandIo): string {
  const { runs, allow } = result;
  const shown = runs.find((run) => verdictOfRun(run) === "violated") ?? runs[0];
  const passed = passedRuns(result);
  const check = shown && checkCommands(shown, allow);
  // A trace with misread fields would get a verdict that means nothing.
  const again = check ? [...(shown.messages.isUnread ? [] : [check.messages]), check.answers] : [];
  return [
    ...failuresOf(result).map(({ text }) => `${text}\n`),
    ...coverageLines(result),
    "",
    ...(check ? [`kept      ${shown.folder}`] : []),
    ...again.map((command, index) => `${index === 0 ? "again" : "     "}     ${command}`),
    ...checkLines(runs),
    ...(verdictOf(result) === "holds"
      ? [...certificateLines(passed), passLine(passed, conclusion(result), io)]
      : [`${verdictWord(io, verdictOf(result))}  ${conclusion(result)}`]),
    "",
  ].join("\n");
}

function outlineOf(result: MaelstromResult): Outline {
  const { runs } = result;
  const holds = verdictOf(result) === "holds";
  const passed = passedRuns(result);
  const word = WORDS[verdictOf(result)].toUpperCase();
  const outcome = holds
    ? passOutline(passed, conclusion(result))
    : { verdict: `${word}: ${conclusion(result)}`, failures: failuresOf(result) };
  const notes = [
    ...coverageLines(result),
    ...checkLines(runs),
    ...(holds ? certificateLines(passed) : []),
  ];
  return fuzzOutline(outcome, holds ? counted(runs.length, "run") : null, notes, allowedIn(runs));
}
