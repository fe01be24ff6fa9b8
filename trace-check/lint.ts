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
import { References } from "./as-saved/references.ts";
import { StepReader } from "./as-saved/steps.ts";
import { handlerCalls } from "./calls.ts";
import { hasCalls } from "./executions.ts";
import { Counting } from "./handlers/counting.ts";
import { sectionsOf } from "./reading/sections.ts";

const OTHERWISE = { rule: "writtenOtherwise", line: 0, count: 1 } as const;
const REMEDY = "spec/TRACE.md has the form that is checked fastest";

/** Judges the form of a file. What is read all the same is a warning; what is not is the error. */
export async function lintFile(file: string): Promise<LintReport> {
  const report = await lintTrace(file);
  if (report.errors === 0) return report;
  const findings: LintFinding[] = [];
  let count = 0;
  try {
    for (const section of await sectionsOf({ file })) {
      const reader = hasCalls([section], {}) ? null : new StepReader(section, new References());
      const suspicions = reader && new Suspicions(reader.header);
      if (!reader)
        for await (const { length } of handlerCalls(section, new Counting())) count += length;
      for await (const lines of reader?.lines() ?? []) {
        for (const { events, line } of lines) {
          for (const event of events) suspicions?.take(event, line);
          count += events.length;
        }
      }
      const problems = [...section.notices].map((notice) => notice.slice(notice.indexOf(": ") + 2));
      const notices = problems.map((problem) => ({ ...OTHERWISE, problem, remedy: REMEDY }));
      findings.push(...warningsIn(file, [...notices, ...(suspicions?.found() ?? [])]));
    }
    return { file, events: count, findings, errors: 0 };
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    if (report.findings[0]?.line === error.line) return report;
    return { ...report, findings: [errorIn(file, error.line, error)], errors: 1 };
  }
}
