/** The long cases of layout.costly.test.ts. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import { SAFE, UNSAFE } from "../clients/cases.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { withoutMessageIds, withWrongClient } from "./layouts.ts";
import { LayoutTrial } from "./trial.ts";

const MAX_IDLE_LINES = 20_000;
const LONG = { timeout: 3_600_000 };

const recorded = (name: string) => linesOf(join(import.meta.dirname, "../..", `${name}.ndjson.gz`));

/** The run itself comes first. Every other copy has no ids, and a few have very many idle lines. */
async function tryCopies(trial: LayoutTrial, name: string, run: readonly Line[], copies: number) {
  for (let copy = 0; copy < copies; copy++) {
    const random = randomFrom(SEED_OFFSET + 1000 * run.length + copy);
    const damaged = copy < 2 ? run : withWrongClient(run, random);
    const lines = copy % 2 === 0 ? damaged : withoutMessageIds(damaged);
    const idleLines = copy % 16 === 15 ? MAX_IDLE_LINES : random(100);
    await trial.add(`${name}, copy ${copy}`, lines, idleLines, random);
  }
}

test.each([
  "trace-check/clients/samples/raft-rs-repeated-read",
  "peers/recorded/hashicorp-clients",
  "peers/recorded/hashicorp-verify-leader",
  "peers/recorded/openraft",
  "peers/recorded/openraft-stale-read",
])("the recorded run %s, correct and damaged", async (name) => {
  const trial = new LayoutTrial();
  await tryCopies(trial, name, recorded(name), chooseCount({ long: 4, soak: 16 }));
  console.log(name, trial.counts);
  expect(trial.faults).toEqual([]);
});

test("each scripted run", LONG, async () => {
  const trial = new LayoutTrial();
  for (const [name, run] of [...SAFE, ...UNSAFE.map(([, ...rest]) => rest)])
    await tryCopies(trial, name, run().lines, chooseCount({ long: 4, soak: 8 }));
  console.log(trial.counts);
  expect(trial.faults).toEqual([]);
});
