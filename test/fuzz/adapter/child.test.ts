import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import { ChildAdapter } from "../../../src/fuzz/targets/adapter/protocol/child.ts";
import { makeTemporaryFolder, test } from "../../temporary.ts";

// It writes a file when it has answered. A request "twice" gets two lines.
const ECHO = `const { writeFileSync, writeSync } = require("node:fs");
process.stdin.on("data", (data) => {
  const line = String(data).trim();
  writeSync(1, line === "twice" ? "one\\ntwo\\n" : data);
  writeSync(2, line + " is done\\n");
  writeFileSync(line, "");
});`;
const MILLISECONDS = 20;

/** Makes a call, and blocks this process until the child has answered and the time is up. */
async function callWhileSuspended(request: string) {
  const cwd = makeTemporaryFolder();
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
  });
  const pause = new Int32Array(new SharedArrayBuffer(4));
  const call = async (line: string) => {
    // After this phase of the event loop, timers run before pipes are read.
    await nextTurn();
    const answer = child.call(line).catch((error: Error) => error.message);
    do Atomics.wait(pause, 0, 0, 2 * MILLISECONDS);
    while (!existsSync(join(cwd, line)));
    return { answer: await answer, output: await child.takeOutput() };
  };
  await call("first");
  return await call(request);
}

test("an answer that came while Lockstep was suspended is not a hang", async () => {
  expect((await callWhileSuspended("second")).answer).toBe("second");
});

test("the last output is kept when a wrong answer is read before it", async () => {
  expect(await callWhileSuspended("twice")).toEqual({
    answer: expect.stringContaining("more than one line"),
    output: "twice is done",
  });
});

test("a process that was closed leaves no error for the next one", async () => {
  const script = "process.stdin.on('data', (data) => process.stdout.write(data, process.exit))";
  const command = `"${process.execPath}" -e "${script}"`;
  const child = new ChildAdapter({ command, env: process.env, seconds: 600 });
  onTestFinished(child.close);
  const listeners = process.listenerCount("exit");
  expect(await child.call("one")).toBe("one");
  // The adapter gives up this listener when it notices the exit.
  while (process.listenerCount("exit") > listeners) await nextTurn();
  child.close();
  expect(await child.call("two")).toBe("two");
});

test.skipIf(process.platform === "win32")(
  "a log line in JSON is named as the extra line, and not the answer after it",
  async () => {
    const command = `read line; printf '{"level":"debug"}\\n{"state":{}}\\n'; read line`;
    const child = new ChildAdapter({ command, env: process.env, seconds: 600 });
    onTestFinished(child.close);
    await expect(child.call("one")).rejects.toThrow('for a call: {"level":"debug"}');
  },
);

test("several requests go in one write, and the answers before an exit are kept", async () => {
  const script = `require('node:readline').createInterface({ input: process.stdin }).on('line', (line) =>
    line === 'exit' ? process.exit(3) : require('node:fs').writeSync(1, line + require('node:os').EOL))`;
  const command = `"${process.execPath}" -e "${script.replace("\n", "")}"`;
  const child = new ChildAdapter({ command, env: process.env, seconds: 600 });
  onTestFinished(child.close);
  expect(await child.callAll(["one", "two"])).toEqual(["one"]);
  // On a busy machine the trial may take too long, which only switches batches off.
  while (!(await child.tryBatches("again"))) await child.call("start");
  expect(await child.callAll(["one", "two", "exit", "three"])).toMatchObject([
    "one",
    "two",
    { property: "NeverExits" },
  ]);
});

test.skipIf(process.platform === "win32")(
  "at its end an adapter sees its input close, and may still write",
  async ({ folder: cwd }) => {
    const command = "cat; echo no answer; : > cleaned";
    const child = new ChildAdapter({ command, cwd, env: process.env, seconds: 600 });
    expect(await child.call("one")).toBe("one");
    await child.end();
    expect(existsSync(join(cwd, "cleaned"))).toBe(true);
  },
);
