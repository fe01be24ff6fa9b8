/**
 * Spares z3 what it has proved before. A proof's record has the digests of all that its result rests
 * on. Only a run that has proved every obligation makes a record.
 */
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join, relative, sep } from "node:path";
import { type ProveOptions, prove } from "../../../src/prove/prover/prove.ts";
import type { ProofTree } from "../../../src/prove/prover/syntax.ts";
import { digest } from "../../../src/prove/prover/terms.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { TLC } from "../../../src/tla/setup/tlc.ts";
import { digestOfModule } from "../../spec/module-digest.ts";
import { Z3 } from "./tools.ts";

/** The digests of what goes into a proof. */
export interface Inputs {
  readonly modules: string;
  /** SANY, and the code that makes obligations of what it has parsed. */
  readonly prover: string;
  /** The version of the package z3-solver, and the code that asks any z3. */
  readonly solver: string;
}

export interface ProofRecord extends Inputs {
  /** The digest of the scripts that z3 has proved. */
  readonly obligations: string;
}

/** What was done again: nothing, the translation, or also the work of z3. */
export type Work = "nothing" | "translated" | "proved";

/** The record of a proof as it is now. @throws Error if the proof does not hold */
export async function proveWhatChanged(
  known: ProofRecord | undefined,
  inputs: Inputs,
  read: () => Promise<ProofTree>,
): Promise<{ record: ProofRecord; work: Work }> {
  const isSameSolver = known?.solver === inputs.solver;
  if (isSameSolver && known.modules === inputs.modules && known.prover === inputs.prover) {
    return { record: known, work: "nothing" };
  }
  const tree = await read();
  if (isSameSolver && known.obligations === (await digestOfRun(tree, new EveryScript()))) {
    return { record: { ...inputs, obligations: known.obligations }, work: "translated" };
  }
  return { record: { ...inputs, obligations: await digestOfRun(tree) }, work: "proved" };
}

/** With this cache the prover lists its scripts, and still rejects an invalid proof. */
class EveryScript extends Set<string> {
  override has(): boolean {
    return true;
  }
}

async function digestOfRun(tree: ProofTree, cache?: ProveOptions["cache"]): Promise<string> {
  const scripts = new Set<string>();
  const { notProved } = await prove(tree, {
    // What one z3 has proved is true, so a record does not depend on which one ran.
    ...Z3,
    stopsEarly: true,
    cache,
    onOutcome: (_, script) => scripts.add(digest(script)),
  });
  const [first] = notProved;
  if (first === undefined) return digest([...scripts].sort().join());
  throw new Error(
    `${tree.rootModule} is not proved: ${first.lemma} in ${first.action}. ` +
      "See docs/own-proofs.md.",
  );
}

const IMPORT = /\bfrom "(\.[^"]+)"/g;

/** The digests of the prover and the solver, with the sources in this copy of `src`. */
export function digestsOfTools(src = join(packageFolder(), "src")): Omit<Inputs, "modules"> {
  const inProver = (name: string) => join(src, "prove", "prover", name);
  const names = readdirSync(inProver(".")).filter((name) => name.endsWith(".ts"));
  const files = new Set(names.map(inProver));
  // The files of the compiler that read SANY's output join the set, and the loop reaches them too.
  for (const file of files) {
    for (const [, path = ""] of textOf(file).matchAll(IMPORT)) {
      const imported = join(dirname(file), path);
      if (relative(src, imported).startsWith(`tla${sep}compiler${sep}`)) files.add(imported);
    }
  }
  const asking = ["discharge.ts", "solver.ts", "z3-process.ts"].map(inProver);
  const { version } = createRequire(import.meta.url)("z3-solver/package.json");
  return {
    prover: digest(TLC.sha256 + digestOfFiles([...files])),
    solver: digest(version + digestOfFiles(asking)),
  };
}

/** The inputs of one of our proofs, by its name. */
export function inputsOf(name: string): Inputs {
  return { modules: digestOfModule(`${name}Proof`, specFolders()), ...digestsOfTools() };
}

function digestOfFiles(files: readonly string[]): string {
  return digest(
    files
      .map((file) => `${basename(file)} ${digest(textOf(file))}`)
      .sort()
      .join(),
  );
}

/** The same on every system. */
function textOf(file: string): string {
  return readFileSync(file, "utf8").replace(/\r\n?/g, "\n");
}
