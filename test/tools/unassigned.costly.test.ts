import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { readTree } from "../../src/tla/parser/in-node.ts";
import { requireAssigned } from "../../tools/spec-generator/unassigned.ts";

const tla = String.raw;

function check(action: string, init = tla`x = 0 /\ y \in {0}`): Promise<void> {
  const lines = [
    "---- MODULE M ----",
    "VARIABLES x, y",
    "Set(v) == v' = 1",
    "vars == <<x, y>>",
    `Init == ${init}`,
    `Act == ${action}`,
    tla`Next == Act \/ UNCHANGED vars`,
    "====",
  ];
  return withScratchFolder("lockstep-unassigned-", async (folder) => {
    writeFileSync(join(folder, "M.tla"), lines.join("\n"));
    const modules = new Map([["M", null]]);
    requireAssigned(await readTree("M", [folder]), { init: "Init", next: "Next", modules });
  });
}

test.each([
  tla`Set(x) /\ y' \in {1, 2}`,
  tla`x' = 1 /\ IF x = 0 THEN Set(y) ELSE FALSE`,
  tla`LET Keep == UNCHANGED y IN (x = 0 \/ y = 0) /\ Keep /\ \E n \in {1} : x' = n`,
])("%s assigns all", async (action) => {
  await expect(check(action)).resolves.toBeUndefined();
});

test.each([
  "x' = y",
  tla`x' = 1 /\ y = 0`,
  tla`x' = 1 /\ (x = 0 => y' = 1)`,
  tla`x' = 1 /\ (y' = 1 \/ x = 0)`,
  tla`x' = 1 /\ IF x = 0 THEN y' = 1 ELSE TRUE`,
  "CASE x = 0 -> UNCHANGED vars [] OTHER -> UNCHANGED x",
])("%s lacks y", async (action) => {
  await expect(check(action)).rejects.toThrow("Act (M.tla, line 6) gives y no value");
});

test("the initial state needs each variable too", async () => {
  await expect(check("UNCHANGED vars", "y = 0")).rejects.toThrow(/Init .* gives x no value/);
});
