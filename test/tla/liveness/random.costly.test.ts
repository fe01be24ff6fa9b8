/**
 * Random models with fairness get TLC's verdict and count of states. tlc-verdicts.txt has a line for
 * each batch. After a change of the models, `LOCKSTEP_MEASURE=1 npx vitest run liveness/random` asks
 * TLC again.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { explore } from "../../../src/tla/engine/search.ts";
import { chooseCount } from "../../sample.ts";
import { CACHED, CRAMPED, FINE, outcomeOf, PLAIN } from "../engine/each-way.ts";
import { askTlc, compileTexts, summarize } from "./both-engines.ts";
import { makeFairModel } from "./random-fair-models.ts";

const FILE = new URL("tlc-verdicts.txt", import.meta.url);
const SIZE = 200;
const BATCHES = Array.from({ length: 10 }, (_, i) => i);
const asksTlc = process.env.LOCKSTEP_MEASURE === "1";
const lines = readFileSync(FILE, "utf8").trim().split(/\r?\n/);

test.each(
  asksTlc ? BATCHES : BATCHES.slice(0, chooseCount({ daily: 1, long: 2, soak: BATCHES.length })),
)("both engines agree on batch %i", { timeout: 1_200_000 }, async (batch) => {
  const models = Array.from({ length: SIZE }, (_, i) => makeFairModel(batch * SIZE + i + 1));
  if (asksTlc) {
    lines[batch] = (await askTlc(models)).join(" ");
    writeFileSync(FILE, `${lines.join("\n")}\n`);
  }
  const byTlc = lines[batch]?.split(" ") ?? [];
  for (const [i, texts] of models.entries()) {
    const model = compileTexts(texts);
    const shown = Object.values(texts).join("\n");
    expect.soft(summarize(explore(model, PLAIN)), shown).toBe(byTlc[i]);
    const cached = [CACHED, FINE, CRAMPED][i % 3] ?? CACHED;
    expect.soft(outcomeOf(model, cached), shown).toEqual(outcomeOf(model, PLAIN));
  }
});

test("TLC has a verdict on each model, and at least a quarter are of each kind", () => {
  const all = lines.flatMap((line) => line.split(" "));
  const violated = all.filter((each) => each === "fail").length;
  const holding = all.filter((each) => Number(each) > 0).length;
  expect(violated + holding).toBe(BATCHES.length * SIZE);
  expect(Math.min(violated, holding)).toBeGreaterThanOrEqual(all.length / 4);
});
