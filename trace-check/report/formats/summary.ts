/** The verdict of a check, and the lines that say what it rests on. All reports share them. */

import { byNumber, counted, withCommas } from "../../../src/support/counted.ts";
import { keepWhole } from "../../../src/support/keep-whole.ts";
import { someOf, truncate } from "../../../src/support/text.ts";
import { CORE_VARIABLES } from "../../read/basis.ts";
import { allowedLines } from "./allowed.ts";
import { describeAssumptions } from "./assumptions.ts";
import { describeMeaning, listUncertified, unreadText } from "./certification.ts";
import { type CheckResult, isAsExpected, littleSeen, printable, verdictWordOf } from "./result.ts";
import { describeExpectations } from "./rows-text.ts";

/**
 * How to mark words in text: colours for a terminal, or nothing. `command` gives a command that
 * begins with `lockstep` in the form in which the reader can run it.
 */
export type Style = Readonly<
  Record<"bad" | "good" | "open" | "strong" | "command", (text: string) => string>
>;

const unchanged = (text: string) => text;
export const PLAIN: Style = {
  bad: unchanged,
  good: unchanged,
  open: unchanged,
  strong: unchanged,
  command: keepWhole,
};

const STYLE_OF = {
  PASSED: "good",
  UNCERTIFIED: "open",
  FAILED: "bad",
  "NO VERDICT": "bad",
} as const;

/** The verdict and the counts. Two equal runs have the same line, so it has no speed. */
export function verdictLine(result: CheckResult, style: Style = PLAIN): string {
  const { traces, events, engine, otherFailures = [] } = result;
  const word = verdictWordOf(result);
  const quiet = result.rows.filter((row) => row.verdict === "NOTHING TO CHECK" && row.accepted);
  const parts = [
    ...otherFailures.map(({ message }) => message),
    ...countsOf(result),
    ...(quiet.length === 0 ? [] : [`${withCommas(quiet.length)} more with nothing to check`]),
    ...(traces === 0 ? [] : [counted(events, "event") + describeEngine(engine)]),
  ];
  const head = isAsExpected(result)
    ? style.good(`${word}, as expected`)
    : style[STYLE_OF[word]](word);
  return `${head}: ${parts.join("; ")}`;
}

/** The usual engine needs no mention. A wire trace has no other. */
function describeEngine(engine: string): string {
  const others = engine.split(" and ").filter((name) => name !== "wire");
  const named = others.every((name) => name === "compiled") ? "" : ` by ${others.join(" and ")}`;
  if (!engine.includes("wire")) return named;
  return `${named}, ${others.length > 0 ? "partly " : ""}from messages`;
}

/** How many traces have each verdict. */
export function countVerdicts({ invalid, valid, certifiedTraces, rows }: CheckResult) {
  return {
    FAILED: invalid,
    "NO VERDICT": rows.filter(({ verdict }) => verdict === "NO VERDICT").length,
    UNCERTIFIED: valid - certifiedTraces,
    PASSED: certifiedTraces,
  };
}

/** Only the verdict of the run is in capitals, because scripts look for it. */
function describeCounts(result: CheckResult): string {
  const counts = Object.entries(countVerdicts(result)).filter(([, count]) => count > 0);
  const total = counts.reduce((sum, [, count]) => sum + count, 0);
  const parts = counts.map(([word, count]) => `${withCommas(count)} ${word.toLowerCase()}`);
  return [counted(total, "trace"), ...parts].join(", ");
}

function countsOf(result: CheckResult): readonly string[] {
  const { traces, malformed, certifiedTraces, otherFailures = [] } = result;
  const all = counted(traces, "trace");
  switch (verdictWordOf(result)) {
    case "PASSED":
      return [`${all}, certified`];
    case "UNCERTIFIED":
      return [`${withCommas(traces - certifiedTraces)} of ${all}`];
    case "FAILED":
      return [describeCounts(result)];
    case "NO VERDICT":
      if (malformed.length === 0) return otherFailures.length > 0 ? [] : ["there is no trace"];
      return [
        `${counted(malformed.length, "input")} cannot be checked`,
        ...(traces === 0
          ? []
          : [`${counted(traces, "other trace")} ${byNumber(traces, "breaks", "break")} no rule`]),
      ];
  }
}

const PASSED_MEANS = "the spec, which is proved safe, explains every line; other runs may differ";

/** What PASSED or UNCERTIFIED establishes. Empty for any other verdict. */
export function meaningLines(result: CheckResult): readonly string[] {
  const word = verdictWordOf(result);
  if (word === "UNCERTIFIED") return [`means: ${describeMeaning(result.uncertified)}`];
  return word === "PASSED" ? [`means: ${PASSED_MEANS}`] : [];
}

/** A line for each trace without a certificate, and the next steps. */
export function uncertifiedLines({
  uncertified,
}: Pick<CheckResult, "uncertified">): readonly string[] {
  return listUncertified(uncertified).map(printable);
}

const MAX_SERVERS_LENGTH = 60;

