import { counted } from "../../../src/support/counted.ts";
import { withLabel } from "../../../src/support/layout.ts";
import { truncate } from "../../../src/support/text.ts";
import { IS_SPEC_PROVED, UNPROVED_FIELDS } from "../../../src/tla/engine/unproved.ts";
import type { MalformedTrace } from "../../read/files/traces.ts";
import { coverageGaps } from "../../search/steps/coverage.ts";
import type { Finding } from "../../search/steps/engine.ts";
import { list } from "../../search/steps/plain-values.ts";
import type { Explanation } from "../explain/explain.ts";
import { firstDifference } from "../explain/text.ts";
import { isCoveredByProof, proofWarning } from "./allowed.ts";
import { locationText } from "./certification.ts";
import {
  type CheckResult,
  hasPassed,
  isCertified,
  joinNotes,
  littleSeen,
  notesOf,
  printable,
  verdictOf,
  verdictWordOf,
} from "./result.ts";
import { groupRows } from "./row-details.ts";
import { paragraphsOf, reportSections } from "./sections.ts";
import { PLAIN, type Style } from "./summary.ts";
import { failureSummary, passText, type TextOptions } from "./summary-text.ts";

/** The version of the JSON report. spec/report.schema.json describes its fields. */
export const REPORT_VERSION = 1;

const MAX_VALUE_LENGTH = 400;

/** The result as text for people: each cause explained once, then a summary. */
export function textReport(result: CheckResult, style: Style = PLAIN, isVerbose = false): string {
  if (!hasFailures(result)) return passText(result, { style, isVerbose });
  const groups = groupRows(result).filter((it) => isVerbose || !it.accepted);
  const shown = groups.flatMap(({ rows }) => (isVerbose ? rows : rows.slice(0, 1)));
  const left = groups.flatMap(({ verdict, rows }) =>
    isVerbose || verdict === "UNCERTIFIED" ? [] : rows.slice(1),
  );
  return [
    ...shown.flatMap((row) => row.malformed).map((fault) => questionText(fault, style)),
    ...shown.flatMap((row) => row.divergences).map((each) => explanationText(each, style)),
    ...(left.length === 0
      ? []
      : [`--verbose explains ${counted(left.length, "more trace")} with these causes.\n`]),
    ...(result.otherFailures ?? []).map(
      ({ kind, details }) => `${labelled(kind, details).join("\n")}\n`,
    ),
    ...joinNotes(result).map((note) => `note  ${note}\n`),
    summary(result, { style, isVerbose }),
  ].join("\n");
}

/** The text report without its failures. It has the notes only if `hasFailures` is false. */
export function summary(result: CheckResult, options: TextOptions = {}): string {
  if (!hasFailures(result)) return passText(result, options);
  return failureSummary(result, options);
}

/** Whether the text report has failures or errors before its summary. */
export function hasFailures(result: CheckResult): boolean {
  return ["FAILED", "NO VERDICT"].includes(verdictWordOf(result));
}

/** The report of `lockstep check --json`. spec/report.schema.json describes its fields. */
export interface CheckReport extends Omit<CheckResult, "rules"> {
  readonly report: typeof REPORT_VERSION;
  /** Whether there were traces, all of them were read and are valid, and nothing else failed. */
  readonly passed: boolean;
  /** Whether the exit code is 0. Without expectations, it equals `passed`. */
  readonly accepted: boolean;
  /** Whether it has passed, and each trace has a certificate. Only then is the verdict PASSED. */
  readonly certified: boolean;
  /**
   * False if an allowed rule was false. Also false if a trace was checked by its messages alone,
   * unless `certified` is true, and if the spec is not proved.
   */
  readonly coveredByProof: boolean;
  /** Only after an edit of the spec that is not accepted: the edits, and what ignores them. */
  readonly unprovedSpec?: {
    readonly edited: readonly string[];
    readonly ignored: readonly string[];
  };
  readonly rules?: NonNullable<CheckResult["rules"]>;
  readonly coverageGaps: readonly string[];
  /** A warning, if the traces are valid but have no election or no commit. */
  readonly littleSeen?: string;
}

/** The result as the one document of `--json`. */
export function jsonReport(result: CheckResult): string {
  const warning = proofWarning(result.allowed);
  const certified = isCertified(result);
  const report = {
    report: REPORT_VERSION,
    passed: hasPassed(result),
    accepted: verdictOf(result) === "holds",
    certified,
    coveredByProof:
      IS_SPEC_PROVED &&
      isCoveredByProof(result.allowed) &&
      (certified || result.basis.byMessages === undefined),
    ...UNPROVED_FIELDS,
    ...result,
    // `JSON.stringify` leaves out a field that is undefined. Here that removes a field of `result`.
    rules: result.rules ?? undefined,
    notes: warning === null ? notesOf(result) : [...notesOf(result), warning],
    coverageGaps: result.traces === 0 ? [] : coverageGaps(result),
    littleSeen: littleSeen(result)[0],
  };
  return `${JSON.stringify(report, null, 2)}\n`;
}

const HEADLINES: Readonly<Record<Explanation["kind"], string>> = {
  notEnabled: "the spec does not allow this action here",
  mismatch: "the spec gives this action a different result",
  violated: "the step violates a property",
  notSent: "no server sent the message that it receives",
};

