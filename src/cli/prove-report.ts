/** What `lockstep prove` prints. */
import { claimOf } from "../tla/prover/kinds.ts";
import type { ProofResult } from "../tla/prover/prove.ts";
import type { Quotation, Statement } from "../tla/prover/statement.ts";
import type { CommandIo } from "./command.ts";
import { mark, styled } from "./io.ts";
import { counted, duration, markedTable, withCommas } from "./progress.ts";
import { quoted } from "./quoted.ts";

export interface NamedProof extends ProofResult {
  readonly name: string;
  readonly statement: Statement;
  readonly seconds: number;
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
  const failures = proofs.flatMap((proof) => failuresOf(proof, flags, io));
  if (failures.length > 0) {
    const advice = proofs.some(({ notProved }) => notProved.length > 0)
      ? "z3 found no proof. The claim may still be true: lockstep model searches for a violation."
      : "cvc5 found no proof of these within its limit of steps. That does not make them false.";
    return [table, "", ...failures, advice, ""].join("\n");
  }
  if (!isComplete) {
    const partly =
      "PASSED, but some obligations were left out: a proof is a run without --only and --cache.";
    return [table, "", styled(io, "yellow", partly), ""].join("\n");
  }
  const verdict = "PROVED for all values of the constants that satisfy these assumptions.";
  const statements = proofs.flatMap((proof) => statementLines(proof, flags));
  return [table, "", ...statements, styled(io, "green", verdict), ""].join("\n");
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
    mark(io, notProved.length === 0 && !recheck?.notConfirmed.length),
    titleOf(name, flags),
    flags.forget !== undefined && notProved.length > 0
      ? "stopped at an obligation that is not proved"
      : counts.join(", "),
    duration(seconds),
  ];
}

function failuresOf({ name, notProved, recheck }: NamedProof, flags: Flags, io: CommandIo) {
  const repeated = REPEATED_FLAGS.map((flag) =>
    flags[flag] === undefined ? "" : ` --${flag} ${quoted(flags[flag])}`,
  ).join("");
  const lines = (verdict: string, more: string) => (outcome: Parameters<typeof claimOf>[0]) => [
    `${styled(io, "red", verdict)}  ${claimOf(outcome)}`,
    `  To repeat: lockstep prove ${quoted(name)}${repeated}${more} --only ${quoted(`${outcome.lemma}:${outcome.action}`)}`,
  ];
  return [
    ...notProved.flatMap(lines("NOT PROVED", "")),
    ...(recheck?.notConfirmed ?? []).flatMap(lines("NOT CONFIRMED", " --recheck")),
  ];
}

function statementLines({ name, statement, theorems, recheck }: NamedProof, flags: Flags) {
  const indented = (text: string) => text.replace(/^/gm, "    ");
  const block = (word: string) => (each: Quotation) => [
    `  ${word}${each.name === null ? "" : ` ${each.name} ==`}`,
    indented(each.text),
  ];
  const assumption = ({ module, line, text }: Quotation) =>
    `  ASSUME ${text.replaceAll("\n", "\n         ")}   \\* ${module}.tla, line ${line}`;
  const provedBy = recheck === undefined ? "--recheck proves" : "cvc5 has proved";
  const axioms =
    statement.axioms.length === 0
      ? []
      : [`and uses these facts of Counting.tla, which ${provedBy}:`];
  return [
    `${titleOf(name, flags)} proves:`,
    ...(statement.theorems.length > 0
      ? statement.theorems.flatMap(block("THEOREM"))
      : [`  no THEOREM, but these claims about ProofInit and ProofNext: ${theorems.join(", ")}`]),
    statement.assumptions.length > 0 ? "It assumes:" : "It assumes nothing",
    ...statement.assumptions.map(assumption),
    ...axioms,
    ...statement.axioms.flatMap(block("AXIOM")),
    "",
  ];
}
