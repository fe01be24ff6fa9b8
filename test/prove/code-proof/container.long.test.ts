/** The long cases of container.costly.test.ts. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { proveCode } from "../../../src/prove/code-proof/prove-code.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { thin } from "../../sample.ts";
import { treeOf, Z3 } from "../prover/tools.ts";
import { BUGS, core, planted } from "./container.setup.ts";

const tree = () => treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"));
const LONG = { timeout: 1_200_000 };

test.each(thin(BUGS, 6))(
  "%s is not proved if %s becomes %s",
  LONG,
  async (method, find, by, lost) => {
    const { holds, functions } = await proveCode(core, await tree(), {
      ...Z3,
      container: planted(find, by),
      only: new RegExp(`^PackedEntries.${method}$`),
      attempts: 1,
    });
    expect(holds).toBe(false);
    expect(functions.flatMap((each) => each.lost.map(({ name }) => name)).join("\n")).toContain(
      lost,
    );
  },
);