/** Which event fails, in which way, and whether the trace shows harm. */
export function headlineOf(explanation: Explanation): string {
  const { server, seq, action, kind, group, byMessages, property, harm } = explanation;
  const where = group === undefined ? "" : ` in group ${group}`;
  const fault = byMessages
    ? `${property}${where}: no correct Raft sends these messages`
    : `${server} #${seq} ${action}${where}: ${HEADLINES[kind]}`;
  if (explanation.safeDesign && !harm)
    return printable(`${fault} (no harm seen; fits a safe design)`);
  if (harm === undefined) return printable(fault);
  return printable(`${fault} (${harm === null ? "no harm seen" : "harm seen"})`);
}

/** The first rule, variable or property among the reasons for a divergence. */
export function ruleOf({ because, kind }: Explanation): string {
  return because[0]?.name ?? kind;
}

/** One divergence: the verdict first, then the reasons. */
export function explanationText(divergence: Explanation, style: Style = PLAIN): string {
  const { file, line, kind, findings } = divergence;
  const facts = factsOf(divergence);
  const received = facts.received.map((text) => truncate(text, MAX_VALUE_LENGTH));
  const differing = findings.filter((it) => kind === "mismatch" && it.expected !== it.actual);
  const causes = divergence.before.map(
    (it) => `${it.file === file ? "" : `${it.file}:`}${it.line}: ${it.text}`,
  );
  return [
    `${style.bad("FAILED")}  ${style.strong(printable(`${file}:${line}`))}  ${headlineOf(divergence)}`,
    ...labelled("what", [divergence.did]).map(style.strong),
    ...reportSections(divergence).flatMap((section) =>
      labelled(section.label, paragraphsOf(section)),
    ),
    ...labelled("event", [divergence.event]),
    ...labelled("received", received),
    ...labelled("before it", facts.before),
    ...differing.flatMap((finding) => labelled("differs", sidesText(finding))),
    ...labelled("the rules", facts.rules),
    ...labelled("the spec", facts.spec),
    ...labelled("led here", causes),
    ...labelled("minimal", facts.minimal),
    ...labelled("replay", facts.replay),
    "",
  ].join("\n");
}

/** Why a trace has no verdict, in the layout of a failure. */
export function questionText(fault: MalformedTrace, style: Style = PLAIN): string {
  const { cause, field, message, problem, remedy, logged, atStake, command, repeats } = fault;
  const verdict = style.bad("NO VERDICT");
  if (problem === undefined) return `${verdict}  ${printable(message)}\n`;

  const place = style.strong(printable(locationText(fault)));
  const headline =
    atStake === undefined ? "this cannot be checked as it is" : "the trace does not say enough";
  const some = (text: string | undefined) => (text ? [text] : []);
  return [
    `${verdict}  ${place}  ${headline}${cause ? ` (${cause})` : ""}`,
    ...labelled("what", [`${field && `${field}: `}${problem}.`]).map(style.strong),
    ...labelled("line", some(logged)),
    ...labelled("at stake", some(atStake)),
    ...labelled("to do", some(remedy?.replace(/(?<![.?])$/, "."))),
    ...labelled("then run", repeats ? [] : some(command).map(style.command)),
    "",
  ].join("\n");
}

const GAVE_UP = "; the search gave up, so fewer may be enough";

/** The facts of a divergence, as paragraphs. A list is empty if there is nothing to say. */
export function factsOf({ received, stateText, decisions, minimal, replay, ...own }: Explanation) {
  const { spec, conjunct, kind } = own;
  const says = conjunct
    ? ` ${kind === "mismatch" ? "gives the value" : "is false"}: ${conjunct.text}`
    : "";
  const some = (...texts: (string | null | undefined)[]) => texts.flatMap((text) => text || []);
  return {
    received: some(received && JSON.stringify({ ...received, id: undefined })),
    before: some(stateText),
    rules: some(decisions.map(({ rule, holds }) => `${rule} is ${holds}`).join(", ")),
    spec: some(spec && spec + says, conjunct?.values && `here: ${conjunct.values}`),
    minimal: some(
      minimal &&
        `${minimal.file} (${counted(minimal.events, "event")}${minimal.gaveUp ? GAVE_UP : ""})`,
    ),
    replay: some(replay),
  };
}

/** Paragraphs after a label. They may quote a trace. */
export function labelled(label: string, paragraphs: readonly string[]): readonly string[] {
  return withLabel(label, paragraphs.map(printable));
}

/**
 * Shows both values. A common prefix of long lists is skipped, because truncation could hide the
 * difference.
 */
function sidesText({ name, expected, actual }: Finding): readonly string[] {
  const isLong = [expected, actual].some(
    (value) => JSON.stringify(value).length > MAX_VALUE_LENGTH,
  );
  const isList = isLong && Array.isArray(expected) && Array.isArray(actual);
  // One more item makes the lists differ, also if `expected` is a prefix of `actual`.
  const commonLength = isList ? firstDifference([...expected, "its end"], actual) : 0;
  const [own, other] = [expected, actual].map((side) => {
    const text = truncate(
      JSON.stringify(commonLength > 0 ? list(side).slice(commonLength) : side),
      MAX_VALUE_LENGTH,
    );
    return commonLength > 0 ? `the first ${commonLength} are the same, then ${text}` : text;
  });
  return [name, `  expected by the spec   ${own}`, `  actual in the trace    ${other}`];
}
