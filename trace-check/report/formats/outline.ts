/** A verdict and its failures, for CI. The JUnit, GitHub and Markdown reports are built from it. */

import { keepWhole } from "../../../src/support/keep-whole.ts";
import type { FileLocation, MalformedTrace } from "../../read/files/traces.ts";
import type { Explanation } from "../explain/explain.ts";
import { proofWarning } from "./allowed.ts";
import {
  describeMeaning,
  describeNextStep,
  locationText,
  type UncertifiedTrace,
} from "./certification.ts";
import { ruleOf } from "./failure-facts.ts";
import { explanationText } from "./failure-text.ts";
import { type CheckResult, notesOf, type OtherFailure, printable } from "./result.ts";
import { type DetailedRow, detailRows } from "./row-details.ts";
import { proposeEntries, tabulateRows } from "./rows-text.ts";
import { basisLines, verdictLine } from "./summary.ts";
import { summary } from "./text.ts";

/** One reason why a command fails. Its file is empty if it has none; line 0 is the whole file. */
export interface ReportedFailure extends FileLocation {
  /** Failures with the same kind probably have the same cause. */
  readonly kind: string;
  /** One line, with the rule if one is broken. */
  readonly title: string;
  /** For JUnit, where programs may read it. By default the title. */
  readonly brief?: string;
  readonly text: string;
}

/** One test of a JUnit report. It has passed if it neither fails nor is skipped. */
export interface TestCase {
  readonly name: string;
  readonly failures?: readonly ReportedFailure[];
  readonly skipped?: { readonly brief: string; readonly text: string };
}

export interface Outline {
  /** One for each trace. Without them, each failure is a test, and `passed` is one more. */
  readonly cases?: readonly TestCase[];
  /** The traces by cause, and the entries that would accept the red ones. */
  readonly table?: readonly string[];
  /** Such as `lockstep check`. */
  readonly command: string;
  /** One line that begins with the word of the verdict. */
  readonly verdict: string;
  /** Empty exactly if the exit code is 0. */
  readonly failures: readonly ReportedFailure[];
  /** The traces without a certificate that `--allow` accepts. The others are among the failures. */
  readonly uncertified?: readonly ReportedFailure[];
  /** What has passed, such as "3 runs"; null if nothing has. */
  readonly passed?: string | null;
  /** A warning, if the proof does not cover the verdict. */
  readonly warning: string | null;
  /** What the verdict rests on, and what was not looked at. */
  readonly notes: readonly string[];
  /** The end of the text report, with the verdict. */
  readonly summary: string;
}

/** The outline of a check of traces. */
export function outlineOf(result: CheckResult, isVerbose = false): Outline {
  const rows = detailRows(result);
  // The traces stand for a missing certificate, because they have its line and its reason.
  const others = (result.otherFailures ?? [])
    .filter(({ kind }) => kind !== "certificate" || result.uncertified.length === 0)
    .map(otherReport);
  const cases: TestCase[] = [
    ...rows.map(toCase),
    ...others.map((it) => ({ name: it.kind, failures: [it] })),
  ];
  return {
    command: "lockstep check",
    verdict: verdictLine(result),
    cases,
    table: [...tabulateRows(result, isVerbose), ...proposeEntries(result, isVerbose)],
    failures: cases.flatMap(({ failures = [] }) => failures),
    uncertified: rows
      .filter((row) => row.accepted && row.expected === undefined)
      .flatMap(listFindings),
    warning: proofWarning(result.allowed),
    notes: [...basisLines(result), ...notesOf(result)],
    summary: summary(result, { isVerbose }),
  };
}

/** Only a certified trace is a passed test. */
function toCase(row: DetailedRow): TestCase {
  const { verdict, expected } = row;
  const name = printable(row.name);
  const findings = listFindings(row);
  if (!row.accepted) return { name, failures: findings };
  if (verdict === "PASSED") return { name };

  const brief =
    expected === undefined
      ? (findings[0]?.brief ?? verdict.toLowerCase())
      : printable(`${verdict}, as expected: ${expected}`);
  return { name, skipped: { brief, text: findings.map(({ text }) => text).join("\n") } };
}

function listFindings({
  divergences,
  malformed,
  uncertified,
}: DetailedRow): readonly ReportedFailure[] {
  return [
    ...divergences.map(failureOf),
    ...malformed.map(questionReport),
    ...uncertified.map(uncertifiedReport),
  ];
}

function questionReport({
  file,
  line,
  message,
  command,
  repeats,
}: MalformedTrace): ReportedFailure {
  const text = command && !repeats ? `${message}\nThen run: ${printable(command)}` : message;
  return { file, line, kind: "malformed", title: "malformed trace", brief: "malformed", text };
}

function otherReport({ kind, file, message, details }: OtherFailure): ReportedFailure {
  return { file, line: 0, kind, title: message, text: [message, ...details].join("\n") };
}

/** A trace without a certificate, for CI. */
export function uncertifiedReport(trace: UncertifiedTrace): ReportedFailure {
  const { file, line, reason } = trace;
  const text = printable(`UNCERTIFIED  ${keepWhole(locationText({ file, line }))}  ${reason}`);
  return {
    file,
    line,
    kind: "uncertified",
    title: "no certificate",
    brief: printable(`uncertified: ${reason}`),
    text: `${text}\n${describeNextStep(trace)}\nThis means that ${describeMeaning([trace])}.`,
  };
}

/** A divergence for CI. Its kind joins divergences of the same action and rule. */
function failureOf(divergence: Explanation): ReportedFailure {
  const { file, line, kind, action, property, server, seq, group } = divergence;
  const who = divergence.byMessages ? server : `${server} #${seq}`;
  const where = `${who}${group === undefined ? "" : ` in group ${group}`}`;
  return {
    file,
    line,
    kind: [kind, action, property].join(),
    title: printable(`${action} of ${where} diverges from the spec: ${ruleOf(divergence)}`),
    brief: `${kind}: ${action} of ${where}`,
    text: explanationText(divergence),
  };
}

/** One bug often fails many traces. So the first failure of each kind comes before all others. */
export function distinctKindsFirst(
  failures: readonly ReportedFailure[],
): readonly ReportedFailure[] {
  const first = new Map<string, ReportedFailure>();
  for (const each of failures) if (!first.has(each.kind)) first.set(each.kind, each);
  // A Set keeps each failure at its first place.
  return [...new Set([...first.values(), ...failures])];
}

/**
 * The text up to the last line that fits, and then `…`. It cuts inside a line if it would otherwise
 * keep less than half of `maxLength`.
 */
export function cutAtLine(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const shown = text.slice(0, maxLength - 2);
  return `${shown.slice(0, Math.max(shown.lastIndexOf("\n"), maxLength / 2))}\n…`;
}
