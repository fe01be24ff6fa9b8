/** No verdict changes in silence if a run is split, reordered or padded with idle lines. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { chooseCount, isLong, listSeeds } from "../../sample.ts";
import { correctRun, type Line, randomFrom } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { withoutMessageIds, withWrongClient } from "./layouts.ts";
import { LayoutTrial } from "./trial.ts";

const MAX_IDLE_LINES = 20_000;
const LONG = { timeout: 3_600_000 };

const recorded = (name: string) => linesOf(join(import.meta.dirname, "../..", `${name}.ndjson.gz`));

/** The run itself comes first. Every other copy has no ids, and a few have very many idle lines. */
async function tryCopies(trial: LayoutTrial, name: string, run: readonly Line[], copies: number) {
  for (let copy = 0; copy < copies; copy++) {
    const random = randomFrom(1000 * run.length + copy);
    const damaged = copy < 2 ? run : withWrongClient(run, random);
    const lines = copy % 2 === 0 ? damaged : withoutMessageIds(damaged);
    const idleLines = copy % 16 === 15 ? MAX_IDLE_LINES : random(100);
    await trial.add(`${name}, copy ${copy}`, lines, idleLines, random);
  }
}

test("runs of our core with clients, correct and damaged", LONG, async () => {
  const trial = new LayoutTrial();
  for (const seed of listSeeds({ daily: 2, long: 3, soak: 60 }))
    await tryCopies(trial, `seed ${seed}`, correctRun(seed), isLong ? 16 : 8);
  if (isLong) console.log(trial.counts);
  expect(trial.faults).toEqual([]);
  expect(trial.counts["fails, fails"]).toBeGreaterThan(0);
});

test("a run of etcd's raft, correct and damaged", LONG, async () => {
  const trial = new LayoutTrial();
  const run = recorded("trace-check/clients/samples/etcd-raft").slice(0, isLong ? undefined : 400);
  await tryCopies(trial, "etcd", run, chooseCount({ daily: 4, long: 8, soak: 32 }));
  if (isLong) console.log(trial.counts);
  expect(trial.faults).toEqual([]);
  expect(trial.counts["passes, passes"]).toBeGreaterThan(0);
});