/** What happened in the runs. @param isShort whether the verdict's line says enough of messages */
export function seenLine({ basis, traces }: CheckResult, isShort = false): string {
  const servers = printable(truncate(basis.servers.join(", "), MAX_SERVERS_LENGTH));
  const seen = [
    `${counted(basis.servers.length, "server")} (${servers})`,
    `terms up to ${basis.highestTerm}`,
    counted(basis.leaders, "leader"),
    counted(basis.committed, "committed entry", "committed entries"),
    counted(basis.restarts, "restart"),
  ];
  // A pass cannot show a fault in what was never logged, although no value is unread.
  const { byMessages = 0, notCompared } = basis;
  const some = byMessages < traces ? ` in ${counted(byMessages, "trace")}` : "";
  const missing = CORE_VARIABLES.filter((name) => notCompared.includes(name));
  const limits = [
    ...(byMessages > 0 && !isShort ? [`by messages alone${some}`] : []),
    ...(missing.length > 0 ? [`not always logged: ${missing.join(", ")}`] : []),
  ];
  return `seen: ${[seen.join(", "), ...limits].join("; ")}`;
}

/** What the certified traces do not show. A pass says nothing about it. */
export function listUnseen({ unseen = [] }: CheckResult): readonly string[] {
  return unseen.length === 0 ? [] : [`did not see: ${unseen.join(", ")}`];
}

/** Which rules for messages had something to check. It lists the shorter of the two sets. */
export function testedLines(
  { basis: { tested = {} } }: CheckResult,
  isShort = false,
): readonly string[] {
  const all = Object.keys(tested);
  if (all.length === 0) return [];
  const some = all.filter((rule) => tested[rule] !== 0);
  const others = all.filter((rule) => tested[rule] === 0);
  const count = `tested: ${some.length} of ${all.length} rules`;
  if (some.length === 0 || others.length === 0) return [count];
  const name = (rules: readonly string[]) => (isShort ? someOf(rules, 2) : rules.join(", "));
  return [
    some.length < others.length ? `${count}: ${name(some)}` : `${count}, all but ${name(others)}`,
  ];
}

/** How many certificates need an assumption that is not allowed. */
function countRejected({ rows }: CheckResult): number {
  return rows.filter((row) => row.assumptions && row.verdict !== "PASSED" && !row.certifiedLines)
    .length;
}

/** How much was not compared. Empty if no trace is certified, because only those are counted. */
export function unreadLines(result: CheckResult, isShort: boolean): readonly string[] {
  const count = result.certifiedTraces + countRejected(result);
  if (count === 0) return [];
  const where = count < result.traces ? ` in ${counted(count, "certified trace")}` : "";
  return [printable(`unread${where}: ${unreadText(result, isShort)}`)];
}

/** How many lines the accepted names leave without a certificate. */
export function describeUncovered({ rows }: CheckResult): readonly string[] {
  const all = rows.flatMap((row) => (row.accepted && row.certifiedLines) || []);
  if (all.length === 0) return [];
  const lines = all.reduce((sum, { of }) => sum + of, 0);
  const uncovered = lines - all.reduce((sum, { count }) => sum + count, 0);
  const traces = counted(all.length, "accepted trace");
  return [`not certified: ${withCommas(uncovered)} of ${counted(lines, "line")} of ${traces}`];
}

/** The starts and the lost lines that the certificates assume. */
export function listAssumedPasts({ assumed = [] }: CheckResult): readonly string[] {
  return assumed.map((it) => printable(`assumed: ${it}`));
}

/** What the certificates had to assume, if anything. */
export function assumedLines({
  hiddenEntries,
  basis,
  certifiedTraces,
}: CheckResult): readonly string[] {
  const { undecided = 0, undecidedEntries = 0 } = certifiedTraces > 0 ? basis : {};
  const all = [
    hiddenEntries > 0 && `${counted(hiddenEntries, "entry", "entries")} that no line shows`,
    undecided > 0 && `the safe reading of ${counted(undecided, "request")}`,
    undecidedEntries > 0 &&
      `that a state machine has ${counted(undecidedEntries, "entry", "entries")} which its lines leave open`,
  ].filter(Boolean);
  return all.length === 0 ? [] : [`assumed: ${all.join("; ")}`];
}

/**
 * All that the verdict rests on, for a report that has room for it. The traces without a
 * certificate are not among these lines, because each report marks them in its own way.
 */
export function basisLines(result: CheckResult): readonly string[] {
  return [...meaningLines(result), ...describeExpectations(result), ...runLines(result)];
}

/** The same, without the line about the verdict. */
export function runLines(result: CheckResult): readonly string[] {
  if (result.traces === 0) return [];
  return [
    seenLine(result),
    ...listUnseen(result),
    ...testedLines(result),
    ...unreadLines(result, false),
    ...describeUncovered(result),
    ...describeAssumptions(result.assumptions),
    ...listAssumedPasts(result),
    ...assumedLines(result),
    ...allowedLines(result.allowed).map(printable),
    ...littleSeen(result),
  ];
}
