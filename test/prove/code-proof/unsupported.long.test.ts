/** The long cases of unsupported.test.ts. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { EXIT } from "../../../src/cli/command.ts";
import { exitCodeOfCode } from "../../../src/cli/prove-code.ts";
import { proveCode } from "../../../src/prove/code-proof/prove-code.ts";
import { readSources } from "../../../src/prove/code-proof/source.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { treeOf, Z3 } from "../prover/tools.ts";
import { type Edit, WHERE_REACHED } from "./unsupported.edits.ts";

const core = readSources(join(packageFolder(), "src", "core"));

function edited(edits: readonly Edit[]): Map<string, string> {
  const sources = new Map(core);
  for (const [file, find, by] of edits) {
    const text = sources.get(file) ?? "";
    if (find !== null) expect(text.split(find)).toHaveLength(2);
    sources.set(file, find === null ? `${text}\n${by}\n` : text.replace(find, () => by));
  }
  return sources;
}

// These need z3.
test.each(WHERE_REACHED)(
  "%s is unsupported",
  { timeout: 600_000 },
  async (_, only, reason, edits) => {
    const tree = await treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"));
    const proof = await proveCode(edited(edits), tree, { ...Z3, only, attempts: 1 });
    const unsupported = proof.functions
      .flatMap(({ lost }) => lost)
      .filter(({ isRefusal }) => isRefusal);
    expect(proof.holds).toBe(false);
    expect(exitCodeOfCode(proof)).toBe(EXIT.badInput);
    expect(unsupported.map(({ name }) => name).join("\n")).toMatch(reason);
  },
);
