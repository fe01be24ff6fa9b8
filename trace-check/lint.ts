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
import type { Suspicion } from "../src/trace/suspicion.ts";
import { References } from "./as-saved/references.ts";
import { StepReader } from "./as-saved/steps.ts";
import { handlerCalls } from "./calls.ts";
import { hasCalls } from "./executions.ts";
import { Counting } from "./handlers/counting.ts";
import { sectionsOf } from "./reading/sections.ts";
import { wholeFiles } from "./steps.ts";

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
      const suspected: Suspicion[] = [];
      if (hasCalls([section], {})) {
        for await (const { length } of handlerCalls(section, new Counting())) count += length;
      } else {
        const references = new References();
        const reader = new StepReader(section, references);
        const suspicions = new Suspicions(reader.header);
        for (const { events, line } of (await wholeFiles([reader], references)).flat()) {
          for (const event of events) suspicions.take(event, line);
          count += events.length;
        }
        suspected.push(...suspicions.found());
      }
      const problems = [...section.notices].map((notice) => notice.slice(notice.indexOf(": ") + 2));
      const notices = problems.map((problem) => ({ ...OTHERWISE, problem, remedy: REMEDY }));
      findings.push(...warningsIn(file, [...notices, ...suspected]));
    }
    return { file, events: count, findings, errors: 0 };
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    if (report.findings[0]?.line === error.line) return report;
    return { ...report, findings: [errorIn(file, error.line, error)], errors: 1 };
  }
}
