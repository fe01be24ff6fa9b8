import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { expectRate } from "../rate.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain, ROOT } from "./program.ts";

const folder = makeTemporaryFolder();
const EXAMPLE = `"${process.execPath}" docs/examples/maelstrom-node.mjs`;

function fuzzExample(flags: string, ...args: readonly string[]) {
  const out = mkdtempSync(join(folder, "out-"));
  const all = ["fuzz", "--maelstrom", `${EXAMPLE} ${flags}`, "--out", out, "--json", ...args];
  return lockstepAgain(all, { cwd: ROOT });
}

// Nearly every run finds its bug. Even at 85 %, chance fails a case only once in 4,000 times.
// A fuzzer that finds them in a quarter of its runs passes all three once in 30 times.
test.each([
  ["IsMajority", "too-few-votes"],
  ["VoteIsGranted", "short-log"],
  ["LogIsUpToDate", "short-log"],
])("without %s, the example fails in at least 3 of 8 runs of %s", (rule, scenario) =>
  expectRate({ least: 3, of: 8 }, async (count) => {
    const { exitCode, stdout } = await fuzzExample(
      `--timeout 150 --forget ${rule}`,
      `--scenarios=${scenario},${scenario}`,
      "--servers=3",
      "--election-timeout=150",
      `--runs=${count}`,
      // Two leaders of one term can exchange messages for minutes.
      `--for=${30 * count}s`,
    );
    const { violated } = JSON.parse(stdout).judges.messages;
    if (violated > 0) expect(exitCode).toBe(1);
    return violated;
  }),
);
