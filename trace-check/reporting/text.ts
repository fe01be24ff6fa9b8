import { counted, withCommas } from "../../src/trace/counted.ts";
import type { EventBefore, ExplainedFinding, Explanation } from "../explaining/explain.ts";
import { cut, firstDifference, wrapped } from "../explaining/text.ts";
import { actionCounts, coverageGaps, ruleCounts, unseenRules } from "../judging/coverage.ts";
import type { Value } from "../judging/engine.ts";
import { basisLines, type CheckResult, notesOf, printable } from "./result.ts";
import { paragraphsOf, reportSections } from "./sections.ts";

/** How to mark words in text: colours for a terminal, or nothing. */
export interface Style {
  bad(text: string): string;
  good(text: string): string;
  strong(text: string): string;
}

export const PLAIN: Style = { bad: (text) => text, good: (text) => text, strong: (text) => text };

/** Of the JSON report: spec/report.schema.json says what belongs to it. */
export const REPORT_VERSION = 1;

const MOST_VALUE_TEXT = 400;

/** The result as text for people: every divergence explained, then a summary. */
export function textReport(result: CheckResult, style: Style = PLAIN): string {
  return [
    ...result.malformed.map((fault) => `${style.bad("malformed")}  ${fault.message}\n`),
    ...result.divergences.map((divergence) => explanationText(divergence, style)),
    ...notesOf(result).map((note) => `note  ${note}\n`),
    summary(result, style),
  ].join("\n");
}

/** The report of `lockstep check --json`. spec/report.schema.json describes its fields. */
export interface CheckReport extends Omit<CheckResult, "rules" | "notComparedIn"> {
  readonly report: typeof REPORT_VERSION;
  /** Whether there were traces, and all of them were read and are valid. */
  readonly passed: boolean;
  readonly rules?: NonNullable<CheckResult["rules"]>;
  readonly coverageGaps: readonly string[];
}

export function hasPassed({ traces, invalid, malformed }: CheckResult): boolean {
  return traces > 0 && invalid === 0 && malformed.length === 0;
}

/** The result as the one document of `--json`. */
export function jsonReport(result: CheckResult): string {
  const report = {
    report: REPORT_VERSION,
    passed: hasPassed(result),
    ...result,
    rules: result.rules ?? undefined,
    notes: notesOf(result),
    notComparedIn: undefined,
    coverageGaps: result.traces === 0 ? [] : coverageGaps(result),
  };
  return `${JSON.stringify(report, null, 2)}\n`;
}

export const HEADLINES: Readonly<Record<Explanation["kind"], string>> = {
  notEnabled: "the spec does not allow this action here",
  mismatch: "the spec gives this action a different result",
  violated: "the step violates a property",
  notSent: "no server sent the message that it receives",
};

/** One divergence: the verdict first, then the reasons. */
export function explanationText(divergence: Explanation, style: Style = PLAIN): string {
  const facts = factsOf(divergence);
  const received = facts.received.map((text) => cut(text, MOST_VALUE_TEXT));
  const where = `${divergence.file}:${divergence.line}`;
  const what = `${divergence.server} #${divergence.seq} ${divergence.action}`;
  return [
    `${style.bad("FAILED")}  ${style.strong(printable(where))}  ${what}: ${HEADLINES[divergence.kind]}`,
    ...labelled("what", [divergence.did]).map(style.strong),
    ...reportSections(divergence).flatMap((told) => labelled(told.label, paragraphsOf(told))),
    ...labelled("event", [divergence.event], Number.POSITIVE_INFINITY),
    ...labelled("received", received, Number.POSITIVE_INFINITY),
    ...labelled("before it", facts.before),
    ...divergence.findings.flatMap((finding) => findingText(divergence.kind, finding)),
    ...labelled("the rules", facts.rules),
    ...labelled("the spec", facts.spec),
    ...labelled(
      "led here",
      divergence.before.map((event) => `${placeText(event, divergence)}: ${event.text}`),
    ),
    ...labelled("minimal", facts.minimal),
    ...labelled("replay", facts.replay),
    "",
  ].join("\n");
}

/** What a divergence rests on, as paragraphs: none where there is nothing to say. */
export function factsOf(divergence: Explanation) {
  const { received, stateText, decisions, minimal, replay } = divergence;
  const rules = decisions.map(({ rule, holds }) => `${rule} is ${holds}`);
  return {
    received: received === null ? [] : [JSON.stringify({ ...received, id: undefined })],
    before: stateText === null ? [] : [stateText],
    rules: rules.length === 0 ? [] : [rules.join(", ")],
    spec: specText(divergence),
    minimal: minimal === null ? [] : [`${minimal.file} (${counted(minimal.events, "event")})`],
    replay: replay === null ? [] : [replay],
  };
}

