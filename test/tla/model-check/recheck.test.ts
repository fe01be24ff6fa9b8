import { expect, test } from "vitest";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { recheck } from "../../../src/tla/model-check/recheck.ts";
import type { PrintedState } from "../../../src/tla/model-check/tlc-report.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { resolveSpec } from "../../../src/tla/parser/modules.ts";

const MODULE = String.raw`---- MODULE M ----
EXTENDS Naturals, TLC
CONSTANT Nil
VARIABLE x
Next == (x \in 0..2 /\ x' = x + 1) \/ (x = 1 /\ x' = 0) \/ (x = 3 /\ x' = Nil)
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
Small == x # 2
Grows == [][x' # 0]_x
Ends == <>(x = Nil)
Moves == <>(x = 1)
Lucky == x = RandomElement({0, 1})
====`;

/** @param steps the values of x. "stutter" or "back to N" may follow. */
async function findFor(checked: string, violated: string | null, steps: readonly string[]) {
  const counterexample = steps.map((step, i): PrintedState => {
    const state = { number: i + 1, action: null, text: "" };
    if (step === "stutter") return { ...state, ending: "stuttering" };
    if (step.startsWith("back")) return { ...state, number: Number(step.at(-1)), ending: "loop" };
    return { ...state, text: `x = ${step}`, ending: null };
  });
  const spec = resolveSpec(await parserInNode(), "M", (name) =>
    name === "M" ? MODULE : undefined,
  );
  const configuration = parseConfiguration(`SPECIFICATION Spec CONSTANT Nil = Nil ${checked}`);
  const counts = { distinctStates: null, generatedStates: null, depth: null, actions: new Map() };
  const report = { result: "fail", violated, problem: null, counterexample, ...counts } as const;
  return recheck(report, spec, configuration);
}

const wrong = (why: string) => ({ kind: "wrong", why: expect.stringContaining(why) });
const CONFIRMED = { kind: "confirmed" };

test.for<[string, string | null, string, object]>([
  ["INVARIANT Small", "Small", "0,1,2", CONFIRMED],
  ["INVARIANT Small", "Small", "1,2", wrong("not an initial state")],
  ["INVARIANT Small", "Small", "0,2", wrong("the step after state 1")],
  ["INVARIANT Small", "Small", "0", wrong("violate nothing")],
  ["INVARIANT Small", "Small", "0,1", { kind: "incomplete", last: { text: "/\\ x = 2" } }],
  ["PROPERTY Grows", "Grows", "0,1,0", CONFIRMED],
  ["PROPERTY Grows", "Grows", "0,1,2", wrong("violate nothing")],
  ["", "Deadlock", "0,1,2,3,Nil", CONFIRMED],
  ["", "Deadlock", "0,1,2,3", wrong("has a next state")],
  ["PROPERTY Ends", null, "0,1,back to 1", CONFIRMED],
  ["PROPERTY Ends", null, "0,1,stutter", wrong("not fair")],
  ["PROPERTY Ends", null, "0,1,2,back to 1", wrong("the step after state 3")],
  ["PROPERTY Moves", null, "0,1,back to 1", wrong("each property holds")],
  ["INVARIANT Lucky", "Lucky", "0", { kind: "unknown" }],
])("%s, violated %s by %s", async ([checked, violated, steps, finding]) => {
  expect(await findFor(checked, violated, steps.split(","))).toMatchObject(finding);
});
