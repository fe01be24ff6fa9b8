import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { beforeEach, describe, expect, it } from "vitest";
import { LocalCluster } from "../../../src/server/cluster/local-cluster.ts";
import { lockstep, lockstepAgain, MAIN, ROOT } from "../../cli/program.ts";
import { isLong, sampled } from "../../sample.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

let folder: string;
beforeEach(() => {
  folder = makeTemporaryFolder();
});

/** A few hundred commands test the same as the thousands that a cluster executes at full speed. */
const FEW = ["--clients", "4", "--pause", "40"];

describe("lockstep cluster", () => {
  it("loses nothing under chaos, and every step of every server is a step of the spec", async () => {
    const out = join(folder, "run");
    const args = ["cluster", "--chaos", "--seconds", "9", "--seed", "11", "--json"];
    if (!isLong) args.push(...FEW);
    const { exitCode, stdout, stderr } = await lockstep([...args, "--out", out]);
    expect(exitCode, stdout + stderr).toBe(0);
    const result = JSON.parse(stdout);
    expect(result.holds).toBe(true);
    expect(result.chaos.kills).toBeGreaterThanOrEqual(2);
    expect(result.chaos.partitions + result.chaos.oneWayPartitions).toBeGreaterThanOrEqual(2);
    // How many there are depends on the machine, and what else it does.
    expect(result.history.answered).toBeGreaterThan(10);
    expect(result.check.events).toBeGreaterThan(100);
    expect(result.check.coverage.Restart).toBeGreaterThanOrEqual(2);
    expect(result.check.coverage.AnswerRead).toBeGreaterThan(0);

    const again = await lockstepAgain(["check", "--engine", "compiled", "--json", out]);
    expect(again.exitCode).toBe(0);
    expect(JSON.parse(again.stdout).events).toBe(result.check.events);
  });

  it("throws for a folder that is not empty, and for invalid numbers", async () => {
    const notEmpty = await lockstepAgain(["cluster", "--out", ROOT]);
    expect(notEmpty.exitCode).toBe(2);
    expect(notEmpty.stderr).toContain("is not empty");
    const noFolder = await lockstepAgain(["cluster", "--out", join(ROOT, "package.json")]);
    expect(noFolder.exitCode).toBe(2);
    expect(noFolder.stderr).toContain("package.json is not a folder: name another");
    expect((await lockstepAgain(["cluster", "--servers", "0"])).exitCode).toBe(2);
    expect((await lockstepAgain(["cluster", "--engine", "guess"])).exitCode).toBe(2);
  });

  it("checks the partial run if a signal ends it early", async () => {
    const out = join(folder, "run");
    const args = ["cluster", "--seconds", "600", ...FEW, "--out", out, "--json"];
    // A separate process group, so that the signal reaches all of it, as Ctrl-C does.
    const parent = spawn(process.execPath, [MAIN, ...args], { detached: true });
    let stdout = "";
    parent.stdout.setEncoding("utf8").on("data", (text) => {
      stdout += text;
    });
    let stderr = "";
    parent.stderr.setEncoding("utf8").on("data", (text) => {
      stderr += text;
      if (!text.includes(" 2 s of 600: ")) return;
      process.kill(-(parent.pid ?? Number.NaN), "SIGINT");
    });
    const [exitCode] = await once(parent, "close");
    expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
    expect(stderr).toContain("interrupted: what was recorded is checked");
    const { verdict, interruptedAfter, check, acknowledged } = JSON.parse(stdout);
    expect(verdict).toBe("holds");
    expect(interruptedAfter).toBeGreaterThan(1);
    expect(interruptedAfter).toBeLessThan(60);
    expect(check.events).toBeGreaterThan(100);
    expect(acknowledged).toBeGreaterThan(10);
  });

  sampled([["SIGKILL"], ["SIGINT", "SIGTERM"]] as const, (_, position) => position === 0)(
    "leaves no process behind when it ends by %s, not even a stopped one",
    async (...signals) => {
      const out = join(folder, "run");
      const args = [MAIN, "cluster", "--seconds", "60", ...FEW, "--out", out];
      const parent = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
      let stderr = "";
      parent.stderr?.setEncoding("utf8").on("data", (text) => {
        stderr += text;
      });
      const closed = once(parent, "close");
      const pids = await serverPids(out);
      process.kill(pids[0] ?? Number.NaN, "SIGSTOP");
      for (const signal of signals) {
        parent.kill(signal);
        await wait(300);
      }
      const end = performance.now() + 20_000;
      while (pids.some(isAlive) && performance.now() < end) await wait(50);
      expect(pids.filter(isAlive)).toEqual([]);
      await closed;
      expect(stderr).toContain(`everything is written to ${out}\n`);
      if (signals.length < 2) return;
      expect(stderr).toContain("interrupted: what was recorded is checked");
      expect(stderr).toContain(`${out} has what was recorded, and lockstep check ${out} `);
    },
  );
});

/** The processes of the servers, once all of them have locked their folders. */
async function serverPids(out: string): Promise<readonly number[]> {
  for (;;) {
    const pids = locksBelow(join(out, "servers")).map((text) => Number(text.split(" ")[0]));
    // A signal to 0 would go to the tests themselves.
    if (pids.filter((pid) => pid > 0).length === 3) return pids;
    await wait(50);
  }
}

function locksBelow(path: string): readonly string[] {
  try {
    return readdirSync(path)
      .filter((name) => !name.includes("."))
      .map((name) => readFileSync(join(path, name, "lock"), "utf8"));
  } catch {
    return [];
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

it("quotes the cause if a server does not start", async () => {
  const disk = join(folder, "servers", "s1");
  mkdirSync(disk, { recursive: true });
  writeFileSync(join(disk, "server.json"), '{"version":');
  const events = new EventEmitter();
  const onCrash = (report: string) => events.emit("crash", report);
  const options = { servers: 1, folder, clusterId: "cause", onCrash };
  const cluster = await LocalCluster.start(options);
  const [report] = await once(events, "crash").finally(() => cluster.close());
  expect(report).toContain(join(disk, "server.json"));
  expect(report).not.toContain("\n");
});
