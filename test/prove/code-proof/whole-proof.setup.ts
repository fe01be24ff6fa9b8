/** What whole-proof.costly.test.ts and its long cases share. */
import { join } from "node:path";
import { expect } from "vitest";
import { type CodeResult, proveCode } from "../../../src/prove/code-proof/prove-code.ts";
import { inputsOf, readRecord, writeRecord } from "../../../src/prove/code-proof/record.ts";
import { readSources } from "../../../src/prove/code-proof/source.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { treeOf, writeModules, Z3 } from "../prover/tools.ts";

export const core = readSources(join(packageFolder(), "src", "core"));
export const tree = () => treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"));
export const AN_HOUR = { timeout: 3_600_000 };

export function changed(file: string, old: string, text: string): Map<string, string> {
  expect(core.get(file)).toContain(old);
  return new Map(core).set(file, core.get(file)?.replace(old, text) ?? "");
}

const proofs = new Map<number, CodeResult>();

export async function proveOnce(seed: number): Promise<CodeResult> {
  const proof = proofs.get(seed) ?? (await proveCode(core, await tree(), { ...Z3, seed }));
  proofs.set(seed, proof);
  return proof;
}

export async function makeRecord() {
  const file = join(writeModules({}), "new", "record.json");
  writeRecord(inputsOf(core), await proveOnce(0), file);
  return readRecord(file) ?? expect.unreachable();
}
