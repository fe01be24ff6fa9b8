/** The reports of `lockstep fuzz --exec`. All are made from one result, so they agree. */

import { resolve } from "node:path";
import {
  type AllowedRule,
  allowedLines,
  githubReport,
  junitReport,
  markdownReport,
  type Outline,
  proofWarning,
  type ReportedFailure,
} from "../../../trace-check/index.ts";
import type { Counterexample } from "../../fuzz/targets/adapter/counterexample/counterexample.ts";
import {
  counterexamplePage,
  renderPlayer,
} from "../../fuzz/targets/adapter/counterexample/counterexample-page.ts";
import type { FuzzReport } from "../../fuzz/targets/adapter/search/campaign.ts";
import { NONE_TRIED } from "../../fuzz/targets/adapter/search/certified-runs.ts";
import { gapLines, reachLines } from "../../fuzz/targets/adapter/search/reach.ts";
import { formatRequests } from "../../fuzz/targets/adapter/world/request-counts.ts";
import { escapeXml } from "../../support/xml.ts";
import { badInput, type CommandIo, exitCodeOf, messageOf } from "../command.ts";
import { jsonText } from "../io.ts";
import { counted } from "../progress.ts";
import { printerOf, ReportFiles, type Write } from "../report-files.ts";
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
import type { ExecFormat, FuzzOptions } from "./options.ts";
import { reportText, wrap } from "./report.ts";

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
  readonly requiresCertificate: boolean;
}

/** The runs, or the error that stopped them. */
export type ExecResult = EndedRuns | { readonly error: unknown };

/** What decides between PASSED and UNCERTIFIED, if no run has failed. */
export function passedRuns({ report, requiresCertificate }: EndedRuns): PassedRuns {
  const { runs, allowed, endedEarly, certificates = NONE_TRIED } = report;
  return { runs, allowed, endedEarly, certificates, requiresCertificate };
}

/** The formats that are made from an outline. */
export const OUTLINE_REPORTS = {
  junit: junitReport,
  github: githubReport,
  markdown: markdownReport,
};

/** Runs, and writes the reports of `--format` and `--report`. An error is reported too, and thrown. */
export async function withReports<Result>(
  { format, fileReports, isJson, replay }: FuzzOptions,
  io: CommandIo,
  run: () => Promise<Result>,
  reportOf: (format: ExecFormat, result: Result, io: CommandIo) => string,
) {
  if (replay !== null && fileReports.some(({ file }) => resolve(file) === resolve(replay)))
    throw badInput(`--replay and --report both name ${replay}: name another file for the report.`);
  const files = new ReportFiles("fuzz", io);
  const writers: (readonly [ExecFormat, Write])[] = [];
  const report = (
    text: (format: ExecFormat, io: CommandIo) => string,
    { isPrinted = false } = {},
  ) => {
    if (!isPrinted) printerOf(format, io)(text(format, io));
    for (const [each, write] of writers) write(text(each, { ...io, color: false }));
    files.close();
  };
  let result: Result;
  try {
    for (const each of fileReports) writers.push([each.format, files.open(each)]);
    result = await run();
  } catch (error) {
    // `dispatch` prints the error as text, and as the document of --json.
    report((each, io) => execReport(each, { error }, io), {
      isPrinted: format === "text" || isJson,
    });
    throw error;
  }
  report((each, io) => reportOf(each, result, io));
  return { result, writeError: files.error };
}

/** The report in one format. @param io decides whether it has colours */
export function execReport(format: ExecFormat, result: ExecResult, io: CommandIo): string {
  if (format === "json") return jsonText(documentOf(result));
  if (format === "text") return textOf(result, io);
  if (format === "html") return pageOf(result, io);
  return OUTLINE_REPORTS[format](outlineOf(result));
}

function documentOf(result: ExecResult): object {
  if ("error" in result)
    return { error: messageOf(result.error), exitCode: exitCodeOf(result.error) };
  const { report, saved } = result;
  if (saved.length > 0)
    return { ...report, certificates: undefined, failures: saved.map(({ json }) => json) };
  return { ...report, certificates: certificatesJson(passedRuns(result)) };
}

