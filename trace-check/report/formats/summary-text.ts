/** The end of the text report. If nothing has failed, it is the whole report. */

import { counted, withCommas } from "../../../src/support/counted.ts";
import { coverageOf } from "../../search/steps/coverage.ts";
import { allowedLines, isCoveredByProof } from "./allowed.ts";
import { describeAssumptions } from "./assumptions.ts";
import { describeNextStep } from "./certification.ts";
import { type CheckResult, littleSeen, notesOf, printable } from "./result.ts";
import { describeExpectations, proposeEntries, tabulateRows } from "./rows-text.ts";
import {
  assumedLines,
  listAssumedPasts,
  listUnseen,
  meaningLines,
  PLAIN,
  type Style,
  seenLine,
  testedLines,
  uncertifiedLines,
  unreadLines,
  verdictLine,
} from "./summary.ts";

export interface TextOptions {
  readonly style?: Style;
  /** Whether to show the tables, and every note. */
  readonly isVerbose?: boolean;
}

/** A certified pass has at most this many lines, unless tables are asked for. */
const MAX_LINES = 6;
/** A short report names this many traces without a certificate, and one for each further cause. */
const MAX_UNCERTIFIED = 3;

/** The report of PASSED and of UNCERTIFIED. The verdict comes first. */
export function passText(result: CheckResult, options: TextOptions): string {
  const { style = PLAIN, isVerbose = false } = options;
  const allowed = allowedLines(result.allowed).map(printable);
  // A rule that was false is the reason for the verdict. One that never was is only a note.
  const wasAllowed = !isCoveredByProof(result.allowed);
  const essential = [
    verdictLine(result, style),
    ...meaningLines(result),
    ...describeExpectations(result),
    ...someUncertified(result, isVerbose),
    ...(wasAllowed ? allowed : []),
    ...describeLimits(result, isVerbose),
  ];
  const remarks = [
    ...littleSeen(result),
    ...notesOf(result).map((note) => `note  ${note}`),
    ...(wasAllowed ? [] : allowed),
  ];
  const room = isVerbose ? remarks.length : Math.max(2, MAX_LINES - essential.length);
  const lines = [...essential, ...fitted(remarks, room)];
  return joinParagraphs([
    lines,
    ...describeRows(result, isVerbose),
    ...detailsOf(result, isVerbose),
  ]);
}

/** What the traces have shown, and what their passes rest on. Each verdict has these lines. */
function describeLimits(result: CheckResult, isVerbose: boolean): readonly string[] {
  const { assumptions = [], basis } = result;
  const named = isVerbose
    ? assumptions.flatMap((each) => describeAssumptions([each]))
    : describeAssumptions(assumptions);
  const red = new Set(result.rows.flatMap(({ accepted, name }) => (accepted ? [] : name)));
  const rejected = result.uncertified.filter(
    ({ assumption, trace }) => assumption && red.has(trace),
  );
  return [
    ...named,
    ...new Set(rejected.map(describeNextStep)),
    ...fitted(listAssumedPasts(result), isVerbose ? Number.POSITIVE_INFINITY : MAX_UNCERTIFIED),
    seenLine(result),
    ...listUnseen(result),
    ...testedLines(result),
    ...(!isVerbose && (basis.undecided || basis.undecidedEntries) ? assumedLines(result) : []),
    ...unreadLines(result, true),
  ];
}

function describeRows(result: CheckResult, isVerbose: boolean): readonly (readonly string[])[] {
  return [tabulateRows(result, isVerbose), proposeEntries(result, isVerbose)];
}

function joinParagraphs(paragraphs: readonly (readonly string[])[]): string {
  const texts = paragraphs.filter((lines) => lines.length > 0).map((lines) => lines.join("\n"));
  return `${texts.join("\n\n")}\n`;
}

/**
 * What follows the failures and the errors. The verdict comes last, where a terminal still shows
 * it.
 */
