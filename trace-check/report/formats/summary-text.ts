/** The end of the text report. If nothing has failed, it is the whole report. */

import { keepWhole } from "../../../src/support/keep-whole.ts";
import { someOf } from "../../../src/support/text.ts";
import type { Assumption } from "../../verdict/assumptions.ts";
import { isAboutTest } from "../explain/chaos-causes.ts";
import { allowedLines, isCoveredByProof } from "./allowed.ts";
import { adviseOnAssumptions, describeAssumptions } from "./assumptions.ts";
import { describeNextStep, locationText, type UncertifiedTrace } from "./certification.ts";
import { detailsOf } from "./details-text.ts";
import { isBrief } from "./lengths.ts";
import { namesSilentServers, namesUnknownFields, summarizeNotes } from "./notes-text.ts";
import { type CheckResult, littleSeen, notesOf, printable } from "./result.ts";
import { countOthers } from "./rows.ts";
import { describeExpectations, listExpected, proposeEntries, tabulateRows } from "./rows-text.ts";
import {
  assumedLines,
  describeUncovered,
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
import { isOwnName, listUnusual, OWN_NAMES_ADVICE } from "./unread-advice.ts";

export interface TextOptions {
  readonly style?: Style;
  /** Whether to show the tables, and every note. */
  readonly isVerbose?: boolean;
  /** Whether each cause has been explained above, with its count. */
  readonly followsCauses?: boolean;
  /** Whether the traces are those of a chaos test, whose recap needs the room. */
  readonly isOfChaos?: boolean;
}

/** The name and its place get a short line of their own. */
const AFTER_PLACE = "\n  ";

/** The report of PASSED and of UNCERTIFIED. The verdict comes first. */
export function passText(result: CheckResult, options: TextOptions): string {
  const { style = PLAIN, isVerbose = false } = options;
  const allowed = allowedLines(result.allowed).map(printable);
  // A rule that was false is the reason for the verdict. One that never was is only a note.
  const wasAllowed = !isCoveredByProof(result.allowed);
  const lines = [
    verdictLine(result, style),
    ...meaningLines(result),
    ...describeExpectations(result),
    ...(isVerbose ? [] : listExpected(result)),
    ...describeUncertified(result, isVerbose, style),
    ...(wasAllowed ? allowed : []),
    ...describeLimits(result, isVerbose),
    ...littleSeen(result),
    ...(isVerbose ? notesOf(result).map((note) => `note  ${note}`) : summarizeNotes(result)),
    ...(wasAllowed ? [] : allowed),
  ];
  return joinParagraphs([
    lines,
    isVerbose ? tabulateRows(result, true) : [],
    proposeEntries(result, isVerbose),
    ...detailsOf(result, isVerbose),
  ]);
}

/**
 * What follows the failures and the errors. The verdict comes last, where a terminal still shows
 * it.
 */
export function failureSummary(result: CheckResult, options: TextOptions): string {
  const { style = PLAIN, isVerbose = false, followsCauses = false } = options;
  const isShort = followsCauses && !isVerbose;
  const hasTraces = result.traces > 0;
  const entries = proposeEntries(result, isVerbose);
  // A brief report keeps its causes together, and has no room for a paragraph of its own.
  const isChaos = isShort && options.isOfChaos === true && result.invalid > 0;
  const isTight = isChaos || (isShort && isBrief(result));
  const lines = [
    ...(isShort && !isTight ? offerMore(result) : []),
    ...(hasTraces ? describeUncertified(result, isVerbose, style) : []),
    ...(hasTraces ? describeLimits(result, isVerbose, isChaos) : []),
    ...(hasTraces ? allowedLines(result.allowed).map(printable) : []),
    ...littleSeen(result),
    ...(isShort ? summarizeNotes(result) : []),
    ...(hasTraces ? describeExpectations(result) : []),
    ...(isShort ? listExpected(result) : []),
    ...(isTight ? [...entries, ...(isChaos ? offerPicture(result) : offerMore(result))] : []),
    verdictLine(result, style),
  ];
  return joinParagraphs([
    ...(hasTraces ? detailsOf(result, isVerbose) : []),
    isShort ? [] : tabulateRows(result, isVerbose),
    isTight ? [] : entries,
    lines,
  ]);
}

function offerMore({ rows, divergences }: CheckResult): readonly string[] {
  const red = rows.filter(({ accepted }) => !accepted);
  if (red.length > 1) return ["more: --verbose names each trace, and explains it in full"];
  const isShortened = red.length > 0 && divergences.length > 0;
  return isShortened ? ["more: --verbose has the message, the state and more earlier steps"] : [];
}

function offerPicture({ divergences }: CheckResult): readonly string[] {
  if (divergences.every(isAboutTest)) return [];
  return ["more: --verbose explains each trace in full, and --open draws it"];
}

/**
 * What the traces have shown, and what their passes rest on. Each verdict has these lines.
 *
 * @param isRedChaos such a test has ended early, so its counts say nothing
 */
function describeLimits(
  result: CheckResult,
  isVerbose: boolean,
  isRedChaos = false,
): readonly string[] {
  const { assumptions = [], basis } = result;
  const red = new Set(result.rows.flatMap(({ accepted, name }) => (accepted ? [] : name)));
  const rejected = result.uncertified.filter(
    ({ assumption, trace }) => assumption && red.has(trace),
  );
  const isRed = ({ name }: Assumption) => rejected.some(({ assumption }) => assumption === name);
  const named = isVerbose
    ? [
        ...assumptions.flatMap((each) => describeAssumptions([each], AFTER_PLACE)),
        ...new Set(rejected.map(describeNextStep)),
      ]
    : [
        ...adviseOnAssumptions(assumptions.filter(isRed), { isBrief: isBrief(result) }),
        ...describeAssumptions(
          assumptions.filter((each) => !isRed(each)),
          AFTER_PLACE,
        ),
      ];
  const assumed = [
    ...describeUncovered(result),
    ...named,
    ...(isVerbose ? listAssumedPasts(result) : summarizePasts(result)),
    ...(!isVerbose && (basis.undecided || basis.undecidedEntries) ? assumedLines(result) : []),
  ];
  if (isRedChaos) return assumed;
  return [
    ...assumed,
    seenLine(result, !isVerbose),
    ...listUnseen(result),
    ...testedLines(result, !isVerbose),
    ...(isVerbose ? unreadLines(result, true) : warnOfUnread(result)),
  ];
}

/** One line for each kind of assumed past. */
function summarizePasts(result: CheckResult): readonly string[] {
  const byKind = Map.groupBy(listAssumedPasts(result), (_, at) => result.assumedKinds?.[at]);
  return [...byKind.values()].map(([first, ...others]) => first + countOthers(others.length));
}

/** Only the values in which a bug could hide, unless a note names them. */
function warnOfUnread(result: CheckResult): readonly string[] {
  const isNamed = (kind: string) =>
    isOwnName(kind)
      ? namesUnknownFields(result)
      : kind === "servers without lines" && namesSilentServers(result);
  const kinds = listUnusual(result.unread.map(({ kind }) => kind)).filter((it) => !isNamed(it));
  if (kinds.length === 0) return [];

  const gaps = kinds.filter((kind) => !isOwnName(kind));
  const names = someOf([...gaps, ...kinds.filter(isOwnName)], 2);
  const advice = gaps.length > 0 ? "A bug could hide there" : OWN_NAMES_ADVICE;
  return [printable(`unread: ${names}. ${advice}`)];
}

/** For each cause: one trace without a certificate, how many more there are, and the next step. */
function describeUncertified(
  result: CheckResult,
  isVerbose: boolean,
  style: Style,
): readonly string[] {
  // A rejected assumption has its place in the line `assumed`.
  const uncertified = result.uncertified
    .filter(({ assumption }) => assumption === undefined)
    .map((each) => styleCommand(each, style));
  if (isVerbose) return uncertifiedLines({ uncertified });

  const byCause = Map.groupBy(uncertified, (each) => each.knownFault ?? each.cause);
  const describe = (first: UncertifiedTrace, others: readonly unknown[]) => [
    `no certificate: ${keepWhole(locationText(first))}${countOthers(others.length)}: ${first.reason}`,
    describeNextStep(first),
  ];
  return [...byCause.values()]
    .flatMap(([first, ...others]) => (first ? describe(first, others) : []))
    .map(printable);
}

/** A reason may end in a command, which the reader copies. */
function styleCommand(trace: UncertifiedTrace, style: Style): UncertifiedTrace {
  const { reason, command } = trace;
  if (command === undefined) return trace;
  return { ...trace, reason: reason.slice(0, -command.length) + style.command(command) };
}

function joinParagraphs(paragraphs: readonly (readonly string[])[]): string {
  const texts = paragraphs.filter((lines) => lines.length > 0).map((lines) => lines.join("\n"));
  return `${texts.join("\n\n")}\n`;
}
