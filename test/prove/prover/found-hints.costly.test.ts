/** The prover's search for hints, and the step that it shows for a lost lemma. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeBreakingStep } from "../../../src/cli/breaking-step-text.ts";
import { findBreakingStep } from "../../../src/prove/prover/breaking-step.ts";
import { type ProveOptions, prove } from "../../../src/prove/prover/prove.ts";
import { digest } from "../../../src/prove/prover/terms.ts";
import { treeOf, writeModules, Z3 } from "./tools.ts";

const tla = String.raw;

/** `low` stays below `high` only because `middle` lies between them. */
function readChain(step: string, lists: Readonly<Record<string, string>> = {}) {
  const Chain = tla`EXTENDS Naturals
VARIABLES low, middle, high
Init == low = 0 /\ middle = 0 /\ high = 0
Follow == low' = middle /\ UNCHANGED <<middle, high>>
Grow == ${step} /\ UNCHANGED low
Next == Follow \/ Grow
Outer == low <= high
Inner == middle <= high`;
  const definitions = {
    ProofInit: "Init",
    ProofNext: "Next",
    Shapes: tla`low \in Nat /\ middle \in Nat /\ high \in Nat`,
    Types: "<<>>",
    Small: "high < 1",
    Tiny: "high + high < 2",
    Lemmas: "<<Outer, Inner>>",
    Consequences: "<<>>",
    Steps: "<<>>",
    ...lists,
  };
  const ChainProof = ["EXTENDS Chain", ...Object.entries(definitions).map((it) => it.join(" == "))];
  const folder = writeModules({ Chain, ChainProof: ChainProof.join("\n") });
  return treeOf(join(folder, "ChainProof.tla"));
}

const SAFE = tla`middle' = high /\ high' = high + 1`;
const UNSAFE = tla`middle' = high + 1 /\ high' = high`;

async function listLost(
  tree: Awaited<ReturnType<typeof treeOf>>,
  more: Partial<ProveOptions> = {},
) {
  const { notProved, foundHints } = await prove(tree, { ...Z3, attempts: 1, ...more });
  return { lost: notProved.map(({ lemma, action }) => `${lemma}:${action}`), foundHints };
}

test("a missing hint is found, and named", async () => {
  const tree = await readChain(SAFE);

  expect(await listLost(tree)).toEqual({
    lost: [],
    foundHints: [{ lemma: "Outer", hints: ["Inner"], actions: ["Follow"] }],
  });
  expect((await listLost(tree, { findsHints: false })).lost).toEqual(["Outer:Follow"]);
});

test("a lemma that an action breaks is no hint, also with the record of the safe twin", async () => {
  const cache = new Set<string>();
  await listLost(await readChain(SAFE), { onOutcome: (_, script) => cache.add(digest(script)) });
  const twin = await readChain(UNSAFE);

  expect(await listLost(twin, { cache })).toEqual({
    lost: ["Outer:Follow", "Inner:Grow"],
    foundHints: [],
  });
  expect(await listLost(twin, { cache, stopsEarly: true })).toEqual({
    lost: ["Inner:Grow"],
    foundHints: [],
  });
  // Without that lemma, the same text of Follow must not count as proved.
  const alone = await readChain(UNSAFE, { Lemmas: "<<Outer>>" });
  expect((await listLost(alone, { cache })).lost).toEqual(["Outer:Follow"]);
});

test("two false consequences do not prove each other", async () => {
  const tree = await readChain(SAFE, { Consequences: "<<Small>>", MoreConsequences: "<<Tiny>>" });

  expect((await listLost(tree, { only: /^Small:/ })).lost).toEqual(["Small:follows"]);
  expect((await listLost(tree)).lost).toEqual(["Small:follows", "Tiny:follows"]);
  // A claim that is left out is no hint either, whether it is written or not.
  const hinted = await readChain(SAFE, { Consequences: "<<Small, Tiny>>", TinyBy: "<<Small>>" });
  expect((await listLost(hinted, { without: ["Small"] })).lost).toEqual(["Tiny:follows"]);
});

test("a lost lemma comes with a state and a step, and a true one with none", async () => {
  const twin = await readChain(UNSAFE);

  const step = await findBreakingStep(twin, { lemma: "Inner", action: "Grow", arms: [] }, Z3.z3);

  expect(step && describeBreakingStep("Inner", step).join("\n")).toMatch(
    /may be unreachable.*\n {3}2 {2}Grow\n {8}middle: 0 → 1$/s,
  );
  // The state has the whole invariant, and not only the written hints.
  const hinted = { lemma: "Outer", action: "Follow", arms: [] };
  expect(await findBreakingStep(twin, hinted, Z3.z3)).toBeNull();
});
