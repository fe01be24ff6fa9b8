/** No child or descendant is left behind, however a run ends. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { packageFolder } from "../../src/support/environment.ts";
import {
  killChild,
  runChild,
  signalChild,
  startChild,
} from "../../src/support/processes/children.ts";
import { findMembers, listProcesses } from "../../src/support/processes/family.ts";
import { makeScratchFolder } from "../../src/support/scratch.ts";
import { lockstep } from "../cli/program.ts";

const DIST = join(packageFolder(), "dist");
const PATIENT = { timeout: 60_000, interval: 20 };

/** A child, one without our environment, one in a new session, and a daemon. All ignore Ctrl-C. */
const FAMILY = `trap '' INT TERM HUP
  member='echo $$ >> pids; exec sleep 600'
  sh -c "$member" &
  env -i sh -c "$member" &
  setsid env -i sh -c "$member" &
  (setsid sh -c "$member" &)
  echo $$ >> pids; wait`;

function makeFolder(): string {
  const { folder, remove } = makeScratchFolder("lockstep-children-");
  onTestFinished(remove);
  writeFileSync(join(folder, "family.sh"), FAMILY);
  return folder;
}

function waitForFamily(folder: string): Promise<string[]> {
  return vi.waitFor(() => {
    const pids = readFileSync(join(folder, "pids"), "utf8").trim().split("\n");
    expect(readStates(pids)).toHaveLength(5);
    return pids;
  }, PATIENT);
}

/** A letter for each process that is alive. T means paused. */
function readStates(pids: readonly string[]): string {
  const { stdout } = spawnSync("ps", ["-o", "s=", "-p", pids.join()], { encoding: "utf8" });
  return stdout.replace(/[\sZ]/g, "");
}

function killLiving(pids: readonly string[]): void {
  for (const pid of pids) if (readStates([pid]) !== "") process.kill(Number(pid), "SIGKILL");
}

const expectStates = (pids: readonly string[], states: string) =>
  vi.waitFor(() => expect(readStates(pids)).toBe(states), PATIENT);

