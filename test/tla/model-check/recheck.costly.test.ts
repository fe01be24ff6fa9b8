import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { runHere } from "./run-here.ts";

function check(definitions: string, configuration: string) {
  return withScratchFolder("lockstep-recheck-", async (folder) => {
    const head = "---- MODULE M ----\nEXTENDS Naturals\nVARIABLE x";
    writeFileSync(join(folder, "M.tla"), `${head}\n${definitions}\n====`);
    writeFileSync(join(folder, "M.cfg"), `SPECIFICATION Spec ${configuration}`);
    return await runHere(folder, ["M.cfg"]);
  });
}

const WITH_FALSE_PREMISE = String.raw`Next == x' \in 0..3
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
Holds == ({} # {}) ~> (x = 9)`;

test("a property that holds is not violated by TLC's wrong loop", async () => {
  const { code, stdout } = await check(WITH_FALSE_PREMISE, "PROPERTY Holds");

  expect(stdout).toMatch(/^✓ M: no violation was found.*by the compiled engine/);
  expect(stdout).toContain("rejects its counterexample: each property holds on that behavior");
  expect(code).toBe(0);
});

test("a wrong loop does not hide a true violation", async () => {
  const definitions = `${WITH_FALSE_PREMISE}\nFails == []<>(x = 0)`;
  const { code, stdout } = await check(definitions, "PROPERTIES Holds Fails");

  expect(stdout).toMatch(/^✗ M: .*Fails is violated/);
  expect(code).toBe(1);
});

test("the state that TLC omits before an error is shown", async () => {
  const definitions = String.raw`Next == TRUE /\ (x' = 7 \/ x' = 1 \div x)
Spec == x = 0 /\ [][Next]_x
Small == x < 7`;
  const { code, stdout } = await check(definitions, "INVARIANT Small");

  expect(stdout).toContain("TLC has omitted the last state");
  expect(stdout).toMatch(/In state 2:\s+x = 7/);
  expect(code).toBe(1);
});
