/** The report of `lockstep prove --engine tlaps`. */

import { relative } from "node:path";
import type { ProofModule } from "../prove/tlaps/proof.ts";
import type { FailedStep } from "../prove/tlaps/tlapm-output.ts";
import { keepWhole } from "../support/keep-whole.ts";
import type { CommandIo } from "./command.ts";
import { styled } from "./io.ts";
import { counted, duration, markedTable } from "./progress.ts";
import { quoted } from "./quoted.ts";

export interface CheckedPart {
  readonly proof: string;
  readonly module: ProofModule;
  readonly title: string;
  readonly tlapm: string;
  readonly obligations: number;
  readonly failed: readonly FailedStep[];
  /** Null if the result is from the record. */
  readonly seconds: number | null;
}

/** The document of `--json`. */
export function describeTlapsRun(
  proofs: readonly { name: string; modules: readonly ProofModule[] }[],
  parts: readonly CheckedPart[],
  { only, forget }: { only?: string | undefined; forget?: string | undefined },
) {
  const holds = parts.every(({ failed }) => failed.length === 0);
  return {
    engine: "tlaps",
    holds,
    isComplete: holds && only === undefined && parts.every(({ seconds }) => seconds !== null),
    only: only ?? null,
    forgotten: forget ?? null,
    proofs: proofs.map(({ name, modules }) => ({
      name,
      files: modules.map(({ file }) => shortenPath(file)),
      theorems: modules.at(-1)?.theorems.map(({ text }) => text) ?? [],
      assumptions: modules.flatMap(({ file, assumptions }) =>
        assumptions.map(({ line, text }) => ({ file: shortenPath(file), line, text })),
      ),
    })),
    modules: parts.map(({ title, module, tlapm, obligations, failed, seconds }) => {
      return {
        name: title,
        holds: failed.length === 0,
        digest: module.digest,
        tlapm,
        obligations,
        seconds,
      };
    }),
    notProved: parts.flatMap((part) => part.failed.map((step) => describeStep(part, step, forget))),
  };
}

function describeStep({ proof, module }: CheckedPart, { line, why }: FailedStep, rule?: string) {
  const theorem = module.theorems.findLast((each) => each.line <= line);
  const lines = module.text.split("\n").slice((theorem?.line ?? line) - 1, line);
  // tlapm points to the BY, which may stand below the number of its step.
  const step = lines.findLast((each) => /^\s*<\d+>/.test(each)) ?? lines[0] ?? "";
  const only = theorem === undefined ? module.name : `${module.name}:${theorem.name}`;
  const forget = rule === undefined ? "" : ` --forget ${rule}`;
  const again = keepWhole(`lockstep prove ${quoted(proof)} --engine tlaps${forget} --only ${only}`);
  return {
    file: shortenPath(module.file),
    line,
    theorem: theorem?.name ?? "",
    step: step.trim(),
    why,
    again,
  };
}

function shortenPath(file: string): string {
  const path = relative(".", file);
  return path.startsWith("..") ? file : path;
}

type Run = ReturnType<typeof describeTlapsRun>;

/** A table of the modules, and then the failed steps, or what is proved. */
export function formatTlapsRun(run: Run, io: CommandIo): string {
  const rows = run.modules.map(({ name, holds, obligations, seconds }) => [
    holds ? styled(io, "green", "✓") : styled(io, "red", "✗"),
    name,
    counted(obligations, "obligation"),
    seconds === null ? "on record" : duration(seconds),
  ]);
  const verdict = run.holds ? formatPass(run, io) : formatFailures(run, io);
  return [markedTable(rows, [1, 2]), "", ...verdict, ""].join("\n");
}

function formatFailures({ notProved }: Run, io: CommandIo): string[] {
  return [
    ...notProved.flatMap(({ file, line, theorem, step, why, again }) => [
      `${styled(io, "red", "NOT PROVED")}  ${file}:${line}  ${theorem}: ${why}`,
      `  step   ${step}`,
      `  again  ${again}`,
    ]),
    "The check stopped here. The claim may still be true: lockstep model searches for a violation.",
  ];
}

function formatPass(
  { only, isComplete, forgotten, proofs, modules }: Run,
  io: CommandIo,
): string[] {
  if (only !== null)
    return [
      styled(
        io,
        "yellow",
        "PASSED, but some obligations were left out: a proof is a run without --only.",
      ),
    ];
  const versions = [...new Set(modules.map(({ tlapm }) => tlapm))].join(" and ");
  const sum = modules.reduce((total, { obligations }) => total + obligations, 0);
  const work = `tlapm ${versions} has proved ${counted(sum, "obligation")}`;
  if (!isComplete)
    return [
      styled(
        io,
        "yellow",
        `ON RECORD: ${work} of this text. To check all now, leave out --record.`,
      ),
    ];
  const indent = (text: string) => text.replace(/^/gm, "  ");
  return [
    ...proofs.flatMap(({ name, files, theorems, assumptions }) => [
      `${name} is read from TLAPS's library, and from:`,
      ...files.map(indent),
      "",
      forgotten === null ? "It states:" : `Without ${forgotten}, it states:`,
      ...theorems.map(indent),
      "",
      assumptions.length === 0 ? "It assumes nothing." : "It assumes:",
      ...assumptions.map(({ file, line, text }) => indent(`${text}  (${file}:${line})`)),
      "",
    ]),
    styled(io, "green", `PROVED under these assumptions: ${work}.`),
  ];
}