describe.runIf(process.platform === "linux")("a child with descendants", () => {
  test("is paused, continued and killed whole, and its sibling is not", async () => {
    const cwd = makeFolder();
    const sibling = startChild("sleep", ["600"]);
    onTestFinished(() => killChild(sibling));
    const child = startChild("sh", ["family.sh"], { cwd });
    const pids = await waitForFamily(cwd);
    signalChild(child, "SIGSTOP");
    await expectStates(pids, "TTTTT");
    signalChild(child, "SIGCONT");
    await expectStates(pids, "SSSSS");
    await killChild(child);
    await expectStates(pids, "");
    await expectStates([String(sibling.pid)], "S");
  });

  test("leaves none when it crashes", async () => {
    const cwd = makeFolder();
    const child = startChild("sh", ["family.sh"], { cwd, detached: true });
    const pids = await waitForFamily(cwd);
    signalChild(child, 0);
    child.kill("SIGKILL");
    await expectStates(pids, "");
  });

  test("leaves none at its timeout", async () => {
    const cwd = makeFolder();
    vi.useFakeTimers({ toFake: ["setTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const result = runChild("sh", ["family.sh"], { cwd, timeout: 1e9 });
    const pids = await waitForFamily(cwd);
    vi.advanceTimersByTime(1e9);
    await expect(result).rejects.toMatchObject({ signal: "SIGKILL" });
    await expectStates(pids, "");
  });

  test.for([
    ["startChild", "SIGINT"],
    ["runChild", "SIGKILL"],
    ["runChildSync", "SIGKILL"],
  ] as const)("of %s leaves none after %s of its parent", async ([name, signal]) => {
    const cwd = makeFolder();
    const module = pathToFileURL(join(packageFolder(), "src/support/processes/children.ts"));
    const program = `import("${module}").then((it) => it.${name}("sh", ["family.sh"]))`;
    const parent = spawn(process.execPath, ["-e", program], { cwd, detached: true });
    const pids = await waitForFamily(cwd);
    // Ctrl-C goes to the whole group.
    process.kill(Number(parent.pid) * (signal === "SIGINT" ? -1 : 1), signal);
    await expectStates(pids, "");
  });

  test("as a hung adapter of the single file leaves only its daemons after SIGKILL", async () => {
    const cwd = makeFolder();
    copyFileSync(join(DIST, "lockstep.mjs"), join(cwd, "lockstep.mjs"));
    const args = ["lockstep.mjs", "fuzz", "--exec", "sh family.sh", "--timeout", "100"];
    const parent = spawn(process.execPath, args, { cwd, detached: true });
    const pids = await waitForFamily(cwd);
    onTestFinished(() => killLiving(pids));
    process.kill(-Number(parent.pid), "SIGKILL");
    await expectStates(pids, "SS");
  });

  test("as the adapter of two workers leaves only its daemons after a pass", async () => {
    const cwd = makeFolder();
    await lockstep(["adapter", "javascript", "--out", "adapter.mjs"], { cwd });
    const command = `setsid sleep 600 >&- 2>&- & echo $! >> daemons
      sleep 600 & echo $! >> others; exec "${process.execPath}" adapter.mjs`;
    const args = ["fuzz", "--exec", command, "--servers=1", "--runs=4", "--workers=2"];
    const { exitCode, stderr } = await lockstep(args, { cwd });
    const readPids = (file: string) => readFileSync(join(cwd, file), "utf8").trim().split("\n");
    const daemons = readPids("daemons");
    onTestFinished(() => killLiving(daemons));

    expect(exitCode, stderr).toBe(0);
    expect(daemons.length).toBeGreaterThan(1);
    await expectStates(readPids("others"), "");
    await expectStates(daemons, "S".repeat(daemons.length));
  });

  test("is also found by ps, as on systems without /proc", async () => {
    const cwd = makeFolder();
    const child = startChild("sh", ["family.sh"], { cwd, detached: true });
    onTestFinished(() => killChild(child));
    const pids = await waitForFamily(cwd);
    const family = {
      mark: crypto.randomUUID(),
      owner: process.pid,
      since: 0,
      pid: child.pid,
      known: [],
    };
    const found = findMembers(family, listProcesses("freebsd")).map(({ pid }) => String(pid));
    // Only its mark would show the daemon.
    expect(pids.filter((pid) => found.includes(pid))).toHaveLength(4);
  });
});

test("a program that cannot start leaves no exit handler", async () => {
  const before = process.listenerCount("exit");
  await expect(runChild("no-such-program", [])).rejects.toMatchObject({ code: "ENOENT" });
  const child = startChild("no-such-program", []);
  await Promise.all([once(child, "error"), killChild(child)]);
  expect(process.listenerCount("exit")).toBeLessThanOrEqual(before);
});

// Process 1 has started the child 2 at the time 100. Each process is "pid parent start".
test.for([
  ["a living child", "2 1 100, 3 2 110, 4 3 120, 5 1 130", [2, 3, 4]],
  ["orphans", "3 2 110, 4 3 120", [3, 4]],
  ["no orphans of earlier holders of a pid", "2 1 100, 3 2 10, 4 2 110, 5 4 105", [2, 4]],
  ["no later holder of the pid, nor its children", "3 2 110, 2 9 200, 4 2 210", [3]],
] as const)("on Windows, a family has %s", ([, table, members]) => {
  const all = table.split(", ").map((row) => {
    const [pid = 0, parent = 0, start = 0] = row.split(" ").map(Number);
    return { pid, parent, start, leader: null, environment: "" };
  });
  const found = findMembers({ mark: "mark", owner: 1, since: 100, pid: 2, known: [] }, all);
  expect(found.map(({ pid }) => pid)).toEqual(members);
});