function textOf(result: ExecResult, io: CommandIo): string {
  if ("error" in result) return `FAILED  ${messageOf(result.error)}\n`;
  const table = makeTable(result);
  if (table !== null) return renderTableText(table, io);
  const { report } = result;
  const [saved] = result.saved;
  if (saved) return reportText(io, coverageLines(report), saved.text);
  const passed = passedRuns(result);
  const notes = [...coverageLines(report), ...certificateLines(passed)];
  return reportText(
    io,
    notes,
    null,
    passLine(passed, `nothing went wrong${describeLeftOut(report)}`, io),
  );
}

/** A verdict names the demands that it says nothing about. */
function describeLeftOut({ allowedDemands }: FuzzReport): string {
  return allowedDemands ? ` (not demanded: ${allowedDemands.join(", ")})` : "";
}

function pageOf(result: ExecResult, io: CommandIo): string {
  const failures = "error" in result ? [] : result.report.failures;
  const table = "error" in result ? null : makeTable(result);
  if (table !== null) return renderTablePage(table, failures.map(renderPlayer));
  const [counterexample] = failures;
  if (counterexample !== undefined) return counterexamplePage(counterexample);
  return textPage(outlineOf(result).verdict, textOf(result, { ...io, color: false }));
}

/** Null without `--keep-going`, and for a pass. */
function makeTable({ report, saved }: EndedRuns): CauseTable | null {
  const { causes: rows = [], runs, failures } = report;
  if (rows.length === 0) return null;
  const details = failures.map((each, index) =>
    failureOf(each, saved[index] as SavedCounterexample),
  );
  return { rows, runs, details, notes: coverageLines(report) };
}

/** A report in text as a page. */
export function textPage(verdict: string, report: string): string {
  const title = escapeXml(`lockstep fuzz: ${verdict}`);
  const text = escapeXml(report);
  return `<!doctype html>\n<html lang="en"><meta charset="utf-8"><title>${title}</title>\n<h1>${title}</h1><pre>${text}</pre></html>\n`;
}

function outlineOf(result: ExecResult): Outline {
  if ("error" in result) {
    const title = "the runs did not reach their end";
    const text = messageOf(result.error);
    const verdict = `FAILED: ${title}`;
    const failures = [{ file: "", line: 0, kind: "stopped", title, text }];
    return fuzzOutline({ verdict, failures }, null, [], []);
  }
  const { report } = result;
  const table = makeTable(result);
  if (table !== null) return fuzzOutline(outlineTable(table), null, table.notes, report.allowed);
  const [saved] = result.saved;
  const [counterexample] = report.failures;
  const runs = counted(report.runs, "run");
  const passed = passedRuns(result);
  const outcome =
    counterexample && saved
      ? {
          verdict: `FAILED: ${counterexample.property}, in ${runs}`,
          failures: [failureOf(counterexample, saved)],
        }
      : passOutline(passed, runs + describeLeftOut(report));
  const notes = [...coverageLines(report), ...(counterexample ? [] : certificateLines(passed))];
  return fuzzOutline(outcome, counterexample === undefined ? runs : null, notes, report.allowed);
}

/** The outline of any kind of fuzzing. @param passed what has passed, such as "3 runs"; or null */
export function fuzzOutline(
  outcome: Pick<Outline, "verdict" | "failures" | "uncertified">,
  passed: string | null,
  notes: readonly string[],
  allowed: readonly AllowedRule[],
): Outline {
  return {
    command: "lockstep fuzz",
    ...outcome,
    passed,
    warning: proofWarning(allowed),
    notes,
    summary: [...notes, outcome.verdict, ""].join("\n"),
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
export function coverageLines(report: FuzzReport): readonly string[] {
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
    ...wrap("faults", faultCounts),
    ...wrap("done", formatRequests(report.requests ?? {})),
    ...(reach === undefined ? [] : describeReach(reach)),
    ...notes.map((note) => `note     ${note}`),
    ...allowedLines(report.allowed),
  ];
}
