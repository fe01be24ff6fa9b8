/** `prove --recheck`. `.ci/run` has a stand-in for cvc5, and the long run has the program. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { prove } from "../../../src/prove/prover/prove.ts";
import { counter } from "./recheck.setup.ts";
import { writeModules, Z3 } from "./tools.ts";

test.skipIf(process.platform === "win32")("only the answer unsat confirms", async () => {
  const tree = await counter();
  const recheck = async (answer: string) => {
    const cvc5 = join(writeModules({}), "cvc5");
    writeFileSync(cvc5, `#!/bin/sh\necho '${answer}'\n`, { mode: 0o755 });
    return (await prove(tree, { ...Z3, cvc5, only: /Next|axiom/ })).recheck;
  };
  expect(await recheck("unknown")).toMatchObject({
    obligations: 0,
    notConfirmed: [{ lemma: "LargeSetsMeet" }, { lemma: "IsNatural", action: "Next" }],
  });
  await expect(recheck('(error "x")\nunsat')).rejects.toThrow("cvc5 gave no verdict");
});
