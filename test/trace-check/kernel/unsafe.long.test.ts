/** The long cases of unsafe.test.ts. */
import { expect, test } from "vitest";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import { correctRun } from "../damage/correct-runs.ts";
import { GULLIBLE } from "./gullible.ts";
import { CERTIFIABLE } from "./safe-but-failing.ts";
import {
  changedEtcdTraces,
  harmfulTraces,
  scriptedTraces,
  storedTraces,
  type Trace,
} from "./traces.ts";
import { passesAsItsTwin } from "./unsafe.setup.ts";
import { certifiedSeeds, checkerWith, outcomeOf, REAL } from "./whole-path.ts";

const check = await checkerWith(Object.values(GULLIBLE).flat());

/** Gives each trace all gullible certificates. Counts the verdicts, and names the certified traces. */
async function tryAll(traces: readonly Trace[]) {
  const certified: string[] = [];
  const counts = { traces: traces.length, reachKernel: 0, certificates: 0 };
  for (const trace of traces) {
    const answers = [await passesAsItsTwin(trace)];
    for (const edits of Object.values(GULLIBLE)) {
      const { verdict } = await check(trace, edits);
      if (verdict.endsWith("certified")) answers.push(verdict === "certified");
    }
    const count = answers.filter((it) => it !== undefined).length;
    counts.certificates += count;
    if (count > 0) counts.reachKernel++;
    if (answers.includes(true)) certified.push(trace.name);
  }
  console.log(counts);
  return { certified, ...counts };
}

test("no failing trace is certified, unless it is listed with its reason", {
  timeout: 1_200_000,
}, async () => {
  const failing: Trace[] = [...scriptedTraces(), ...changedEtcdTraces()];
  for (const { name, ...rest } of failing)
    expect.soft((await outcomeOf(REAL, { name, ...rest })).verdict, name).toBe("fails");
  for (const trace of await storedTraces())
    if (/unsafe/.test(trace.name) || (await outcomeOf(REAL, trace)).verdict === "fails")
      failing.push(trace);
  const { certified, reachKernel } = await tryAll(failing);
  expect(certified.toSorted()).toEqual(CERTIFIABLE.toSorted());
  expect(reachKernel).toBeGreaterThan(0.9 * failing.length);
});

test("no damaged run that shows harm is certified", { timeout: 1_200_000 }, async () => {
  // Only then is the damage the reason for a rejection.
  const seeds = await certifiedSeeds(chooseCount({ long: 5, soak: 40 }), (seed) =>
    correctRun(SEED_OFFSET + seed),
  );
  const harmful = seeds.flatMap((seed) => harmfulTraces(SEED_OFFSET + seed, 25));
  const { certified, reachKernel } = await tryAll(harmful);
  expect(certified).toEqual([]);
  expect(reachKernel).toBeGreaterThan(0.8 * harmful.length);
});
