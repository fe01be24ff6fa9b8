/** One failure or one question as text, at five lengths. */

import { counted } from "../../../src/support/counted.ts";
import { keepWhole } from "../../../src/support/keep-whole.ts";
import { withLabel } from "../../../src/support/layout.ts";
import { joined, someOf } from "../../../src/support/text.ts";
import { IS_SPEC_PROVED } from "../../../src/tla/engine/unproved.ts";
import type { MalformedTrace } from "../../read/files/traces.ts";
import { isAboutTest } from "../explain/chaos-causes.ts";
import type { Explanation } from "../explain/explain.ts";
import { describeOffence, type Offence } from "../explain/offences.ts";
import { locationText } from "./certification.ts";
import { describeStep, factsOf, listDifferences } from "./failure-facts.ts";
import { type Recap, recapLines } from "./recap.ts";
import { printable } from "./result.ts";
import { countOthers, nameRule } from "./rows.ts";
import { listSections, paragraphsOf, type ReportSection, reportSections } from "./sections.ts";
import { PLAIN, type Style } from "./summary.ts";

/**
 * `full` is for `--verbose` and for files. `compact` is for one of several causes. `brief` is for
 * one of many, and has only the place and the advice. `chaos` leaves room for a recap.
 */
export type Length = "full" | "usual" | "chaos" | "compact" | "brief";

/** How a report shows one cause. */
interface EntryOptions {
  readonly length?: Length;
  /** How many more traces have the same cause. */
  readonly others?: number;
  /** In a chaos test, it is the section `led here`. */
  readonly recap?: Recap | undefined;
}

/** A label, and its paragraphs. */
type Part = readonly [label: string, paragraphs: readonly string[]];

/** The usual length has so many earlier lines: of the evidence, and of the failing server. */
const MAX_EVIDENCE = 12;
const MAX_OWN_STEPS = 2;

/** What the server has done wrong, the rule, and whether the trace shows harm. */
export function headlineOf(explanation: Explanation): string {
  const { server, subject = server, group, harm, safeDesign } = explanation;
  const who = group === undefined ? subject : `${subject} of group ${group}`;
  const offence = findOffence(explanation);
  const remarks = [
    ...(harm ? ["harm seen"] : harm === null && !isAboutTest(explanation) ? ["no harm seen"] : []),
    ...(safeDesign && !harm ? ["fits a safe design"] : []),
  ];
  const rule = offence.kind === "wrongValue" ? "" : ` (${nameRule(explanation)})`;
  return printable([`${who} ${offence.words}${rule}`, ...remarks].join("; "));
}

/** Failures of one rule are different bugs if this differs. A leader may lack votes, or a quorum. */
export function classifyFailure(explanation: Explanation): Offence["kind"] {
  return findOffence(explanation).kind;
}

function findOffence(explanation: Explanation): Offence {
  const { because, kind } = explanation;
  const rule = nameRule(explanation);
  if (kind !== "notSent" && because[0]?.name === "the logging")
    return { kind: "wrongLogging", words: "seems to log a step wrongly" };

  const isVariable = kind === "mismatch" && because[0]?.meaning === undefined;
  const wrongValue = { kind: "wrongValue", words: `has a wrong ${rule}` } as const;
  // `role` names a guard too.
  if (isVariable && rule === "role") return wrongValue;
  const unknown = { kind: "unknown", words: "took a step that the spec does not allow" } as const;
  return describeOffence(rule, explanation) ?? (isVariable ? wrongValue : unknown);
}

/** One divergence: what has happened, and then what to do. */
export function explanationText(
  divergence: Explanation,
  style: Style = PLAIN,
  { length = "full", others = 0, recap }: EntryOptions = {},
): string {
  const writePart = ([label, paragraphs]: Part) => {
    if (label !== "led here") return labelled(label, paragraphs);
    if (recap) return recapLines(recap);
    return isAboutTest(divergence) ? [] : labelled(label, paragraphs);
  };
  const parts = length === "full" ? listAllParts(divergence) : listMainParts(divergence, length);
  return [
    `${style.bad("FAILED")}  ${style.strong(headlineOf(divergence))}`,
    ...labelled("where", [keepWhole(locationText(divergence)) + countOthers(others)]),
    ...parts.flatMap(writePart),
    "",
  ].join("\n");
}

function listAllParts(divergence: Explanation): readonly Part[] {
  const facts = factsOf(divergence);
  return [
    ["what", [divergence.did]],
    ...reportSections(divergence).map((section): Part => [section.label, paragraphsOf(section)]),
    ["step", [describeStep(divergence)]],
    ["event", [divergence.event]],
    ["received", facts.received],
    ["before it", facts.before],
    ...listDifferences(divergence).map((sides): Part => ["differs", sides]),
    ["the rules", facts.rules],
    ["the spec", facts.spec],
    ["led here", describeCauses(divergence, divergence.before)],
    ["minimal", facts.minimal],
    ["replay", facts.replay],
  ];
}

