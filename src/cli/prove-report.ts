/** What `lockstep prove` prints. */

import type { BreakingStep } from "../prove/prover/breaking-step.ts";
import { claimOf } from "../prove/prover/kinds.ts";
import type { Source } from "../prove/prover/modules.ts";
import type { FoundHint, ProofResult } from "../prove/prover/prove.ts";
import type { Quotation, Statement } from "../prove/prover/statement.ts";
import { keepWhole } from "../support/keep-whole.ts";
import type { Unchecked } from "../tla/edits/unchecked.ts";
import { describeBreakingStep } from "./breaking-step-text.ts";
import type { CommandIo } from "./command.ts";
import { mark, styled } from "./io.ts";
import { counted, duration, markedTable, withCommas } from "./progress.ts";
import { quoted } from "./quoted.ts";

export interface NamedProof extends ProofResult {
  readonly name: string;
  readonly statement: Statement;
  /** For the first obligation that is not proved. */
  readonly breakingStep?: BreakingStep | null;
  /** The axioms that are not ours, and that cvc5 has not proved in this run. */
  readonly uncheckedAxioms: readonly string[];
  /** The edits of the spec that the proof ignores. */
  readonly unchecked: Unchecked;
  readonly seconds: number;
}

/** Whether no obligation has failed, each axiom is checked, and no edit of the spec is ignored. */
export function hasNoFailure(proof: NamedProof): boolean {
  const { notProved, recheck, unchecked, uncheckedAxioms } = proof;
  const gaps = [notProved, recheck?.notConfirmed ?? [], uncheckedAxioms, unchecked.problems];
  return gaps.every((each) => each.length === 0);
}

const REPEATED_FLAGS = ["forget", "seed", "attempts", "z3"] as const;

type Flags = { readonly [name in (typeof REPEATED_FLAGS)[number]]?: string | undefined };

/** The report. It shows theorems only if all their obligations were proved in this run. */
export function proofReport(
  proofs: readonly NamedProof[],
  isComplete: boolean,
  flags: Flags,
  io: CommandIo,
): string {
  const table = markedTable(
    proofs.map((proof) => rowOf(proof, flags, io)),
    [2],
  );
  const hints = describeHints(proofs.flatMap(({ foundHints }) => foundHints));
  const head = [table, ...hints, "", ...proofs.flatMap((proof) => sourceLines(proof, flags))];
  const failures = proofs.flatMap((proof) => failuresOf(proof, flags, io));
  if (failures.length > 0) {
    const advice = proofs.some(({ notProved }) => notProved.length > 0)
      ? "z3 found no proof. The claim may still be true: lockstep model searches for a violation."
      : "cvc5 found no proof of these within its limit of steps. That does not make them false.";
    return [...head, ...failures, advice, ""].join("\n");
  }
  const ignored = proofs.flatMap(({ name, unchecked: { problems } }) =>
    problems.length === 0
      ? []
      : [
          `${styled(io, "red", "NOT PROVED")}  ${name} ignores a part of the spec`,
          ...problems,
        ].join("\n  "),
  );
  if (ignored.length > 0) return [...head, ...ignored, ""].join("\n");
  const doubted = proofs.flatMap((proof) => describeUncheckedAxioms(proof, flags, io));
  if (doubted.length > 0) return [...head, ...doubted, ""].join("\n");
  if (!isComplete) {
    const partly =
      "PASSED, but some obligations were left out: a proof is a run without --only and --cache.";
    return [...head, styled(io, "yellow", partly), ""].join("\n");
  }
  const statements = proofs.flatMap((proof) => statementLines(proof, flags));
  return [...head, ...statements, ...verdictLines(proofs, io), ""].join("\n");
}

/** A line for each lemma for which the prover has found hints. */
export function describeHints(found: readonly FoundHint[]): string[] {
  return found.map(
    ({ lemma, hints, actions }) =>
      `Found a hint for ${lemma} (${actions.join(", ")}). To save that search, add ${hints.join(", ")} to ${lemma}By.`,
  );
}

/** The verdict is green only if it has no reservation. */
function verdictLines(proofs: readonly NamedProof[], io: CommandIo): string[] {
  const hasHypotheses = proofs.some(({ statement }) =>
    statement.hypotheses.some(({ isLabelled }) => isLabelled),
  );
  const proved = `PROVED for all values of the constants that satisfy these assumptions${hasHypotheses ? ", under the hypotheses above" : ""}`;
  const live = proofs.filter(({ statement }) => statement.theorems.some((each) => each.isLiveness));
  const lines = [
    `${proved}.`,
    ...proofs.flatMap((proof) => proof.unchecked.warnings.map((text) => `Warning: ${text}`)),
    ...live.map(
      ({ name }) =>
        `This command has not shown a behavior that meets the hypotheses for liveness in ${name}. Without one, those theorems say nothing.`,
    ),
  ];
  const color = lines.length === 1 ? "green" : "yellow";
  return lines.map((line) => styled(io, color, line));
}

/** The files that were read, also for a proof that failed. */
function sourceLines({ name, statement }: NamedProof, flags: Flags): string[] {
  const line = ({ sha256, path, isOurs }: Source) =>
    `  ${sha256.slice(0, 16)}  ${visible(path)}${isOurs ? "" : "  (not ours)"}`;
  return [
    `${titleOf(name, flags)} is read from these files, each with the start of its SHA-256:`,
    ...statement.modules.map(line),
    "",
  ];
}

function titleOf(name: string, { forget }: Flags): string {
  return forget === undefined ? name : `${name} without ${forget}`;
}

