/** The long cases of checkpoints.test.ts. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { latestCheckpoint } from "../../../src/tla/model-check/checkpoints.ts";
import { lockstep, MAIN, ROOT } from "../../cli/program.ts";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "lockstep-checkpoints-"));
});

afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

test("a run that is killed half way gives the counts of one that was not", async () => {
  const args = [MAIN, "model", "Reduced3x3"];
  const first = spawn(
    process.execPath,
    [...args, "--checkpoints", folder, "--every", "1", "--json"],
    { cwd: ROOT, stdio: "ignore" },
  );
  while (latestCheckpoint(folder) === null) {
    expect(first.exitCode).toBeNull();
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
  first.kill("SIGTERM");
  await new Promise((resolve) => first.once("exit", resolve));
  const second = await lockstep([...args.slice(1), "--resume", folder, "--json"]);
  expect(second.exitCode).toBe(0);
  expect(JSON.parse(second.stdout)).toMatchObject({
    models: [{ result: "pass", distinctStates: 1_123_081, ok: true }],
  });
}, 1_200_000);
