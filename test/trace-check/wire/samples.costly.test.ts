/** Each unsafe sample fails with its evidence, and its safe twin passes. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import type { Line } from "../damage/correct-runs.ts";
import { filesOf, linesOf, verdictOf } from "../handlers/lines.ts";
import { check } from "../reports/run-check.ts";
import { SAMPLES } from "./samples.ts";

test.each(["safe", "unsafe"])("the table has each file of samples/%s", (folder) => {
  const files = readdirSync(join(import.meta.dirname, "samples", folder)).sort();
  expect(files).toEqual(SAMPLES.map(({ name }) => `${name}.ndjson`));
});

test.each(SAMPLES)("$name breaks $rule in line $line", async ({ unsafe, rule, line, evidence }) => {
  expect((await checkTraces(unsafe)).divergences).toMatchObject([{ property: rule, line }]);
  const { exitCode, stdout } = await check(unsafe);
  expect(exitCode).toBe(1);
  for (const each of evidence) expect(stdout).toMatch(new RegExp(` ${each}: n\\d `));
});

test.each(SAMPLES)("the safe twin of $name passes, also if its files are cut", async ({ safe }) => {
  expect((await check(safe)).exitCode).toBe(0);
  const [header = {}, ...lines]: Line[] = linesOf(safe);
  for (let end = 1; end <= lines.length; end++) {
    const { server } = lines[end - 1] ?? {};
    const cutAll = { lines: [header, ...lines.slice(0, end)] };
    const cutOne = [header, ...lines.filter((it, at) => at < end || it.server !== server)];
    for (const traces of [cutAll, { lines: cutOne }, filesOf(cutOne)])
      expect((await checkTraces(traces)).divergences, `cut at ${end}`).toEqual([]);
  }
});

test("a vote that nobody sent shows by its harm, if each server has a file", async () => {
  const { unsafe = "" } = SAMPLES.find(({ name }) => name === "changed-vote") ?? {};
  expect(verdictOf(await checkTraces(filesOf(linesOf(unsafe))))).toBe("OneEntryPerIndex");
});
