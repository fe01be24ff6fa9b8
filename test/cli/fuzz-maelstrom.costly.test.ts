/** `lockstep fuzz --maelstrom` with real processes. test/fuzz/maelstrom has runs in virtual time. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { maelstromOptions } from "../../src/cli/fuzz/maelstrom-options.ts";
import { runCampaign } from "../../src/fuzz/maelstrom/campaign.ts";
import { sampled } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain, MAIN, ROOT } from "./program.ts";

const folder = makeTemporaryFolder();

const INIT_OK = `read line; echo '{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'`;
/** To two nodes, so that one of them is not the sender. */
const send = (body: object) =>
  ["n0", "n1"].map((dest) => `echo '${JSON.stringify({ src: "n0", dest, body })}'`).join("; ");
const EXAMPLE = `"${process.execPath}" docs/examples/maelstrom-node.mjs`;

/** A folder with the script `node.sh`. A shell must not expand its name. */
function withScript(script: string): string {
  const cwd = mkdtempSync(join(folder, "case-$x`y-"));
  writeFileSync(join(cwd, "node.sh"), script);
  return cwd;
}

function fuzzScript(script: string, ...args: readonly string[]) {
  const cwd = withScript(script);
  return lockstepAgain(["fuzz", "--maelstrom", "sh node.sh", "--runs=1", ...args], { cwd });
}

function fuzzExample(flags: string, ...args: readonly string[]) {
  const out = mkdtempSync(join(folder, "out-"));
  const all = ["fuzz", "--maelstrom", `${EXAMPLE} ${flags}`, "--out", out, "--json", ...args];
  return lockstepAgain(all, { cwd: ROOT });
}

test.each([
  [["--restarts"], "--restarts needs --maelstrom"],
  [["--maelstrom", " "], "--maelstrom is empty"],
  [["--maelstrom=x", "--exec=y"], "--maelstrom does not take --exec"],
  [["--maelstrom=x", "--seed=1"], "Its runs do not repeat"],
  [["--maelstrom=x", "--servers=1"], "give 3 or more"],
  [["--maelstrom=x", "--faults=fire"], "--faults"],
  [["--maelstrom=x", "--read=trem=t"], "names no field and no kind"],
  [["--maelstrom=x", "--read=state.log=l"], "state.log=l has no use in a run"],
  [["--maelstrom=x", "--mapping=missing"], "--mapping missing cannot be read"],
])("%j is invalid", async (args, message) => {
  const { exitCode, stderr } = await lockstepAgain(["fuzz", ...args], { cwd: folder });
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(message)]);
});

test("the example passes, and stores its state in its own folder", async () => {
  const { stdout } = await fuzzExample("--timeout 150", "--for=0.1s", "--election-timeout=150");
  const { runs, verdict, certificates } = JSON.parse(stdout);
  const [run] = runs;
  if (verdict === "holds") expect(certificates).toMatchObject({ tried: 1, certified: 1 });
  expect(run).toMatchObject({ nodeFault: null, sharesFolder: false, reading: { problems: [] } });
  expect(existsSync(join(run.folder, "n0", "n0.state.json"))).toBe(true);
  // A busy machine may leave a run undecided, but never makes it fail.
  expect(run.verdict).not.toBe("violated");
  if (run.served === 0) return;
  expect(run.messages.isUnread).toBe(false);
  expect(run.answers.explanation).toMatch(/answers, linearizable|no read returned/);
  expect((await lockstepAgain(["check", run.traceFile])).exitCode).toBe(0);
  expect((await lockstepAgain(["check", "--history", run.historyFile])).exitCode).toBe(0);
});

