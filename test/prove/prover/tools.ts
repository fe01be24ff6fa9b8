/** SANY, TLC and z3, for the tests of the prover. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { onTestFinished } from "vitest";
import { chooseZ3 } from "../../../src/cli/z3.ts";
import { readProof } from "../../../src/prove/prover/modules.ts";
import { proofFile } from "../../../src/prove/prover/prove.ts";
import type { ProofTree } from "../../../src/prove/prover/syntax.ts";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";

export const Z3 = { z3: await chooseZ3(process.env, console.error), workers: 1 };

export const CVC5 = process.env.LOCKSTEP_CVC5 || "cvc5";

const tools = await locateModelChecker(process.env);
const trees = new Map<string, ProofTree>();

/** A proof of spec/proofs by its name, or any other by its file. */
export async function treeOf(name: string): Promise<ProofTree> {
  const tree =
    trees.get(name) ?? (await readProof(name.endsWith(".tla") ? name : proofFile(name), tools));
  trees.set(name, tree);
  return tree;
}

/** A folder with these modules, until the test ends. */
export function writeModules(modules: Readonly<Record<string, string>>): string {
  const { folder, remove } = makeScratchFolder("lockstep-proof-");
  onTestFinished(remove);
  for (const [name, body] of Object.entries(modules)) {
    writeFileSync(join(folder, `${name}.tla`), `---- MODULE ${name} ----\n${body}\n====\n`);
  }
  return folder;
}

/** What TLC prints for a module. Throws if TLC reports an error. */
export async function outputOfTlc(
  body: string,
  config: string,
  { findsDeadlock = false } = {},
): Promise<string> {
  const cwd = writeModules({ Root: body });
  writeFileSync(join(cwd, "Root.cfg"), config);
  const args = [
    "-Xss16m",
    "-Xmx1g",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    `-Djava.io.tmpdir=${cwd}`,
    `-DTLA-Library=${specFolders().join(delimiter)}`,
    "-cp",
    tools.jar,
    "tlc2.TLC",
    ...(findsDeadlock ? [] : ["-deadlock"]),
    "Root",
  ];
  const { stdout } = await promisify(execFile)(tools.java, args, { cwd, maxBuffer: 2 ** 28 }).catch(
    (error: { stdout: string }) => error,
  );
  if (stdout.includes("No error has been found")) return stdout;
  throw new Error(stdout.replace(/^(Parsing|Semantic pro|["/ ]).*\n/gm, "").slice(0, 3000));
}
