/** With other threads, a search gives exactly what it gives alone. */
import { describe, expect, test, vi } from "vitest";
import { EnvironmentError } from "../../../src/support/environment-error.ts";
import { BatchVisitor, type Helpers, type VisitedBatch } from "../../../src/tla/engine/batch.ts";
import { type LoadedModel, loadModel } from "../../../src/tla/engine/load.ts";
import type { Tuning } from "../../../src/tla/engine/visitor.ts";
import { exploreCompiled } from "../../../src/tla/model-check/compiled/explore-model.ts";
import { HelperThreads } from "../../../src/tla/model-check/compiled/helper-threads.ts";
import { outcomeOf } from "./each-way.ts";
import { smallModel } from "./small-models.ts";

/** Its levels are wider than two batches. `last` makes the order matter under a view that leaves it out. */
const COUNTERS = String.raw`CONSTANT S
  VARIABLES last, tag
  Init == x \in [S -> 0..11] /\ last \in 0..3 /\ tag = "a"
  Raise(s) == x[s] < 15 /\ x' = [x EXCEPT ![s] = @ + 1] /\ last' = x[s] % 2 /\ tag' = "b" \o ToString(x[s] % 2)
  Jump(s) == last = 1 /\ x[s] = 15 /\ x' = [x EXCEPT ![s] = -1] /\ UNCHANGED <<last, tag>>
  Next == \E s \in S : Raise(s) \/ Jump(s)
  Symmetry == Permutations(S)
  Seen == x
  Low == \E s \in S : x[s] < 14
  Defined == \E s \in S : 1 \div (IF x[s] < 14 THEN 1 ELSE 0) = 1 \/ \A t \in S : x[t] # 7
  Slow == [][\E s \in S : x'[s] < 15]_x`;

const SETTINGS = [
  "",
  "SYMMETRY Symmetry",
  "VIEW Seen",
  "INVARIANT Low",
  "CONSTRAINT Low",
  "PROPERTY Slow",
  "INVARIANT Defined",
];

function counters(settings: string): Promise<LoadedModel> {
  return smallModel({ text: COUNTERS, settings: `CONSTANT S = {a, b, c}\n${settings}` });
}

/** Helpers in this thread. They answer at once, and so know as few states as a helper can. */
function eagerHelpers(
  model: LoadedModel,
  count: number,
  tuning: Partial<Tuning>,
): Helpers & { taken: number } {
  const visitors = Array.from(
    { length: count },
    () => new BatchVisitor(loadModel(model.code), tuning),
  );
  const answers = new Map<number, VisitedBatch | null>();
  return {
    reach: 8,
    taken: 0,
    offer(batch, seen, states) {
      answers.set(batch, visitors[batch % (count + 1)]?.visit(states(), seen.slots) ?? null);
    },
    take(batch) {
      // Some answers come too late.
      const visited = batch % 7 === 6 ? null : (answers.get(batch) ?? null);
      if (visited !== null) this.taken++;
      return visited;
    },
  };
}

describe("a search with helpers", () => {
  test.each(SETTINGS)("gives the same counts and the same counterexample: %s", async (settings) => {
    const model = await counters(settings);
    const helpers = eagerHelpers(model, 2, { valueBytes: 1 << 18 });
    const tuning = { valueBytes: 1 << 16 };
    expect(outcomeOf(model, { helpers, tuning })).toEqual(outcomeOf(model, {}));
    expect(helpers.taken).toBeGreaterThan(0);
  });

  test("works with real threads", { timeout: 120_000 }, async () => {
    const model = await counters("VIEW Seen\nINVARIANT Low");
    const helpers = new HelperThreads(model.code, 3, { aloneSeconds: 0, patience: 1e9 });
    try {
      expect(outcomeOf(model, { helpers })).toEqual(outcomeOf(model, {}));
      expect(helpers.taken).toBeGreaterThan(0);
    } finally {
      helpers.close();
    }
  });

  test("starts its threads only when the search has become long", {
    timeout: 120_000,
  }, async () => {
    const model = await counters("");
    const alone = outcomeOf(model, {});
    const countHelped = (secondsABatch: number) => {
      let batches = 0;
      const usage = vi.spyOn(process, "cpuUsage");
      usage.mockImplementation(() => ({ user: batches++ * secondsABatch * 1e6, system: 0 }));
      const helpers = new HelperThreads(model.code, 2, { patience: 1e9 });
      try {
        expect(outcomeOf(model, { helpers })).toEqual(alone);
        return helpers.taken;
      } finally {
        helpers.close();
        usage.mockRestore();
      }
    };
    expect(countHelped(0.001)).toBe(0);
    expect(countHelped(4)).toBeGreaterThan(0);
  });

  test("sends values that are deeper than the stack", async () => {
    const model = await smallModel({
      text: String.raw`VARIABLE n
        Init == x = <<>> /\ n = 0
        Next == IF n < 12000 THEN x' = <<n, x>> /\ n' = n + 1
                ELSE x' = x /\ n' \in (IF n = 12000 THEN 12001..14000 ELSE {})`,
    });
    const helpers = eagerHelpers(model, 1, {});
    const tuning = { valueBytes: 1 << 16 };
    expect(outcomeOf(model, { helpers, tuning })).toMatchObject({ distinctStates: 14_001 });
    expect(helpers.taken).toBeGreaterThan(0);
  });

  test("goes on if the threads fail", async () => {
    const model = await counters("");
    const helpers = new HelperThreads({ ...model.code, plain: "throw 1" }, 2, { aloneSeconds: 0 });
    try {
      expect(outcomeOf(model, { helpers })).toEqual(outcomeOf(model, {}));
    } finally {
      helpers.close();
    }
  });
});

test("a search without enough memory has no verdict, and says how far it got", async () => {
  const model = await smallModel({ text: "Init == x = 0\nNext == x' = x + 1" });
  const search = () => exploreCompiled(model, { megabytes: 1 });
  expect(search).toThrow(EnvironmentError);
  expect(search).toThrow(/no verdict.*may take 1 MB.*depth 1 with 1 distinct states/);
});

test("a search looks at its memory even if it explores few states", async () => {
  const model = await smallModel({
    text: "Init == x = 0\nNext == x' \\in {x + 1} \\cup 100..3000\nLow == x < 10",
    settings: "CONSTRAINT Low",
  });
  let reports = 0;
  outcomeOf(model, { onProgress: () => reports++ });
  expect(reports).toBeGreaterThan(3);
});