describe.skipIf(process.platform === "win32")("a node in sh", () => {
  test("--keep-going gives each exception a row", async () => {
    const which = 'case "$LOCKSTEP_NODE_DIR" in */run-1/*) e=full;; *) e="index $$";; esac';
    const script = `${INIT_OK}; ${which}; echo "panic: $e" >&2; exit 5`;
    const args = ["fuzz", "--maelstrom=sh node.sh", "--runs=3", "--keep-going", "--scenarios=none"];
    const { exitCode, stdout } = await lockstepAgain(args, { cwd: withScript(script) });
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/1 +crash +2 +NeverExits.*panic: index.*2 +crash +1 .*panic: full/s);
    expect(stdout).toMatch(
      /--scenarios none --servers 3 --runs 10\n\nFAILED {2}2 causes in 3 runs/,
    );
  });

  test.each([
    ["echo no such module >&2; exit 4", 2, /exit code 4 before it answered init.*no such module/s],
    ["echo oh >&2; echo Listening; sleep 600", 2, /not JSON: Listening/],
    [
      `${INIT_OK}; echo panic >&2; exit 5`,
      1,
      /^n\d ended with exit code 5 \(NeverExits\).*panic/ms,
    ],
    [`${INIT_OK}; ${send({ type: "hi" })}`, 1, /\(NeverExits\).*hi is not a known message/s],
    [`${INIT_OK}; tr '\\0' x < /dev/zero`, 2, /16 MiB without a newline/],
  ])("gets a clear report: %s", async (script, code, report) => {
    const { exitCode, stdout, stderr } = await fuzzScript(script);
    expect([exitCode, stdout + stderr]).toEqual([code, expect.stringMatching(report)]);
  });

  test("gets six runs with the lab's defaults, even if the time is up", async () => {
    const shared = {
      runs: null,
      duration: null,
      workers: 1,
      sizes: null,
      out: withScript(""),
      initSeconds: 60,
    };
    const runs = await runCampaign({
      ...maelstromOptions({ labrpc: "lab" } as Parameters<typeof maelstromOptions>[0], shared),
      command: `${INIT_OK}; ${send({ type: "request_vote", term: 1 })}`,
      duration: 0,
      env: process.env,
      allow: [],
      signal: new AbortController().signal,
      onRun() {},
    });
    expect(runs).toHaveLength(6);
  });

  test("gets no second run after a flood", async () => {
    const { exitCode, stdout } = await fuzzScript(`${INIT_OK}; yes ''`, "--runs=3");
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/NeverFloods.*1 of 1 run/s)]);
  });

  test("keeps its failure if a later run does not start", async () => {
    const later = "case $LOCKSTEP_NODE_DIR in */run-2/*) echo Listening;; esac";
    const script = `${later}; ${INIT_OK}; ${send({ type: "request_vote", term: 1 })}`;
    const { exitCode, stdout } = await fuzzScript(script, "--runs=2");
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/NeverExits.*not JSON/s)]);
  });

  test("fails by its messages, with advice for a user who has written no logger", async () => {
    const campaign = send({ type: "request_vote", term: 1 });
    // Each node leads another term: the id of its process.
    const lead = send({ type: "append_entries", term: "PID" }).replaceAll('"PID"', () => "'$$'");
    const { exitCode, stdout } = await fuzzScript(`${INIT_OK}; ${campaign}; ${lead}`);
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/IsMajority.*may have misread a field.*timeline .*wire.ndjson --open/s);
    expect(stdout).not.toMatch(/or logged|header|spec\/checker\/Wire.tla/);
    expect(stdout).toMatch(/^(.*\(NeverExits\)|FAILED {2})/);

    const verbose = await fuzzScript(`${INIT_OK}; ${campaign}; ${lead}`, "--verbose");
    expect(verbose.stdout).toMatch(
      /may have misread a field.*spec\/checker\/Wire.tla, IsMajority/s,
    );
  });

  test("fails by its messages only when --mapping confirms their names", async () => {
    const lead = send({ type: "append_entries", epoch: "PID" }).replaceAll('"PID"', () => "'$$'");
    const script = `${INIT_OK}; ${send({ type: "request_vote", epoch: 1 })}; ${lead}`;
    const check = async (...args: string[]) =>
      JSON.parse((await fuzzScript(script, "--json", ...args)).stdout).runs[0].messages;
    const file = join(folder, "node.mapping");
    writeFileSync(file, "\uFEFF# names\r\nterm = epoch\r\n");
    expect(await check()).toMatchObject({ verdict: "undecided", isUnread: true });
    expect((await fuzzScript(script)).stdout).toMatch(
      /would break IsMajority.*see that failure now.* check /s,
    );
    expect(await check("--mapping", file)).toMatchObject({ rule: "IsMajority" });
  });

  test("gets a command with its unknown names, and the report names what it has never served", async () => {
    const request = send({
      type: "append_entries",
      term: 1,
      entries: [],
      prev_log_index: 0,
      prev_log_term: 0,
      decided: 0,
    });
    const { stdout } = await fuzzScript(`${INIT_OK}; read request; ${request}`);
    expect(stdout).toContain(
      "fuzz --maelstrom 'sh node.sh' '--runs=1' --read 'append_entries:leaderCommit=decided'",
    );
    expect(stdout).toMatch(/^never +These cases did not occur: .*two candidates/m);
    expect(stdout).toContain("No read was ever served");
  });

  test("runs in the current folder if it starts nowhere else", async () => {
    const { stdout } = await fuzzScript(`test -f node.sh || exit; ${INIT_OK}`, "--format=junit");
    expect(stdout).toContain("The command starts only in this folder");
    expect(stdout).toContain('<failure message="NeverExits');
  });

  sampled(["SIGINT", "SIGKILL"] as const, (name) => name === "SIGKILL")(
    "is not left behind by %s, if paused",
    async (name) => {
      // Only Linux shows a process that has left its group.
      const helper = `${process.platform === "linux" ? "setsid" : ""} sh -c 'echo $$; exec sleep 600'`;
      const cwd = withScript(`mkfifo pid; ${helper} > pid & read helper < pid; ${INIT_OK}
      read request; echo $$ $helper >> ../../../pids; kill -STOP 0`);
      const child = spawn(process.execPath, [MAIN, "fuzz", "--maelstrom", "sh node.sh"], { cwd });
      let stdout = "";
      child.stdout.on("data", (text) => {
        stdout += text;
      });
      const closed = once(child, "close");
      const pids = () => readFileSync(join(cwd, "pids"), "utf8").trim().split(/\s+/);
      await vi.waitFor(() => expect(pids()).toHaveLength(6), { timeout: 25_000 });
      child.kill(name);
      const [exitCode] = await closed;
      const living = () =>
        execFileSync("ps", ["-A", "-o", "pid=", "-o", "stat="], { encoding: "utf8" })
          .split("\n")
          .map((line) => line.trim().split(/\s+/))
          .filter(([pid = "", state = ""]) => pids().includes(pid) && !state.startsWith("Z"));
      await vi.waitFor(() => expect(living()).toEqual([]), { timeout: 25_000 });
      if (name === "SIGINT")
        expect([exitCode, stdout]).toEqual([3, expect.stringMatching(/UNDECIDED.*interrupted/)]);
    },
  );
});
