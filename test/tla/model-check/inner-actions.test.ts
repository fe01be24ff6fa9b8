import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { compileModel } from "../../../src/tla/compiler/model.ts";
import { exploreCompiled } from "../../../src/tla/model-check/compiled/explore-model.ts";
import { withUntakenActions } from "../../../src/tla/model-check/compiled/with-untaken.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { resolveSpec } from "../../../src/tla/parser/modules.ts";
import { runHere } from "./run-here.ts";

/** Pay is taken, and Refund is not. Both call Keep. */
function writeModule(name: string, relation: string): string {
  return String.raw`---- MODULE Till ----
EXTENDS Naturals
VARIABLES coins, faults
Keep(n) == coins' = n
Pay == coins < 3 /\ Keep(coins + 1)
Refund == coins > 3 /\ Keep(0)
Jam == faults < 1 /\ faults' = faults + 1 /\ UNCHANGED coins
Either == Pay \/ Refund
${name} == ${relation}
Spec == coins = 0 /\ faults = 0 /\ [][${name} \/ Jam]_<<coins, faults>>
====`;
}

const RELATIONS: [string, string[]][] = [
  [String.raw`(Pay /\ UNCHANGED faults) \/ (Refund /\ UNCHANGED faults)`, ["Refund"]],
  [String.raw`(Refund \/ Pay) /\ UNCHANGED faults`, ["Refund"]],
  [String.raw`Either /\ UNCHANGED faults`, ["Refund"]],
  [String.raw`(IF coins < 9 THEN Pay ELSE Refund) /\ UNCHANGED faults`, ["Refund"]],
  [String.raw`\E n \in {coins} : (Refund \/ Keep(n)) /\ UNCHANGED faults`, ["Refund"]],
  // The step without a name must not count for the action that was tried before it.
  [String.raw`(Refund \/ coins' = 1) /\ UNCHANGED faults`, ["Refund"]],
  [String.raw`Pay /\ UNCHANGED faults`, []],
];

test.for(
  RELATIONS.flatMap((each) => ["CalmNext", "NextCalm"].map((name) => [name, ...each] as const)),
)("the report names the untaken actions of %s == %s", ([name, relation, neverTaken]) =>
  withScratchFolder("lockstep-inner-", async (folder) => {
    writeFileSync(join(folder, "Till.tla"), writeModule(name, relation));
    writeFileSync(join(folder, "Till.cfg"), "SPECIFICATION Spec CHECK_DEADLOCK FALSE");

    const { code, stdout } = await runHere(folder, ["Till.cfg", "--engine", "compiled", "--json"]);

    expect(JSON.parse(stdout).models).toMatchObject([{ neverTaken }]);
    expect(code).toBe(0);
  }),
);

test("a pass of the compiled engine needs no second search", async () => {
  const text = writeModule("Calm", String.raw`Either /\ UNCHANGED faults`);
  const spec = resolveSpec(await parserInNode(), "Till", (it) =>
    it === "Till" ? text : undefined,
  );
  const configuration = parseConfiguration("SPECIFICATION Spec CHECK_DEADLOCK FALSE");
  const passed = exploreCompiled(compileModel({ spec, configuration, namesInnerActions: true }));

  const unusable = parseConfiguration("SPECIFICATION Missing");
  const report = withUntakenActions(passed, spec, unusable, undefined, { isDeep: true });

  expect(Object.fromEntries(report.actions)).toEqual({ Calm: 6, Jam: 4, Refund: 0 });
});
