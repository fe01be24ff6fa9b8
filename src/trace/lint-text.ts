import { counted } from "../support/counted.ts";
import type { LintFinding, LintReport } from "./lint.ts";

/**
 * A lint report as text, with a line for each finding and one that sums up. Findings begin with
 * `file:line: severity:`, so that editors can jump there.
 */
export function lintLines(report: LintReport): readonly string[] {
  const errorsShown = report.findings.filter(({ severity }) => severity === "error").length;
  const warnings = report.findings.length - errorsShown;
  const remaining = report.errors - errorsShown;
  return [
    ...report.findings.map(findingLine),
    ...(remaining > 0 ? [`${report.file}: and ${counted(remaining, "more error")}`] : []),
    `${report.file}: ${counted(report.events, "event")} of the right form, ` +
      `${counted(report.errors, "error")}, ${counted(warnings, "warning")}`,
  ];
}

function findingLine(finding: LintFinding): string {
  const { severity, field, problem, remedy, count } = finding;
  const location = finding.line === 0 ? finding.file : `${finding.file}:${finding.line}`;
  const what = field === "" ? problem : `${field}: ${problem}`;
  const times = count > 1 ? ` (${count} times, first here)` : "";
  return `${location}: ${severity}: ${what}${times}. ${remedy}`;
}
