/** The results of the lab as JUnit XML, for graders. */
import { escapeXml } from "../../support/xml.ts";

export interface LabResult {
  readonly stage: string;
  readonly name: string;
  readonly status: "passed" | "failed" | "not run";
  readonly message: string;
}

/** One suite for each stage. A test that was not run is a failure, so that no grader counts it as passed. */
export function labJunit(results: readonly LabResult[]): string {
  const suites = [...new Set(results.map(({ stage }) => stage))].flatMap((stage) => {
    const tests = results.filter((each) => each.stage === stage);
    const failures = tests.filter(({ status }) => status !== "passed").length;
    const cases = tests.map(({ name, status, message }) => {
      const failure = `<failure message="${escapeXml(message.split("\n")[0] ?? "")}">${escapeXml(message)}</failure>`;
      return `    <testcase classname="${stage}" name="${escapeXml(name)}">${status === "passed" ? "" : failure}</testcase>`;
    });
    return [
      `  <testsuite name="${stage}" tests="${tests.length}" failures="${failures}" errors="0">`,
      ...cases,
      "  </testsuite>",
    ];
  });
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    "<testsuites>",
    ...suites,
    "</testsuites>",
    "",
  ].join("\n");
}
