// Prints the counts of Vitest's JSON report. It exits with 1 unless tests ran, and all passed.
import { existsSync, readFileSync } from "node:fs";

const [report, exitCode = "0"] = process.argv.slice(2);
const files = existsSync(report) ? JSON.parse(readFileSync(report, "utf8")).testResults : [];
const counts = { passed: 0, failed: 0, skipped: 0 };
let lacksTool = false;
for (const { status, assertionResults } of files) {
  const states = assertionResults.map((test) => (test.status in counts ? test.status : "skipped"));
  for (const state of states) counts[state]++;
  // An import or a hook can fail without a failed test.
  if (status === "failed" && !states.includes("failed")) counts.failed++;
  else if (states.includes("skipped")) lacksTool = true;
}
// The report does not have an unhandled error, or a build that failed.
if (exitCode !== "0" && counts.failed === 0 && !lacksTool)
  console.log("FAILED: the run has an error outside its tests. Look for it above.");
if (lacksTool) console.log("FAILED: no test may be skipped here.");
console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
process.exitCode = counts.passed > 0 && counts.failed === 0 && !lacksTool ? 0 : 1;
