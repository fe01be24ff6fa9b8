// `npm run test:long`: all tests, with all there is to look at. It takes hours, so it has parts.
// `npm run test:long -- wire lab` runs two of them, and `--list` prints their names as JSON.
// @ts-check

import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { say } from "../src/support/prepare.mjs";
import { contentOf, PARTS, testFiles } from "./long-parts.mjs";
import { readResults, reportOf, skippedText } from "./results.mjs";
import { prepareTests, RESULTS, summarise, vitestStage } from "./stages.mjs";

process.env.LOCKSTEP_LONG = "1";
process.exitCode = await main(process.argv.slice(2));

/**
 * @param {readonly string[]} words
 * @returns {Promise<number>} the exit code
 */
async function main(words) {
  const names = PARTS.map(({ name }) => name);
  if (words.includes("--list")) {
    process.stdout.write(`${JSON.stringify(names)}\n`);
    return 0;
  }
  const unknown = words.find((word) => !names.includes(word));
  if (unknown !== undefined) {
    say(`The long run has no part ${unknown}. Choose from: ${names.join(", ")}.`);
    return 2;
  }
  if (!(await prepareTests(RESULTS))) return 3;
  const chosen = PARTS.filter(({ name }) => words.length === 0 || words.includes(name));
  const runs = [];
  for (const part of chosen) runs.push(await runPart(part));
  writeFileSync(RESULTS, JSON.stringify(reportOf(runs.flatMap(({ files }) => files))));
  summarise(runs);
  process.stdout.write(skippedText(readResults(RESULTS)));
  return runs.every(({ passed }) => passed) ? 0 : 1;
}

/** @param {import("./long-parts.mjs").Part} part */
async function runPart(part) {
  const content = contentOf(part, testFiles());
  const results = RESULTS.replace(/json$/, `${part.name}.json`);
  const filters = [...content.files.map((file) => `test/${file}`), "-t", content.names.source];
  rmSync(results, { force: true });
  const done = await vitestStage(part.name, filters, results);
  /** @type {import("./results.mjs").FileResult[]} */
  const all = existsSync(results) ? JSON.parse(readFileSync(results, "utf8")).testResults : [];
  // Vitest counts the tests of other parts as skipped.
  const files = all.map((file) => ({
    ...file,
    assertionResults: file.assertionResults.filter(({ fullName }) => content.names.test(fullName)),
  }));
  writeFileSync(results, JSON.stringify(reportOf(files)));
  const { counts, hasPassed } = readResults(results);
  return { ...done, note: counts, passed: done.passed && hasPassed, files };
}
