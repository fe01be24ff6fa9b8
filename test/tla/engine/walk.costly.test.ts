import { expect, test } from "vitest";
import { show } from "../../../src/tla/engine/show.ts";
import type { State } from "../../../src/tla/engine/spec.ts";
import { walk } from "../../../src/tla/engine/walk.ts";
import { compiled, testModels } from "./explored.ts";

const MINUTE = 60_000;

async function specOf(name: string) {
  const model = (await testModels()).get(name);
  if (model === undefined) throw new Error(`${name} is not a model`);
  return compiled(model);
}

test("a random walk depends only on its seed", {
  timeout: MINUTE,
}, async () => {
  const spec = await specOf("Readers");
  const shown = (seed: number): readonly string[] =>
    walk(spec, { seed, steps: 20 }).trace.map(({ state }) =>
      spec.variables.map((name) => show(state[name] ?? false)).join(),
    );
  expect(shown(1)).toEqual(shown(1));
  expect(shown(1)).toHaveLength(21);
  expect(shown(1)).not.toEqual(shown(2));
});

test("random walks find a violated invariant, and stop there", {
  timeout: MINUTE,
}, async () => {
  const spec = await specOf("Jugs");
  const walks = Array.from({ length: 100 }, (_, seed) => walk(spec, { seed, steps: 100 }));
  const broken = walks.filter(({ violated }) => violated !== null);
  expect(broken.length).toBeGreaterThan(0);
  for (const { trace, violated } of broken) {
    expect(violated).toBe("NotFour");
    expect(trace[trace.length - 1]?.state.big).toBe(4);
  }
});

test("a walk reports a deadlock, and an initial state that violates a property", {
  timeout: MINUTE,
}, async () => {
  const spec = await specOf("IdiomsAngles");
  expect(walk(spec, { seed: 1, steps: 50 }).violated).toBe(null);
  expect(walk({ ...spec, checkDeadlock: true }, { seed: 1, steps: 50 }).violated).toBe("Deadlock");
  const initialProperties = [{ name: "Never", holds: () => false }];
  expect(walk({ ...spec, initialProperties }, { seed: 1, steps: 50 }).violated).toBe("Never");
});

test("a walk checks an initial state outside the constraints, and takes no step from it", async () => {
  const spec = await specOf("Jugs");
  const constraints = [
    { name: "NotEmpty", holds: ({ big, small }: State) => big !== 0 || small !== 0 },
  ];
  for (let seed = 0; seed < 20; seed++) {
    expect(walk({ ...spec, constraints }, { seed, steps: 50 }).trace).toHaveLength(1);
  }
  const invariants = [{ name: "Never", holds: () => false }];
  expect(walk({ ...spec, constraints, invariants }, { seed: 1, steps: 50 }).violated).toBe("Never");
});
