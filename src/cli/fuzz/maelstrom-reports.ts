/** The result of `lockstep fuzz --maelstrom` and `--labrpc`. */
import { allowedLines } from "../../../trace-check/index.ts";
import { type CauseRow, KEEP_GOING_ADVICE } from "../../fuzz/engine/table.ts";
import { OPERATIONS } from "../../fuzz/maelstrom/answers.ts";
import type { CheckedRun } from "../../fuzz/maelstrom/campaign.ts";
import type { NodeFailure } from "../../fuzz/maelstrom/causes.ts";
import { SCENARIO_NAMES } from "../../fuzz/maelstrom/fault-scenarios.ts";
import {
  isAccepted,
  type RunCertificates,
} from "../../fuzz/targets/adapter/search/certified-runs.ts";
import type { CommandIo, RunVerdict } from "../command.ts";
import { verdictWord } from "../io.ts";
import { counted, withCommas } from "../progress.ts";
import { quoted } from "../quoted.ts";
import { type CauseTable, describeTable } from "./cause-reports.ts";
import {
  certificateLines,
  certificatesJson,
  describePass,
  type PassedRuns,
  passLine,
} from "./certificates.ts";
import type { BuiltSolution } from "./labrpc.ts";
import type { ReplayedCause } from "./maelstrom-causes.ts";
import { CHECKERS, checkCommands, failuresOf } from "./maelstrom-failures.ts";
import { readingLines } from "./maelstrom-reading.ts";
import { describeTrial, type Replay } from "./maelstrom-replay.ts";
import type { Findings, FuzzResult } from "./result.ts";
import {
  describeMissedCases,
  describeReachedCases,
  describeTestedRules,
  describeUntestedRules,
} from "./tested-rules.ts";

/** The checked runs of one command, and what was found out about them afterwards. */
export interface NodeRuns {
  readonly runs: readonly CheckedRun[];
  /** Null unless the nodes are an MIT lab solution. */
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
  /** Without it, the report counts only the faults. It names each gap in any case. */
  readonly isVerbose?: boolean;
}

const WORDS = { holds: "passed", violated: "FAILED", undecided: "undecided" } as const;
const NO_RESTARTS = {
  maelstrom: "No node was restarted. If yours stores its state, add --restarts.",
  labrpc: "No server was restarted. Restarts begin when the Raft has saved state in its persister.",
};
const NO_RACE_DETECTOR = "Data races were not looked for: go build -race does not work here.";
const PASS_NOTE =
  "Messages show less than handlers: a pass covers only these runs, and no state that stayed inside a node.";

/** What the runs of nodes have shown. */
export function makeNodeResult(ended: NodeRuns): FuzzResult {
  const { runs, causes, isInterrupted } = ended;
  const verdict = verdictOf(ended);
  const isUnread = runs.some(({ messages }) => messages.isUnread);
  return {
    verdict,
    findings: causes?.length ? describeCauses(ended, causes) : describeRuns(ended),
    document: documentOf(ended),
    allowed: allowedIn(runs),
    lacksCertificate: verdict === "holds" && !isAccepted(passedRuns(ended)),
    // The user can correct unread messages with --read.
    needsOtherInput: verdict === "undecided" && isUnread && !isInterrupted,
  };
}

