import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Model, modelsFolder } from "../../src/tla/model-check/manifest.ts";
import type { ModelVerdict } from "../../src/tla/model-check/verdict.ts";
import { readModules } from "../../src/tla/setup/read-modules.ts";
import { specFolders } from "../../src/tla/setup/spec-folders.ts";
import { updateRulesTable } from "./rules-table.ts";

/** Whether what TLC reports is written down, in place of compared. */
export const isMeasuring = process.env.LOCKSTEP_MEASURE === "1";

/** Whether the model reads one of the files that `npm run renew` names. Without that list, each does. */
export function isChanged({ module, config }: Model): boolean {
  const only = process.env.LOCKSTEP_MEASURE_ONLY?.split(",");
  const modules = [...readModules(module, specFolders()).keys()].map((name) => `${name}.tla`);
  return only?.some((file) => file === config || modules.includes(file)) ?? true;
}

/** What TLC reported of a model, or of the model with its rule in place again. */
export interface Measurement {
  readonly name: string;
  readonly verdict?: ModelVerdict;
  readonly remembered?: ModelVerdict;
}

type Figures = Record<string, unknown>;
type Entry = Figures & { readonly name: string; remembered?: Figures };

/** Writes the figures into the manifest, and from there into the table of spec/MODELS.md. */
export function writeMeasurements(measurements: readonly Measurement[]): void {
  const file = join(modelsFolder(), "manifest.json");
  const manifest: { models: Entry[] } = JSON.parse(readFileSync(file, "utf8"));
  for (const { name, verdict, remembered } of measurements) {
    const entry = manifest.models.find((model) => model.name === name);
    if (entry === undefined) throw new Error(`${file} has no model ${name}`);
    if (verdict !== undefined) updateFigures(entry, verdict);
    if (remembered !== undefined) updateFigures(entry.remembered ?? {}, remembered);
  }
  writeFileSync(file, `${JSON.stringify(manifest, null, 2)}\n`);
  execFileSync(process.execPath, [
    "node_modules/@biomejs/biome/bin/biome",
    "format",
    "--write",
    file,
  ]);
  updateRulesTable();
}

/** The time changes only with a count, so that a diff shows what an edit has done. */
function updateFigures(entry: Figures, verdict: ModelVerdict): void {
  const { distinctStates, generatedStates, depth, seconds } = verdict;
  // Only new models of rules get figures that they lack. The others lack those that vary.
  const isNew = entry.rule !== undefined && entry.seconds === undefined;
  for (const [name, count] of Object.entries({ distinctStates, generatedStates, depth })) {
    if (entry[name] === count || !(isNew || name in entry)) continue;
    Object.assign(entry, { [name]: count, seconds: Math.ceil(seconds * 10) / 10 });
  }
}
