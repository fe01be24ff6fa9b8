/** Spares z3 what it has proved before. Only a run that has proved every function makes a record. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { packageFolder } from "../../support/environment.ts";
import { readModules } from "../../tla/setup/read-modules.ts";
import { specFolders } from "../../tla/setup/spec-folders.ts";
import { digest } from "../prover/terms.ts";
import { readContainer } from "./container.ts";
import type { CodeResult, ProvedFunction } from "./prove-code.ts";
import { digestOfSources, readSources, type Sources } from "./source.ts";

/** The digests of all that the result rests on. Comments have no part in those of code. */
export interface Inputs {
  readonly core: string;
  /** PackedEntries. */
  readonly container: string;
  readonly modules: string;
  /** The code that makes the obligations. */
  readonly prover: string;
  /** z3, and the code that asks it. */
  readonly solver: string;
}

export interface CodeRecord extends Inputs {
  /** The digest of each function's obligations. */
  readonly functions: Readonly<Record<string, string>>;
  /** For each function, the count of its obligations and the part of the core that they rest on. */
  readonly footprints?: Readonly<Record<string, Omit<ProvedFunction, "digest">>>;
}

/** Git ignores it: a record says only what this clone has proved. */
export const RECORD_FILE = join(packageFolder(), ".lockstep", "code-proof.json");

/** The inputs as they are now, with this core. */
export function inputsOf(core: Sources): Inputs {
  const tools = ["prover", "code-proof"].flatMap((folder) =>
    [...readSources(join(packageFolder(), "src", "prove", folder))].map(
      ([name, text]) => [`${folder}/${name}`, text] as const,
    ),
  );
  const declared = readSources(join(packageFolder(), "src", "tla", "declared"));
  const isAsking = /\/(solver|z3-process|solve|sizes)\.ts$/;
  const modules = [...readModules("CodeLemmas", specFolders())];
  const texts = modules.map(([name, { text }]) => `${name} ${digest(text.replace(/\r/g, ""))}`);
  const { version } = createRequire(join(packageFolder(), "package.json"))(
    "z3-solver/package.json",
  );
  // The axioms about sizes are added to the obligations when z3 gets them.
  const statement = modules.find(([name]) => name === "Code")?.[1].text.replace(/\r/g, "") ?? "";
  const axioms = statement.slice(Math.max(0, statement.indexOf("\nSameSet(")));
  return {
    core: digestOfSources(core),
    container: digestOfSources(readContainer()),
    modules: digest(texts.sort().join()),
    prover: digestOfSources(new Map([...tools, ...declared])),
    solver: digest(
      version + axioms + digestOfSources(new Map(tools.filter(([name]) => isAsking.test(name)))),
    ),
  };
}

/** The record, if there is one that can be read. */
export function readRecord(file = RECORD_FILE): CodeRecord | undefined {
  try {
    return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined;
  } catch (error) {
    // An interrupted run leaves such a file. Then all is proved again.
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** What need not be proved again: the `cache` of `proveCode`. */
export function cacheOf(record: CodeRecord | undefined, inputs: Inputs): Set<string> {
  return new Set(record?.solver === inputs.solver ? Object.values(record.functions) : []);
}

/** What need not even be executed again if its code is the same: the `earlier` of `proveCode`. */
export function earlierOf(
  record: CodeRecord | undefined,
  inputs: Inputs,
): Record<string, ProvedFunction> {
  const tools = (Object.keys(inputs) as (keyof Inputs)[]).filter((name) => name !== "core");
  if (record === undefined || tools.some((name) => record[name] !== inputs[name])) return {};
  return Object.fromEntries(
    Object.entries(record.functions).flatMap(([name, digest]) => {
      const known = record.footprints?.[name];
      return known === undefined ? [] : [[name, { ...known, digest }]];
    }),
  );
}

/** Writes the record of a result. @throws Error if that is not a whole proof */
export function writeRecord(inputs: Inputs, result: CodeResult, file = RECORD_FILE): void {
  if (!result.holds || !result.isComplete) throw new Error("Only a whole proof has a record.");
  const functions = Object.fromEntries(result.functions.map((each) => [each.name, each.digest]));
  const footprints = Object.fromEntries(
    result.functions.map(({ name, obligations, footprint, reaches }) => [
      name,
      { obligations, footprint, reaches },
    ]),
  );
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify({ ...inputs, functions, footprints }, null, 2)}\n`);
}