/** A run does not repeat, so the text has the whole report of each example. */
function describeCauses(ended: NodeRuns, causes: readonly ReplayedCause[]): Findings {
  const table = makeTable(ended, causes);
  const findings = describeTable(table);
  const examples = table.details.map(({ text }) => text);
  return { ...findings, textOf: (io) => [...examples, findings.textOf(io)].join("\n\n") };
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
export function verdictOf({ runs, isInterrupted }: NodeRuns): RunVerdict {
  const verdicts = runs.map(verdictOfRun);
  if (verdicts.includes("violated")) return "violated";
  if (isInterrupted || runs.some(({ messages }) => messages.isUnread)) return "undecided";
  const decided = verdicts.filter((verdict) => verdict === "holds").length;
  return 2 * decided > runs.length ? "holds" : "undecided";
}

/** What decides between PASSED and UNCERTIFIED, if every run has passed. */
function passedRuns(ended: NodeRuns): PassedRuns {
  return { ...ended, runs: ended.runs.length, allowed: allowedIn(ended.runs) };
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

function documentOf(ended: NodeRuns): object {
  const { runs, allow } = ended;
  return {
    verdict: verdictOf(ended),
    ...(verdictOf(ended) === "holds" && { certificates: certificatesJson(passedRuns(ended)) }),
    judges: Object.fromEntries(CHECKERS.map((checker) => [checker, countsOf(runs, checker)])),
    faults: totals(runs.map(({ faults }) => faults)),
    hardCases: totals(runs.map(({ hardCases }) => hardCases)),
    tested: totals(runs.map(({ tested }) => tested)),
    replays: ended.replays,
    ...(ended.causes && { causes: ended.causes.map(makeRow) }),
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

function makeTable(ended: NodeRuns, causes: readonly ReplayedCause[]): CauseTable {
  const report = ({ run, property }: NodeFailure) =>
    failuresOf({
      ...ended,
      allow: [...new Set([...ended.allow, ...run.messages.allowed.map(({ rule }) => rule)])],
      runs: [run],
      replays: [],
    }).filter(({ kind }) => kind === property);
  const details = causes.map(({ example, harm }) => {
    const reports = [example, harm ?? []].flat().flatMap(report);
    const { file = "", line = 0 } = reports[0] ?? {};
    return { file, line, text: reports.map(({ text }) => text).join("\n\n") };
  });

  const undecided = failuresOf(ended).filter(({ kind }) => kind.startsWith("undecided"));
  const notes = [
    ...undecided.map(({ text }) => `${text}\n`),
    ...coverageLines(ended),
    ...checkLines(ended.runs),
    ...causes.map(
      ({ example, replay }, index) =>
        `${`row ${index + 1}`.padEnd(10)}Its example is kept in ${example.run.folder}. ${describeTrial(replay)}`,
    ),
  ];
  return { rows: causes.map(makeRow), runs: ended.runs.length, details, notes };
}

function coverageLines(ended: NodeRuns): readonly string[] {
  const { runs } = ended;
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
    verdictOf(ended) === "holds" && !ended.hasOwnSchedule && played < SCENARIO_NAMES.length;
  const notes = [
    ...(isShort
      ? [
          `This search was short: it played ${counted(played, "fault scenario")}, and there are ${SCENARIO_NAMES.length}. Try --runs 6.`,
        ]
      : []),
    ...clientNotes(runs),
    ...(sum(({ faults }) => faults.restart) > 0 ||
    ended.hasOwnSchedule ||
    verdictOf(ended) === "violated"
      ? []
      : [ended.lab === null ? NO_RESTARTS.maelstrom : NO_RESTARTS.labrpc]),
    ...(ended.lab?.findsRaces === false ? [NO_RACE_DETECTOR] : []),
    ...(ended.lab?.whyRealTime
      ? [`The servers ran in real time, because ${ended.lab.whyRealTime}.`]
      : []),
    ...(runs.some(({ sharesFolder }) => sharesFolder)
      ? ["The command starts only in this folder, so all nodes ran in it."]
      : []),
    ...(verdictOf(ended) === "holds" ? [PASS_NOTE] : []),
    ...(verdictOf(ended) === "violated" && ended.causes === null ? [KEEP_GOING_ADVICE] : []),
  ];
  return [
    counts.join(", "),
    `faults   ${faults.map(([fault, count]) => `${fault} ${withCommas(count)}`).join(", ")}`,
    ...reachLines(ended),
    ...guesses.map((guess) => `guessed  --read ${quoted(guess)}`),
    ...notes.map((note) => `note     ${note}`),
    ...allowedLines(allowedIn(runs)),
  ];
}

/** The hard cases, the tested rules of a pass, and how the messages were read. */
function reachLines(ended: NodeRuns): readonly string[] {
  const { runs, isVerbose } = ended;
  const holds = verdictOf(ended) === "holds";
  const cases = totals(runs.map(({ hardCases }) => hardCases));
  const rules = totals(runs.map(({ tested }) => tested));
  const readings = runs.map(({ reading }) => reading);
  if (isVerbose)
    return [
      ...describeReachedCases(cases),
      ...(holds ? describeTestedRules(rules) : []),
      ...readingLines(readings),
    ];

  // A misread field may be the cause of any other verdict on the messages.
  const isBrief = runs.every(({ messages }) => messages.verdict === "holds");
  return [
    ...describeMissedCases(cases),
    ...(holds ? describeUntestedRules(rules) : []),
    ...readingLines(readings, { isBrief }),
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

function conclusion(ended: NodeRuns): string {
  const { runs } = ended;
  const verdict = verdictOf(ended);
  const all = counted(runs.length, "run");
  if (verdict === "holds") return `nothing went wrong in ${all}`;
  const count = runs.filter((run) => verdictOfRun(run) === verdict).length;
  if (verdict === "violated") return `${count} of ${all} went wrong`;
  if (ended.isInterrupted) return "nothing wrong was found, but the runs were interrupted";
  if (runs.some(({ messages, reading }) => messages.isUnread && reading.proposals.length > 0))
    return "the verdict depends on guessed names, which you must confirm";
  return runs.some(({ messages }) => messages.isUnread)
    ? "the messages cannot be read, so they were not checked"
    : `nothing wrong was found, but ${count} of ${all} had no full verdict`;
}

function textOf(ended: NodeRuns, io: CommandIo): string {
  const { runs, allow } = ended;
  const shown = runs.find((run) => verdictOfRun(run) === "violated") ?? runs[0];
  const passed = passedRuns(ended);
  const check = shown && checkCommands(shown, allow);
  // A trace with misread fields would get a verdict that means nothing.
  const again = check ? [...(shown.messages.isUnread ? [] : [check.messages]), check.answers] : [];
  return [
    ...failuresOf(ended).map(({ text }) => `${text}\n`),
    ...coverageLines(ended),
    "",
    ...(check ? [`kept      ${shown.folder}`] : []),
    ...again.map((command, index) => `${index === 0 ? "again" : "     "}     ${command}`),
    ...checkLines(runs),
    ...(verdictOf(ended) === "holds"
      ? [...certificateLines(passed), passLine(passed, conclusion(ended), io)]
      : [`${verdictWord(io, verdictOf(ended))}  ${conclusion(ended)}`]),
    "",
  ].join("\n");
}

function describeRuns(ended: NodeRuns): Findings {
  const { runs } = ended;
  const holds = verdictOf(ended) === "holds";
  const passed = passedRuns(ended);
  const word = WORDS[verdictOf(ended)].toUpperCase();
  const outcome = holds
    ? describePass(passed, conclusion(ended))
    : { headline: `${word}: ${conclusion(ended)}`, failures: failuresOf(ended) };
  const notes = [
    ...coverageLines(ended),
    ...checkLines(runs),
    ...(holds ? certificateLines(passed) : []),
  ];
  return {
    ...outcome,
    passed: holds ? counted(runs.length, "run") : null,
    notes,
    textOf: (io) => textOf(ended, io),
  };
}
