import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeScratchFolder } from "../../src/support/scratch.ts";
import { COSTLY, divide } from "../costly-files.mjs";
import { testFiles } from "../long-parts.mjs";
import { slowestText } from "../results.mjs";

test("each file of tests is in exactly one part, and one of each costly kind is in npm test", () => {
  const files = testFiles();
  const { quick, costly } = divide(files);
  expect([...quick, ...costly].sort()).toEqual(files);
  const fileOf = (name: string) => `${name}.test.ts`;
  const advice = "Correct test/costly-files.mjs";
  expect(costly, advice).toEqual(COSTLY.flatMap(({ moved }) => moved.map(fileOf)).sort());
  for (const { stays } of COSTLY) expect(quick, advice).toContain(fileOf(stays));
  // Vitest runs each file whose path contains a filter, in any case.
  const paths = files.map((file) => `test/${file}`.toLowerCase());
  expect(
    paths.filter((one) => paths.some((other) => other !== one && other.includes(one))),
  ).toEqual([]);
});

test("a run names its ten slowest files, the slowest first", () => {
  const testResults = Array.from({ length: 12 }, (_, k) => ({
    name: `${k}.test.ts`,
    startTime: 500,
    endTime: 500 + 1000 * k,
  }));
  const { folder, remove } = makeScratchFolder("lockstep-report-");
  onTestFinished(remove);
  writeFileSync(join(folder, "report.json"), JSON.stringify({ testResults }));
  const lines = slowestText(join(folder, "report.json")).trim().split("\n").slice(1);
  expect(lines.map((line) => line.trim())).toEqual(
    [11, 10, 9, 8, 7, 6, 5, 4, 3, 2].map((k) => `${k}.0 s  ${k}.test.ts`),
  );
});
