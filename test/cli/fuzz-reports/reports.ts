/** Runs one command of `lockstep fuzz` with all six reports, and compares them with the stored ones. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";

const FORMATS = ["text", "json", "junit", "github", "markdown", "html"];

/** The options that write each report into a file with the name of its format. */
export const ALL_REPORTS = FORMATS.map((format) => `--report=${format}=${format}`);

/** What changes although no report and no run has: the speed, and the lines of the core. */
function mask(report: string): string {
  return report
    .replace(/[\d,]+(?= a second)|(?<="eventsPerSecond": ?)\d+/g, "SPEED")
    .replace(/(?<=src\/core\/[\w/-]+\.ts:)\d+/g, "LINE");
}

/** Compares the exit code, and the reports in the folder, with `expected/NAME.txt`. */
export async function expectStoredReports(name: string, exitCode: number | null, folder: string) {
  const reports = FORMATS.map(
    (format) => `======== ${format}\n${mask(readFileSync(join(folder, format), "utf8"))}`,
  );
  await expect([`exit code ${exitCode}\n`, ...reports].join("\n")).toMatchFileSnapshot(
    join(import.meta.dirname, "expected", `${name}.txt`),
  );
}
