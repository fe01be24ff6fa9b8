/** Measures which bugs of our core a wire trace shows: each forgotten rule, and each planted defect. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { DEFECTS } from "./defects/index.ts";
import { BLINDFOLD } from "./observe.ts";
import type { WireSubject } from "./wire-run.ts";
import type { WireResult } from "./wire-trial.ts";
import { readSource, type Workshop } from "./workshop.ts";

export interface Bug {
  readonly name: string;
  /** What the server then does. */
  readonly does: string;
}

interface RuleRow {
  readonly name: string;
  readonly forgotten: string;
  readonly lost: string | null;
}

export const SAFETY_RULES: readonly Bug[] = (
  JSON.parse(readSource("spec/data/rules.json")).rules as readonly RuleRow[]
).flatMap(({ name, forgotten, lost }) => (lost === null ? [] : { name, does: forgotten }));

export const SAFETY_DEFECTS = DEFECTS.filter(({ kind }) => kind === "safety");

/** The result for each of these names, and for the correct core. */
export async function measureOnWire(workshop: Workshop, names: readonly string[]) {
  const blind = workshop.plant({ name: "blind", planted: BLINDFOLD });
  const subjects = names.map((name): WireSubject => {
    const defect = SAFETY_DEFECTS.find((it) => it.name === name);
    if (defect === undefined) return { folder: blind, rule: name };
    const planted = [...defect.planted, ...BLINDFOLD];
    return { folder: workshop.plant({ name, planted }), rule: null };
  });

  for (const part of ["log", "run", "schedules"])
    workshop.addModule(`test/mutants/wire-${part}.ts`);
  const program = workshop.addModule("test/mutants/wire-trial.ts");
  const request = JSON.stringify([{ folder: blind, rule: null }, ...subjects]);
  const { stdout } = await promisify(execFile)(process.execPath, [program, request]);
  const results: WireResult[] = JSON.parse(`[${stdout.trim().split("\n")}]`);
  const correct = results.pop() as WireResult;
  return { correct, results: new Map(results.map((it, at) => [names[at] as string, it])) };
}
