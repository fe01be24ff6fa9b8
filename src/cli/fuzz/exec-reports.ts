/** The result of `lockstep fuzz --exec`. */
import { allowedLines, type ReportedFailure } from "../../../trace-check/index.ts";
import type { Counterexample } from "../../fuzz/targets/adapter/counterexample/counterexample.ts";
import { renderPlayer } from "../../fuzz/targets/adapter/counterexample/counterexample-page.ts";
import type { FuzzReport } from "../../fuzz/targets/adapter/search/campaign.ts";
import { isAccepted, NONE_TRIED } from "../../fuzz/targets/adapter/search/certified-runs.ts";
import { gapLines, reachLines } from "../../fuzz/targets/adapter/search/reach.ts";
import { formatRequests } from "../../fuzz/targets/adapter/world/checks/request-counts.ts";
import { RUN_NOTES } from "../../fuzz/targets/adapter/world/run-note.ts";
import { verdictWord } from "../io.ts";
import { counted } from "../progress.ts";
import { describeTable } from "./cause-reports.ts";
import {
  certificateLines,
  certificatesJson,
  describePass,
  type PassedRuns,
  passLine,
} from "./certificates.ts";
import type { Findings, FuzzResult } from "./result.ts";

/** A failure whose files are written. */
export interface SavedCounterexample {
  /** For people, without the word FAILED. */
  readonly text: string;
  readonly json: { readonly traceFile: string | null };
}

/** The runs and their failures. */
export interface EndedRuns {
  readonly report: FuzzReport;
  /** One for each of the report's failures. */
  readonly saved: readonly SavedCounterexample[];
  readonly isVerbose: boolean;
}

/** What the runs of an adapter have shown. */
export function makeAdapterResult(ended: EndedRuns): FuzzResult {
  const { report, saved } = ended;
  const { runs, allowed, endedEarly, certificates = NONE_TRIED } = report;
  if (saved.length > 0) {
    const failures = saved.map(({ json }) => json);
    const document = { ...report, certificates: undefined, failures };
    return { verdict: "violated", findings: describeFailures(ended), document, allowed };
  }

  const passed = { runs, allowed, endedEarly, certificates };
  return {
    verdict: "holds",
    findings: describePassedRuns(ended, passed),
    document: { ...report, certificates: certificatesJson(passed) },
    allowed,
    lacksCertificate: !isAccepted(passed),
  };
}

function describePassedRuns({ report, isVerbose }: EndedRuns, passed: PassedRuns): Findings {
  // A verdict names the demands that it says nothing about.
  const { allowedDemands } = report;
  const leftOut = allowedDemands ? ` (not demanded: ${allowedDemands.join(", ")})` : "";
  const runs = counted(report.runs, "run");
  const notes = [...coverageLines(report, { isVerbose }), ...certificateLines(passed)];
  return {
    ...describePass(passed, runs + leftOut),
    passed: runs,
    notes,
    textOf: (io) => [...notes, passLine(passed, `nothing went wrong${leftOut}`, io), ""].join("\n"),
  };
}

/** The table of `--keep-going`, or else the one failure. */
function describeFailures({ report, saved, isVerbose }: EndedRuns): Findings {
  const { causes: rows = [], runs, failures } = report;
  const notes = coverageLines(report, { isVerbose });
  const details = failures.map((each, index) =>
    failureOf(each, saved[index] as SavedCounterexample),
  );
  const renderPlayers = () => failures.map(renderPlayer);
  if (rows.length > 0) return describeTable({ rows, runs, details, notes, renderPlayers });

  const [failure] = details;
  if (failure === undefined) throw new Error("A saved failure has no counterexample.");
  const heading = `FAILED: ${failure.kind}`;
  return {
    headline: `${heading}, in ${counted(runs, "run")}`,
    failures: details,
    passed: null,
    notes,
    textOf: (io) => [`${verdictWord(io, "violated")}  ${failure.text}`, ...notes, ""].join("\n"),
    page: { heading, renderBody: () => renderPlayers().join("") },
  };
}

/** It points to the line of the saved trace that the checker rejected, or else to the last line. */
function failureOf(
  counterexample: Counterexample,
  { text, json }: SavedCounterexample,
): ReportedFailure {
  const { property, explanation, firstWrongStep, trace } = counterexample;
  return {
    file: json.traceFile ?? "",
    line: firstWrongStep?.line ?? trace.trimEnd().split("\n").length,
    kind: property,
    title: `${property}: ${explanation.split("\n", 1)[0]?.slice(0, 200)}`,
    text,
  };
}

/** What the runs have done, and their notes. */
export function coverageLines(
  report: FuzzReport,
  { isVerbose }: { isVerbose: boolean },
): readonly string[] {
  const { runs, events, commands, snapshots, faults, notes, reach, verdict } = report;
  const counts = [
    counted(runs, "run"),
    counted(events, "move"),
    counted(commands, "committed entry", "committed entries"),
    counted(snapshots, "snapshot"),
  ];
  const faultCounts = Object.entries(faults).flatMap(([kind, count]) =>
    count > 0 ? `${kind} ${count}` : [],
  );
  const describeReach = verdict === "holds" ? reachLines : gapLines;
  return [
    counts.join(", "),
    ...(isVerbose ? listCounts("faults", faultCounts) : []),
    ...(isVerbose ? listCounts("done", formatRequests(report.requests ?? {})) : []),
    ...(reach === undefined ? [] : describeReach(reach, { isBrief: !isVerbose })),
    ...(isVerbose ? notes : shortenNotes(report)).map((note) => `note     ${note}`),
    ...allowedLines(report.allowed),
  ];
}

const MAX_DIFFERENCES = 2;

/** Many safe differences get one note together. */
function shortenNotes({ notes, [RUN_NOTES]: ofRuns = [] }: FuzzReport): readonly string[] {
  const differences = ofRuns.filter(({ isDifference }) => isDifference);
  if (differences.length <= MAX_DIFFERENCES) return notes;
  const names = differences.map(({ kind }) => kind);
  const joined = new Set(differences.map(({ text }) => text));
  return [
    ...notes.filter((note) => !joined.has(note)),
    `this Raft differs safely from the paper: ${names.join(", ")}. --verbose explains that`,
  ];
}

function listCounts(label: string, counts: readonly string[]): readonly string[] {
  return counts.length === 0 ? [] : [label.padEnd(9) + counts.join(", ")];
}