function listMainParts(divergence: Explanation, length: Length): readonly Part[] {
  const rule = nameRule(divergence);
  const sections = listSections(
    {
      ...divergence,
      looksLike: divergence.looksLike.filter((it) => it.rule !== rule),
      nearActions: divergence.nearActions.filter(({ because }) => because.length === 0),
    },
    rule,
  );
  const take = (label: string): Part => [
    label,
    sections.filter((it) => it.label === label).flatMap(paragraphsOf),
  ];
  const facts = factsOf(divergence);
  const [first] = divergence.because;
  if (length === "brief") {
    const advice = ["instead", "design", "known"].map(take);
    return advice.some(([, text]) => text.length > 0) ? advice : [["what", [divergence.did]]];
  }
  if (length === "compact")
    return [
      ["what", [first?.facts ?? divergence.did]],
      ...["harm", "instead", "design", "known"].map(take),
      ["also", listFurtherRules(divergence)],
      ["or", offerOtherReadings(divergence)],
      ["minimal", facts.minimal],
      ["replay", facts.replay],
    ];

  // Who edits the spec must see its line.
  const needsSpec = !IS_SPEC_PROVED || describeOffence(rule, divergence) === undefined;
  return [
    ["what", [divergence.did]],
    take("why not"),
    ["step", needsSpec ? [describeStep(divergence)] : []],
    ["the spec", needsSpec ? facts.spec : []],
    ["led here", describeCauses(divergence, chooseCauses(divergence))],
    ...chooseConsequences(divergence, length).map(take),
    ...["instead", "design", "perhaps", "nearest", "known", "or logged"].map(take),
    ["by design", shortenAllowAdvice(divergence, take("by design")[1])],
    ["minimal", facts.minimal],
    ["replay", facts.replay],
  ];
}

/** A chaos report has no room for a harm that `what` has said, and lists the other rules itself. */
function chooseConsequences({ harm, did }: Explanation, length: Length): readonly string[] {
  if (length !== "chaos") return ["harm", "also"];
  return harm?.text === did ? [] : ["harm"];
}

function listFurtherRules({ further = [], harm }: Explanation): readonly string[] {
  const rules = [...new Set(further.map(({ name }) => name))].filter((it) => it !== harm?.rule);
  return rules.length === 0 ? [] : [`It also breaks ${someOf(rules)}.`];
}

/** The advice is too long for a compact entry, but the Raft may be right. */
function offerOtherReadings({ hints, allow, harm, safeDesign }: Explanation): readonly string[] {
  const readings = [
    ...(hints.length > 0 ? ["a slip in the logging"] : []),
    ...(allow && !harm && !safeDesign ? ["a safe design"] : []),
  ];
  return readings.length === 0 ? [] : [`It may be ${joined(readings, "or")}. --verbose says when.`];
}

/** The causes of a wire trace are its evidence. Those of a call are only what came before. */
function chooseCauses({ before, byMessages, server }: Explanation): Explanation["before"] {
  if (byMessages) return before.slice(-MAX_EVIDENCE);
  return before.filter((it) => it.server === server).slice(-MAX_OWN_STEPS);
}

function describeCauses({ file }: Explanation, causes: Explanation["before"]): readonly string[] {
  return causes.map((it) => `${it.file === file ? "" : `${it.file}:`}${it.line}: ${it.text}`);
}

/** Few Rafts have such a design, and none that has caused harm. */
function shortenAllowAdvice(divergence: Explanation, advice: readonly string[]): readonly string[] {
  const design = divergence.allowDesign;
  if (design === undefined || advice.length === 0) return advice;
  return divergence.harm ? [] : [`A Raft that ${design} can be safe. --verbose says when.`];
}

/** Why a trace has no verdict, in the layout of a failure. */
export function questionText(
  fault: MalformedTrace,
  style: Style = PLAIN,
  { length = "full", others = 0 }: EntryOptions = {},
): string {
  const { cause, field, message, problem, remedy, logged, atStake, command, repeats } = fault;
  const verdict = style.bad("NO VERDICT");
  if (problem === undefined) {
    const same = others === 0 ? [] : [`${counted(others, "more input")} with this error`];
    return [`${verdict}  ${printable(message)}`, ...labelled("also", same), ""].join("\n");
  }

  const headline =
    atStake === undefined ? "this cannot be checked as it is" : "the trace does not say enough";
  const some = (text: string | undefined) => (text ? [text] : []);
  const what = `${field && `${field}: `}${problem}.`;
  const advice = labelled("to do", some(remedy?.replace(/(?<![.?])$/, ".")));
  const start = [
    `${verdict}  ${style.strong(headline + (cause ? ` (${cause})` : ""))}`,
    ...labelled("where", [keepWhole(locationText(fault)) + countOthers(others)]),
  ];
  // The advice for a question is clear by itself. That for a guess or invalid input needs the problem.
  if (length === "brief" && atStake !== undefined && cause !== "unconfirmedGuess") {
    // The check believes an option that answers, so the user must see what a wrong one would hide.
    const risk = remedy?.includes(" --") ? labelled("at stake", [atStake]) : [];
    return [...start, ...risk, ...advice, ""].join("\n");
  }
  return [
    ...start,
    ...labelled("what", [what]),
    ...labelled("line", ["full", "usual"].includes(length) ? some(logged).map(keepWhole) : []),
    ...labelled("at stake", some(atStake)),
    ...advice,
    ...labelled("then run", repeats ? [] : some(command).map(style.command)),
    "",
  ].join("\n");
}

/** Paragraphs after a label. They may quote a trace. */
export function labelled(label: string, paragraphs: readonly string[]): readonly string[] {
  return withLabel(label, paragraphs.map(printable));
}

/** Puts another text in place of one section of a failure's text, if it has that section. */
export function replaceSection(
  text: string,
  label: ReportSection["label"],
  write: () => string,
): string {
  const lines = text.split("\n");
  const [head = "", indent = ""] = withLabel(label, ["", ""]);
  const first = lines.findIndex((line) => line.startsWith(head));
  if (first < 0) return text;
  const count = 1 + [...lines.slice(first + 1), ""].findIndex((line) => !line.startsWith(indent));
  return lines.toSpliced(first, count, write()).join("\n");
}
