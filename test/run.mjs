// `npm test`: prepares the clone, then lint, types and the quick tests, and a summary. With
// arguments, all tests that they name to vitest: `npm test -- test/core`.
// `npm run test:costly` gives it --costly, for the files that `npm test` leaves out.
// @ts-check

import { divide } from "./costly-files.mjs";
import { testFiles } from "./long-parts.mjs";
import { readResults, skippedText, slowestText } from "./results.mjs";
import { prepareTests, quietStage, RESULTS, summarise, vitestStage } from "./stages.mjs";

process.exitCode = await main(process.argv.slice(2));

/**
 * @param {readonly string[]} words
 * @returns {Promise<number>} the exit code
 */
async function main(words) {
  const isCostly = words[0] === "--costly";
  const isPlain = words.length === 0;
  const results = isCostly ? RESULTS.replace(/json$/, "costly.json") : RESULTS;
  if (!(await prepareTests(results))) return 3;
  const { quick, costly } = divide(testFiles());
  const files = (isCostly ? costly : isPlain ? quick : []).map((file) => `test/${file}`);
  const [checked, tested] = await Promise.all([
    isPlain ? checkSources() : [],
    tests([...files, ...words.slice(isCostly ? 1 : 0)], results),
  ]);
  const stages = [...checked, tested];
  process.stdout.write(slowestText(results));
  summarise(stages);
  process.stdout.write(skippedText(readResults(results)));
  if (isPlain) {
    process.stdout.write(`${costly.length} more files of tests: npm run test:costly runs them.\n`);
  }
  return stages.every(({ passed }) => passed) ? 0 : 1;
}

/** Lint and types run beside the tests, one after another. */
async function checkSources() {
  return [
    await quietStage("lint", ["@biomejs/biome/bin/biome", "check", "."]),
    await quietStage("types", ["typescript/bin/tsc", "--noEmit", "-p", "test/tsconfig.json"]),
    await quietStage("page", ["typescript/bin/tsc", "-p", "src/teach/explorer/tsconfig.json"]),
  ];
}

/**
 * @param {readonly string[]} filters
 * @param {string} results
 */
async function tests(filters, results) {
  const done = await vitestStage("tests", filters, results);
  const { counts, hasPassed } = readResults(results);
  return { ...done, note: counts, passed: done.passed && hasPassed };
}
