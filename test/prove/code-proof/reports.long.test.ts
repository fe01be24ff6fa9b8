/** A core that takes the right steps, but gives its observer a wrong account of them, is not proved. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { proveCode } from "../../../src/prove/code-proof/prove-code.ts";
import { readSources } from "../../../src/prove/code-proof/source.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { treeOf, Z3 } from "../prover/tools.ts";
import { WRONG_REPORTS } from "./reports.edits.ts";

const core = readSources(join(packageFolder(), "src", "core"));

test.each(WRONG_REPORTS)(
  "%s loses an obligation of %s",
  { timeout: 600_000 },
  async (_, name, old, text, obligation) => {
    const sources = new Map([...core].map(([file, each]) => [file, each.replace(old, text)]));
    const tree = await treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"));
    const options = { ...Z3, only: new RegExp(`^${name}$`), attempts: 1, stopsEarly: true };
    const { functions } = await proveCode(sources, tree, options);
    expect(functions[0]?.lost.map((each) => each.name)).toEqual([
      expect.stringMatching(obligation),
    ]);
  },
);