/** Where the spec says otherwise, what it says there, and what that came to. */
function specText({ spec, conjunct, kind }: Explanation): readonly string[] {
  if (spec === null) return [];
  if (!conjunct) return [spec];
  const says = kind === "mismatch" ? "gives the value" : "is false";
  const values = conjunct.values === null ? [] : [`here: ${conjunct.values}`];
  return [`${spec} ${says}: ${conjunct.text}`, ...values];
}

/** How wide text for people is, but for data. */
const WIDTH = 110;
const INDENT = " ".repeat(13);

/** Paragraphs behind a label, each beginning a line of its own. */
function labelled(label: string, paragraphs: readonly string[], width = WIDTH): readonly string[] {
  return paragraphs
    .flatMap((paragraph) => wrapped(printable(paragraph), width - INDENT.length))
    .map((line, place) =>
      place === 0 ? `  ${label.padEnd(INDENT.length - 2)}${line}` : `${INDENT}${line}`,
    );
}

/** The line, and the file where it is another one. */
function placeText(event: EventBefore, divergence: Explanation): string {
  return event.file === divergence.file ? String(event.line) : `${event.file}:${event.line}`;
}

function findingText(kind: Explanation["kind"], finding: ExplainedFinding): readonly string[] {
  if (kind !== "mismatch" || finding.expected === finding.actual) return [];
  const [expected, actual] = sidesText(finding);
  return labelled(
    "differs",
    [finding.name, `  expected by the spec   ${expected}`, `  actual in the trace    ${actual}`],
    Number.POSITIVE_INFINITY,
  );
}

/** Of two long lists that begin alike, what comes after: cut, they could be the same text. */
function sidesText({ expected, actual }: ExplainedFinding): readonly [string, string] {
  const isLong = [expected, actual].some((value) => JSON.stringify(value).length > MOST_VALUE_TEXT);
  if (!isLong || !Array.isArray(expected) || !Array.isArray(actual)) {
    return [valueText(expected), valueText(actual)];
  }
  const differs = firstDifference(expected, actual);
  const alike = differs < 0 ? expected.length : differs;
  if (alike === 0) return [valueText(expected), valueText(actual)];
  const after = (list: readonly Value[]): string =>
    `the first ${alike} are the same, then ${valueText(list.slice(alike))}`;
  return [after(expected), after(actual)];
}

function valueText(value: Value): string {
  return cut(JSON.stringify(value), MOST_VALUE_TEXT);
}

/** The counts, at the end. */
export function summary(result: CheckResult, style: Style = PLAIN): string {
  const { traces, valid, invalid, malformed, events, engine } = result;
  const verdict =
    `${hasPassed(result) ? style.good("PASSED") : style.bad("FAILED")}: ${counted(traces, "trace")}, ` +
    `${withCommas(valid)} valid, ${withCommas(invalid)} invalid, ${withCommas(malformed.length)} malformed`;
  if (traces === 0) return `${verdict}\n`;
  const actions = actionCounts(result.coverage);
  const rules = ruleCounts(result).map(([rule, { granted, refused }]) =>
    row(rule, granted, refused),
  );
  const { granting, refusing } = unseenRules(result);
  return [
    ...actions.map(([action, count]) => row(action, count)),
    ...(result.rules === null ? [] : ["", row("rule", "granted", "refused"), ...rules]),
    "",
    ...listed("failed by", failuresByRule(result)),
    ...basisLines(result),
    // Two equal runs have the same text: how fast they were is reported elsewhere.
    `${verdict}; ${counted(events, "event")} by ${engine}`,
    ...listed(
      "not seen in these traces",
      actions.flatMap(([action, count]) => (count === 0 ? [action] : [])),
    ),
    ...listed("rules that never allowed a step", granting),
    ...listed("rules that never refused one", refusing),
    "",
  ].join("\n");
}

function listed(label: string, names: readonly string[]): readonly string[] {
  return names.length === 0 ? [] : [`${label}: ${names.join(", ")}`];
}

function row(name: string, ...cells: readonly (number | string)[]): string {
  const texts = cells.map((cell) =>
    (typeof cell === "number" ? withCommas(cell) : cell).padStart(10),
  );
  return `  ${name.padEnd(32)}${texts.join("")}`;
}

/** One bug fails many runs. This line shows how many bugs there may be. */
function failuresByRule({ divergences }: CheckResult): readonly string[] {
  if (divergences.length < 2) return [];
  const counts = new Map<string, number>();
  for (const { because, kind } of divergences) {
    const name = because[0]?.name ?? kind;
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts].sort(([, a], [, b]) => b - a).map(([name, count]) => `${name} (${count})`);
}
