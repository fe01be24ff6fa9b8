import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { isLong, sampled } from "../../sample.ts";
import { type Explored, exploredByEngine, exploredByTlc, testModels } from "./explored.ts";

const RECORDED = join(import.meta.dirname, "specs", "results.json");
const MINUTES = 600_000;

/**
 * TLC takes a second for each model, so its results are kept in results.json. The long run runs
 * TLC on all of them, and UPDATE_README=1 then rewrites the file. Otherwise TLC runs only these.
 */
const RERUN = ["HanoiUnguarded"];

/** SANY takes a second to read each: the others wait for `npm run test:long`. */
const DAILY = [
  ...RERUN,
  "Abstractions",
  "BoundedFifo",
  "ConstantGuards",
  "IdiomsAllGiven",
  "IdiomsLazy",
  "Paxos",
  "Philosophers",
  "Termination",
];

async function recorded(): Promise<Record<string, Explored>> {
  return JSON.parse(await readFile(RECORDED, "utf8"));
}

const models = await testModels();

/** An error ends the search inside a level, and TLC does not report the depth then. */
function comparable({ result, ...counts }: Explored): unknown {
  return result === "error" ? { result } : { result, ...counts };
}

describe("the engine explores as TLC does with one worker", () => {
  test("TLC's results are those on record", { timeout: MINUTES }, async () => {
    const results: Record<string, Explored> = {};
    for (const [name, model] of models) {
      if (isLong || RERUN.includes(name)) results[name] = await exploredByTlc(model);
    }
    if (isLong && process.env.UPDATE_README === "1")
      await writeFile(RECORDED, `${JSON.stringify(results, null, 2)}\n`);
    expect(await recorded()).toMatchObject(results);
  });

  sampled([...models], ([name]) => DAILY.includes(name))(
    "%s: result, depth and counts",
    { timeout: MINUTES },
    async (name, model) => {
      const expected = (await recorded())[name];
      if (expected === undefined)
        throw new Error(`${name} is not on record: run with LOCKSTEP_LONG=1 UPDATE_README=1`);
      expect(comparable(await exploredByEngine(model))).toEqual(comparable(expected));
    },
  );
});
