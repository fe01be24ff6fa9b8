import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { lockstepAgain } from "../../cli/program.ts";

const MODULE = String.raw`---- MODULE Inner ----
EXTENDS Naturals
VARIABLE x
Up(n) == n < 600 /\ x' = n + 1
Late(n) == n = 600 /\ x' = 0
Dead(n) == n = 601 /\ x' = 0
Init == x = 0
Next == \E n \in {x} : Up(n) \/ Late(n) \/ Dead(n)
====`;

test("both engines name a dead action under a choice, and not one that only the last state has", () =>
  withScratchFolder("lockstep-untaken-", async (cwd) => {
    writeFileSync(join(cwd, "Inner.tla"), MODULE);
    writeFileSync(join(cwd, "Inner.cfg"), "INIT Init NEXT Next");

    const args = ["model", "Inner.cfg", "--engine", "both", "--json"];
    const { stdout, exitCode } = await lockstepAgain(args, { cwd });

    const verdict = { neverTaken: ["Dead"], actions: { Next: 601, Dead: 0 } };
    expect(JSON.parse(stdout).models).toMatchObject([verdict, verdict]);
    expect(exitCode).toBe(0);
  }));
