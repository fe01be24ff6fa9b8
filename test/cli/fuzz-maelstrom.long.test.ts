import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { lockstepAgain, ROOT } from "./program.ts";

const folder = mkdtempSync(join(tmpdir(), "lockstep-maelstrom-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const EXAMPLE = `"${process.execPath}" docs/examples/maelstrom-node.mjs`;

function fuzzExample(flags: string, ...args: readonly string[]) {
  const out = mkdtempSync(join(folder, "out-"));
  const all = ["fuzz", "--maelstrom", `${EXAMPLE} ${flags}`, "--out", out, "--json", ...args];
  return lockstepAgain(all, { cwd: ROOT });
}

test.each(["IsMajority", "VoteIsGranted", "LogIsUpToDate"])(
  "the example fails without %s",
  async (rule) => {
    const flags = `--timeout 150 --forget ${rule}`;
    // Runs do not repeat, so the search goes on until one fails. Each has a time limit, because two
    // leaders of one term can exchange messages for minutes.
    for (let tries = 0; tries < 30; tries++) {
      const { exitCode, stdout } = await fuzzExample(flags, "--runs=1", "--for=15s");
      if (JSON.parse(stdout).judges.messages.violated > 0) return expect(exitCode).toBe(1);
    }
    expect.fail("no run broke a rule");
  },
);