function rowOf(proof: NamedProof, flags: Flags, io: CommandIo): string[] {
  const { name, obligations, notProved, provedByZ3, cached, recheck, seconds } = proof;
  const proved = obligations - notProved.length;
  const counts = [
    `${withCommas(proved)} of ${counted(obligations, "obligation")} proved`,
    `${withCommas(proved - provedByZ3 - cached)} without a solver`,
    ...(cached > 0 ? [`${withCommas(cached)} in earlier runs`] : []),
    ...(recheck ? [`${withCommas(recheck.obligations)} also by cvc5`] : []),
  ];
  return [
    mark(io, hasNoFailure(proof)),
    titleOf(name, flags),
    flags.forget !== undefined && notProved.length > 0
      ? "stopped at an obligation that is not proved"
      : counts.join(", "),
    duration(seconds),
  ];
}

function failuresOf(proof: NamedProof, flags: Flags, io: CommandIo) {
  const { name, notProved, recheck, breakingStep } = proof;
  const repeated = repeatFlags(flags);
  type Lost = Parameters<typeof claimOf>[0] & { readonly source?: string };
  const lines = (verdict: string, more: string) => (outcome: Lost) => [
    `${styled(io, "red", verdict)}  ${claimOf(outcome)}`,
    ...(outcome.source === undefined ? [] : [`  ${outcome.source}`]),
    ...(breakingStep && outcome === notProved[0]
      ? describeBreakingStep(outcome.lemma, breakingStep)
      : []),
    `  To repeat: ${keepWhole(`lockstep prove ${quoted(name)}${repeated}${more} --only ${quoted(`${outcome.lemma}:${outcome.action}`)}`)}`,
  ];
  return [
    ...notProved.flatMap(lines("NOT PROVED", "")),
    ...(recheck?.notConfirmed ?? []).flatMap(lines("NOT CONFIRMED", " --recheck")),
  ];
}

function statementLines(proof: NamedProof, flags: Flags): string[] {
  const { name, statement, theorems } = proof;
  const assumption = ({ module, line, text }: Quotation) =>
    `  ASSUME ${visible(text).replaceAll("\n", "\n         ")}   \\* ${module}.tla, line ${line}`;
  const theorem = (each: Statement["theorems"][number]) => [
    ...block("THEOREM", each),
    ...(each.isLiveness ? ["    \\* NOT SHOWN: that any behavior meets its hypotheses"] : []),
  ];
  return [
    `${titleOf(name, flags)} proves:`,
    ...(statement.theorems.length > 0
      ? statement.theorems.flatMap(theorem)
      : [`  no THEOREM, but these claims about ProofInit and ProofNext: ${theorems.join(", ")}`]),
    statement.assumptions.length > 0 ? "It assumes:" : "It assumes nothing about its constants",
    ...statement.assumptions.map(assumption),
    ...axiomLines(proof),
    ...hypothesisLines(statement),
    "",
  ];
}

/** Hypotheses that the same theorems rest on stand under one heading. */
function hypothesisLines({ hypotheses, protocol, theorems }: Statement): string[] {
  const groups = new Map<string, string[]>();
  for (const { text, module, line, isOfClaim, theorems: resting } of hypotheses) {
    const names = resting.map((at) => theorems[at]?.name ?? `theorem ${at + 1}`).join(", ");
    const quotation = `${visible(text).replace(/^/gm, "  ")}   \\* ${module}.tla, line ${line}`;
    const heading = isOfClaim
      ? `These claims of ${names} have a condition, left of their =>:`
      : `The hypotheses of ${names} are in these definitions:`;
    groups.getOrInsertComputed(heading, () => []).push(quotation);
  }
  const files = protocol.map((module) => `${module}.tla`).join(", ");
  return [
    ...(files === "" ? [] : [`It is about the behaviors that are defined in ${files}.`]),
    ...[...groups].flat(2),
  ];
}

function block(word: string, { name, text }: Quotation): string[] {
  return [`  ${word}${name === null ? "" : ` ${name} ==`}`, visible(text).replace(/^/gm, "    ")];
}

/** A terminal would obey a control character, which can erase or reverse a part of a formula. */
function visible(text: string): string {
  const codeOf = (character: string) => `<U+${character.codePointAt(0)?.toString(16)}>`;
  return text.replace(/(?![\n\t])[\p{Cc}\p{Cf}]/gu, codeOf);
}

/** All axioms of a proof are from one Counting.tla, so either all are ours or none is. */
function axiomLines({ statement: { axioms }, recheck }: NamedProof): string[] {
  if (axioms.length === 0) return [];
  const whose = axioms.every(({ isOurs }) => isOurs)
    ? "Counting.tla"
    : "a Counting.tla that is not ours";
  const provedBy = recheck === undefined ? "--recheck proves" : "cvc5 has proved";
  return [
    `and uses these facts of ${whose}, which ${provedBy}:`,
    ...axioms.flatMap((axiom) => block("AXIOM", axiom)),
  ];
}

function describeUncheckedAxioms(proof: NamedProof, flags: Flags, io: CommandIo): string[] {
  const { name, statement, uncheckedAxioms } = proof;
  const axioms = statement.axioms.filter((each) => uncheckedAxioms.includes(each.name ?? ""));
  if (axioms.length === 0) return [];
  const command = `lockstep prove ${quoted(name)}${repeatFlags(flags)} --recheck`;
  return [
    `${styled(io, "red", "NOT PROVED")}  ${name} uses axioms of a changed Counting.tla. A false axiom proves anything.`,
    ...axioms.flatMap((axiom) => block("UNCHECKED AXIOM", axiom)),
    `To have cvc5 prove them, run: ${keepWhole(command)}`,
  ];
}

function repeatFlags(flags: Flags): string {
  return REPEATED_FLAGS.map((flag) =>
    flags[flag] === undefined ? "" : ` --${flag} ${quoted(flags[flag])}`,
  ).join("");
}
