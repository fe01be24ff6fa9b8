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
    const { exitCode, stdout } = await fuzzExample(flags, "--runs=4", "--workers=2");
    expect(exitCode).toBe(1);
    expect(JSON.parse(stdout).judges.messages.violated).toBeGreaterThan(0);
  },
  600_000,
);
