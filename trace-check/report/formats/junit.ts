import { escapeXml } from "../../../src/support/xml.ts";
import { locationText } from "./certification.ts";
import type { Outline } from "./outline.ts";

/**
 * Writes a verdict as JUnit XML, which most CI servers can show. Each failure is a test case, and
 * each trace without a certificate is a skipped one. One more stands for everything that passed.
 */
export function junitReport(outline: Outline): string {
  const { command, failures, uncertified = [], passed, warning, notes } = outline;
  const start = (name: string) => `    <testcase classname="${command}" name="${escapeXml(name)}"`;
  const cases = failures.map((failure) =>
    [
      `${start(locationText(failure) || failure.kind)}>`,
      `      <failure message="${escapeXml(failure.brief ?? failure.title)}">${escapeXml(failure.text)}</failure>`,
      "    </testcase>",
    ].join("\n"),
  );
  for (const each of uncertified) {
    const skipped = `<skipped message="${escapeXml(each.brief ?? each.title)}">${escapeXml(each.text)}</skipped>`;
    cases.push(`${start(locationText(each))}>\n      ${skipped}\n    </testcase>`);
  }
  const skipped = uncertified.length > 0 ? ` skipped="${uncertified.length}"` : "";
  if (passed !== null) cases.push(`${start(warning ? `${passed} (${warning})` : passed)}/>`);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    "<testsuites>",
    `  <testsuite name="${command}" tests="${cases.length}" failures="${failures.length}"${skipped}>`,
    ...cases,
    `    <system-out>${escapeXml(notes.join("\n"))}</system-out>`,
    "  </testsuite>",
    "</testsuites>",
    "",
  ].join("\n");
}
