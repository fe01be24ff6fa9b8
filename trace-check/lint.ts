/** The form of files alone, also of those that are not written as the format has it. */

import { TraceFormatError } from "../src/trace/error.ts";
import {
  errorIn,
  type LintFinding,
  type LintReport,
  lintTrace,
  warningsIn,
} from "../src/trace/lint.ts";
import { Suspicions } from "../src/trace/lint-suspicions.ts";
import { stepsAsSaved } from "./as-saved/steps.ts";
import { handlerCalls } from "./calls.ts";
import { isHandlerHeader } from "./handlers/call.ts";
import { Counting } from "./handlers/counting.ts";
import { type Section, sectionsOf } from "./reading/sections.ts";
import { lineIn, type SavedTrace } from "./reading/traces.ts";

/**
 * Judges the form of a file. What is read all the same is a warning; where something is left that is
 * not, that is the error.
 */
export async function lintFile(file: string): Promise<LintReport> {
  const report = await lintTrace(file);
  if (report.errors === 0) return report;
  try {
    const reports: SavedReport[] = [];
    for (const section of await sectionsOf({ file })) reports.push(await ofSection(section));
    return {
      file,
      events: reports.reduce((sum, { events }) => sum + events, 0),
      findings: reports.flatMap(({ findings }) => findings),
      errors: 0,
    };
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    if (report.findings[0]?.line === error.line) return report;
    return { ...report, findings: [errorIn(file, error.line, error)], errors: 1 };
  }
}

type SavedReport = Pick<LintReport, "events" | "findings">;

async function ofSection(section: Section): Promise<SavedReport> {
  if (!isHandlerHeader(section.header.value)) return ofSteps(await stepsAsSaved(section));
  let events = 0;
  for await (const calls of handlerCalls(section, new Counting())) events += calls.length;
  return { events, findings: warnings(section.file, section.notices) };
}

function ofSteps(trace: SavedTrace): SavedReport {
  const { file, header, events, notices = [] } = trace;
  const suspicions = new Suspicions(header);
  for (const [place, event] of events.entries()) suspicions.take(event, lineIn(trace, place));
  const found = warningsIn(file, suspicions.found());
  return { events: events.length, findings: [...warnings(file, notices), ...found] };
}

function warnings(file: string, notices: readonly string[]): readonly LintFinding[] {
  return notices.map((notice) => ({
    severity: "warning",
    rule: "writtenOtherwise",
    file,
    line: 0,
    field: "",
    problem: notice.slice(notice.indexOf(": ") + 2),
    remedy: "spec/TRACE.md has the form that is checked fastest",
    count: 1,
  }));
}
