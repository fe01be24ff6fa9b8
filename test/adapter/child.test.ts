import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { ChildAdapter } from "../../src/adapter/child.ts";

const ECHO = `const { writeFileSync, writeSync } = require("node:fs");
process.stdin.on("data", (line) => { writeSync(1, line); writeFileSync(String(line).trim(), ""); });`;
const MILLISECONDS = 20;

test("an answer that came while Lockstep was suspended is not a hang", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "lockstep-child-"));
  writeFileSync(join(cwd, "echo.cjs"), ECHO);
  const child = new ChildAdapter({
    command: `"${process.execPath}" echo.cjs`,
    cwd,
    env: process.env,
    seconds: MILLISECONDS / 1000,
    startSeconds: 600,
  });
  onTestFinished(() => {
    child.close();
    rmSync(cwd, { recursive: true, force: true, maxRetries: 5 });
  });
  await child.call("first");
  // After this phase of the event loop, timers run before pipes are read.
  await nextTurn();
  const answer = child.call("second");
  const pause = new Int32Array(new SharedArrayBuffer(4));
  do Atomics.wait(pause, 0, 0, 2 * MILLISECONDS);
  while (!existsSync(join(cwd, "second")));
  expect(await answer).toBe("second");
});
