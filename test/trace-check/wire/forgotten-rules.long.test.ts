/** The long cases of forgotten-rules.test.ts. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Rules } from "../../../src/core/index.ts";
import { forgetRule } from "../../../src/fuzz/moves/forgotten-rules.ts";
import { isSoak } from "../../sample.ts";
import { StoredSeeds } from "../../stored-seeds.ts";
import { randomFrom } from "../damage/correct-runs.ts";
import { record, workloadOf } from "../record.ts";
import { asWire, callsOfSteps } from "./as-wire.ts";

const ROOT = join(import.meta.dirname, "../../..");
const PAGE = join(ROOT, "docs/wire-results.md");
const RUNS = 100;

const SAFETY_RULES: { name: string; forgotten: string }[] = JSON.parse(
  readFileSync(join(ROOT, "spec/rules.json"), "utf8"),
).rules.filter(({ lost }: { lost: string | null }) => lost !== null);

const TABLE = /(?<=\| forgotten rule .*\n\|.*\n)(\|.*\n)+/;

/** The rule of messages that fails this run; undefined if it passes. */
async function brokenRule(rule: string, seed: number): Promise<string | undefined> {
  const { header, events } = record({
    seed,
    servers: 3 + (seed % 3),
    events: 2000,
    longestLog: 200,
    timeouts: 25,
    crashes: 15,
    rules: forgetRule(rule) as Rules,
    endsAtError: true,
    ...workloadOf(rule),
  });
  const lines = asWire(callsOfSteps([header, ...events]), randomFrom(seed));
  const { divergences, malformed } = await checkTraces({ lines });
  expect(malformed, `${rule}, seed ${seed}`).toEqual([]);
  return divergences[0]?.property ?? undefined;
}

async function rowOf({ name, forgotten }: (typeof SAFETY_RULES)[number]): Promise<string> {
  const counts = new Map<string, number>();
  for (let seed = 1; seed <= RUNS; seed++) {
    const rule = await brokenRule(name, seed);
    if (rule !== undefined) counts.set(rule, (counts.get(rule) ?? 0) + 1);
  }
  const [mostOften] = [...counts].sort(([, a], [, b]) => b - a);
  const failed = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const seen = mostOften === undefined ? "not seen" : `\`${mostOften[0]}\``;
  return `| \`${name}\` | ${forgotten} | ${seen} | ${failed} |\n`;
}

/** The rules whose loss the table says that messages show, each with the rule that it names. */
const SHOWN = [
  ...readFileSync(PAGE, "utf8").matchAll(/^\| `(\w+)` \|.*\| `(\w+)` \| \d+ \|/gm),
].map(([, rule = "", seenAs]) => ({ rule, seenAs }));
const SEEDS = new StoredSeeds(
  join(import.meta.dirname, "forgotten-rules.seeds.json"),
  SHOWN.map(({ rule }) => rule),
);

test.each(SHOWN)("a run without $rule fails by $seenAs", async ({ rule, seenAs }) => {
  await SEEDS.find(rule, RUNS, async (seed) => (await brokenRule(rule, seed)) === seenAs || null);
});

test("a run without any other rule passes, as the table says", async () => {
  expect(SHOWN.length).toBeGreaterThan(SAFETY_RULES.length / 2);
  const others = SAFETY_RULES.filter(({ name }) => !SHOWN.some(({ rule }) => rule === name));
  for (const { name } of others) expect(await brokenRule(name, 1), name).toBeUndefined();
});

if (isSoak) {
  test("each row is what the runs give", { timeout: 3_600_000 }, async () => {
    let rows = "";
    for (const rule of SAFETY_RULES) rows += await rowOf(rule);
    const page = readFileSync(PAGE, "utf8");
    if (process.env.UPDATE_README === "1") writeFileSync(PAGE, page.replace(TABLE, rows));
    else expect(TABLE.exec(page)?.[0], "to write it anew, set UPDATE_README=1").toBe(rows);
  });
}
