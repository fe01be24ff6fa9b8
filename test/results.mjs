// What vitest ran and skipped, for `npm test` and `.ci/run`.
// @ts-check
import { existsSync, readFileSync } from "node:fs";
import { relative } from "node:path";

/** @typedef {{ name: string, status?: string, startTime?: number, endTime?: number, assertionResults: { status: string, fullName: string }[] }} FileResult */

/**
 * Any skipped test without "(nightly)" in its name lacks a tool: `lacking` counts them by file.
 * A file that fails without a failed test, in an import or a hook, counts as one failure.
 * @param {string[]} files reports of vitest's JSON reporter. A test must have passed in each.
 */
export function readResults(...files) {
  const reports = files.map(readReport);
  const passed = reports.reduce((sum, report) => sum + report.numPassedTests, 0);
  let failed = reports.reduce((sum, report) => sum + report.numFailedTests, 0);
  /** @type {Map<string, number>} */
  const lacking = new Map();
  let [skipped, nightly] = [0, 0];
  for (const result of reports.flatMap(({ testResults }) => testResults)) {
    const { name, assertionResults } = result;
    const isBroken =
      result.status === "failed" && assertionResults.every(({ status }) => status !== "failed");
    if (isBroken) failed++;
    const left = assertionResults.filter(
      ({ status }) => status !== "passed" && status !== "failed",
    );
    const others = left.filter(({ fullName }) => !fullName.includes("(nightly)")).length;
    skipped += left.length;
    nightly += left.length - others;
    if (others > 0 && !isBroken) lacking.set(relative(".", name), others);
  }
  const counts = `${passed} passed, ${failed} failed, ${skipped} skipped`;
  const hasPassed = failed === 0 && reports.every(({ numPassedTests }) => numPassedTests > 0);
  return { hasPassed, counts, nightly, lacking };
}

/**
 * @param {string} file
 * @returns {ReturnType<typeof reportOf>} an empty one if the file is missing
 */
function readReport(file) {
  return { ...reportOf([]), ...(existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {}) };
}

/**
 * The ten files of tests that took longest.
 * @param {string} file the report of vitest's JSON reporter
 */
export function slowestText(file) {
  const times = readReport(file).testResults.map(({ name, startTime = 0, endTime = 0 }) => ({
    name: relative(".", name),
    seconds: (endTime - startTime) / 1000,
  }));
  const lines = times
    .sort((one, other) => other.seconds - one.seconds)
    .slice(0, 10)
    .map(({ name, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${name}\n`);
  return lines.length > 1 ? `\nThe slowest files:\n${lines.join("")}` : "";
}

/**
 * A report of these results, with the fields that `readResults` reads.
 * @param {readonly FileResult[]} testResults
 */
export function reportOf(testResults) {
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults);
  /** @param {string} wanted */
  const count = (wanted) => tests.filter(({ status }) => status === wanted).length;
  return { numPassedTests: count("passed"), numFailedTests: count("failed"), testResults };
}

/**
 * Says which tests were skipped, and how to run them.
 * @param {ReturnType<typeof readResults>} results
 */
export function skippedText({ nightly, lacking }) {
  const lines =
    nightly === 0 ? [] : [`${nightly} skipped tests take long: npm run test:long runs them.`];
  if (lacking.size > 0) {
    lines.push(
      "Skipped, since this machine lacks a tool:",
      ...[...lacking].map(([file, count]) => `  ${count} in ${file}`),
      "The page needs Chromium. Loggers and other Rafts need Go, Rust, Python and a JDK. Certificates",
      "need OpenSSL 3, and some tests Linux. Get Go from go.dev, Rust from rustup.rs, and on Debian:",
      "  apt-get install chromium python3 default-jdk openssl procps",
    );
  }
  return lines.map((line) => `${line}\n`).join("");
}