export function failureSummary(
  result: CheckResult,
  { style = PLAIN, isVerbose = false }: TextOptions,
): string {
  const table = describeRows(result, isVerbose);
  if (result.traces === 0) return joinParagraphs([...table, [verdictLine(result, style)]]);
  const lines = [
    ...someUncertified(result, isVerbose),
    ...describeLimits(result, isVerbose),
    ...allowedLines(result.allowed).map(printable),
    ...littleSeen(result),
    ...describeExpectations(result),
    verdictLine(result, style),
  ];
  return joinParagraphs([...detailsOf(result, isVerbose), ...table, lines]);
}

/** The lines that fit. If some do not, the last line counts them. */
function fitted(lines: readonly string[], room: number): readonly string[] {
  if (lines.length <= room) return lines;
  const shown = lines.slice(0, room - 1);
  return [...shown, `${counted(lines.length - shown.length, "more note")}: add --verbose`];
}

/** Each cause is shown, also if its first trace comes late. */
function someUncertified(result: CheckResult, isVerbose: boolean): readonly string[] {
  // A rejected assumption has its place in the line `assumed`.
  const all = result.uncertified.filter(({ assumption }) => assumption === undefined);
  const firsts = new Map(all.toReversed().map((each) => [each.cause, each]));
  // One answer settles the names of all traces, so that question is asked once.
  const uncertified = all.filter(
    (each, position) =>
      isVerbose ||
      (position < MAX_UNCERTIFIED && each.kind !== "names") ||
      firsts.get(each.cause) === each,
  );
  const left = all.length - uncertified.length;
  const more = `no certificate: ${counted(left, "more trace")}; --verbose names them`;
  return [...uncertifiedLines({ uncertified }), ...(left > 0 ? [more] : [])];
}

/** The paragraphs of `--verbose`. `--coverage` asks for those about actions and rules. */
function detailsOf(result: CheckResult, isVerbose: boolean): readonly (readonly string[])[] {
  const paragraphs = [
    ...(isVerbose ? [unreadTable(result), namesTable(result), assumedLines(result)] : []),
    ...(isVerbose || result.rules !== null ? coverageTables(result) : []),
  ];
  return paragraphs.filter((lines) => lines.length > 0);
}

function unreadTable({ unread }: CheckResult): readonly string[] {
  if (unread.length === 0) return [];
  const rows = unread.map(({ kind, count }) => [withCommas(count), kind] as const);
  return [["unread", "kind"] as const, ...rows].map(([count, kind]) =>
    printable(`${count.padStart(COUNT_WIDTH)}  ${kind}`),
  );
}

function namesTable({ readAs }: CheckResult): readonly string[] {
  if (readAs.length === 0) return [];
  const rows = [{ logged: "your name", name: "read as", place: "place" }, ...readAs];
  return rows.map(({ logged, name, place }) =>
    printable(`  ${`${logged} `.padEnd(NAME_WIDTH)}${`${name} `.padEnd(NAME_WIDTH)}${place}`),
  );
}

function coverageTables(result: CheckResult): readonly (readonly string[])[] {
  const { actions, rules, neverTaken, neverApplied, alwaysApplied } = coverageOf(result);
  const answers = rules.map(([rule, { granted, refused }]) =>
    row(rule, withCommas(granted), withCommas(refused)),
  );
  return [
    actions.map(([action, count]) => row(action, withCommas(count))),
    result.rules === null ? [] : [row("rule", "applied", "did not"), ...answers],
    [
      ...listed("not seen in these traces", neverTaken),
      ...listed("rules that never applied", neverApplied),
      ...listed("rules that always applied", alwaysApplied),
    ],
  ];
}

function listed(label: string, names: readonly string[]): readonly string[] {
  return names.length === 0 ? [] : [`${label}: ${names.join(", ")}`];
}

const NAME_WIDTH = 32;
const COUNT_WIDTH = 10;

function row(name: string, ...cells: readonly string[]): string {
  return `  ${name.padEnd(NAME_WIDTH)}${cells.map((cell) => cell.padStart(COUNT_WIDTH)).join("")}`;
}
