import { layOut } from "../../../src/support/layout.ts";
import { escapeXml } from "../../../src/support/xml.ts";
import { locationText } from "./certification.ts";
import type { Outline, TestCase } from "./outline.ts";

/** Writes a verdict as JUnit XML, which most CI servers can show. */
export function junitReport(outline: Outline): string {
  const { command, notes, cases = listCases(outline) } = outline;
  const failures = cases.filter((it) => it.failures?.length);
  const skips = cases.filter((it) => it.skipped).length;
  const skipped = skips > 0 ? ` skipped="${skips}"` : "";
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    "<testsuites>",
    `  <testsuite name="${command}" tests="${cases.length}" failures="${failures.length}" errors="0"${skipped}>`,
    ...cases.map((each) => writeCase(command, each)),
    `    <system-out>${escapeXml(notes.join("\n"))}</system-out>`,
    "  </testsuite>",
    "</testsuites>",
    "",
  ].join("\n");
}

/** The runs of a fuzzer have no steady names, so one test stands for all that passed. */
function listCases({ failures, uncertified = [], passed, warning }: Outline): readonly TestCase[] {
  return [
    ...failures.map((it) => ({ name: locationText(it) || it.kind, failures: [it] })),
    ...uncertified.map((it) => ({
      name: locationText(it),
      skipped: { brief: it.brief ?? it.title, text: it.text },
    })),
    ...(passed ? [{ name: warning ? `${passed} (${warning})` : passed }] : []),
  ];
}

function writeCase(command: string, { name, failures = [], skipped }: TestCase): string {
  const start = `    <testcase classname="${command}" name="${escapeXml(name)}"`;
  const withChild = (tag: string, message: string, text: string) =>
    `${start}>\n      <${tag} message="${escapeXml(message)}">${escapeXml(layOut(text))}</${tag}>\n    </testcase>`;

  const [first] = failures;
  if (first)
    return withChild(
      "failure",
      first.brief ?? first.title,
      failures.map(({ text }) => text).join("\n"),
    );
  return skipped ? withChild("skipped", skipped.brief, skipped.text) : `${start}/>`;
}
