/** The printed advice leads from a folder in unknown names to a certificate, or to a line to fill in. */
import { expect, test } from "vitest";
import { isLong } from "../../sample.ts";
import { drawFolder, loadCorrectTraces } from "./folders.ts";
import { type Ending, followAdvice } from "./follow.ts";

const SEEDS = isLong ? Array.from({ length: 200 }, (_, at) => at + 1) : [2, 10, 13, 17, 19, 24];
const stored = await loadCorrectTraces();
const endings: Ending[] = [];

test.each(SEEDS)(
  "seed %i: no advice accuses a correct folder, or clears its twin",
  async (seed) => {
    const { name, correct, twin } = await drawFolder(seed, stored);
    const { ending, commands, stdout } = await followAdvice(correct);
    if (commands <= 2) endings.push(ending);
    expect(["FAILED", "circle", "empty check"], `${name}\n${stdout}`).not.toContain(ending);

    const other = await followAdvice(twin);
    expect(["PASSED", "UNCERTIFIED", "circle"], `${name}\n${other.stdout}`).not.toContain(
      other.ending,
    );
  },
);

test("two commands settle 95 % of these folders", () => {
  const count = (ending: Ending) => endings.filter((it) => it === ending).length;
  expect(count("PASSED") + count("line to fill in")).toBeGreaterThanOrEqual(0.95 * SEEDS.length);
  // A proposal that asked about everything would meet that demand too.
  expect(count("PASSED")).toBeGreaterThanOrEqual(0.15 * SEEDS.length);
});
