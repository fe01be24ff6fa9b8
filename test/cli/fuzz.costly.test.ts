import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain, MAIN, type ProgramResult, ROOT, runProgram } from "./program.ts";

/** An environment without Java. */
const NO_JAVA = { PATH: "/nowhere", HOME: "/nowhere" };

const folder = makeTemporaryFolder();

/** Runs the command in a new process. */
function fuzzInNewProcess(...args: readonly string[]): Promise<ProgramResult> {
  return runProgram(process.execPath, [MAIN, "fuzz", ...args], { env: NO_JAVA, cwd: folder });
}

function fuzz(...args: readonly string[]): Promise<ProgramResult> {
  return lockstepAgain(["fuzz", ...args], { env: NO_JAVA, cwd: folder });
}

async function hashesIn(name: string): Promise<readonly string[]> {
  const files = (await readdir(join(folder, name))).toSorted();
  const texts = files.map((file) => readFile(join(folder, name, file)));
  return (await Promise.all(texts)).map(
    (text, index) => `${files[index]} ${createHash("sha256").update(text).digest("hex")}`,
  );
}

describe("lockstep fuzz", () => {
  it("passes without Java, and needs Java only for --engine tlc", async () => {
    const { exitCode, stdout, stderr } = await fuzz("--runs", "5", "--servers", "3,5", "--json");
    expect(exitCode).toBe(0);
    const document = JSON.parse(stdout);
    expect(document).toMatchObject({ runs: 5, seed: 1, failures: [], forgotten: null });
    expect(document.checked).toEqual({ traces: 5, events: document.events });
    expect(document.events).toBeGreaterThan(1000);
    expect(document.eventsPerSecond).toBeGreaterThan(0);
    expect(document.faults.crash).toBeGreaterThan(0);
    expect(stderr).not.toContain("Java");
    const byTlc = await fuzz("--runs", "1", "--engine", "tlc");
    expect(byTlc).toMatchObject({ exitCode: 3, stdout: "" });
    expect(byTlc.stderr).toContain("Java");
  });

  it.each(["/dev/null/traces", "/proc/nowhere/traces"])(
    "says at once that it cannot write to %s",
    async (out) => {
      const { exitCode, stderr } = await fuzz("--runs", "1", "--out", out);
      expect(exitCode).toBe(2);
      expect(stderr).toContain(`--out ${out} cannot be made`);
    },
  );

  it("writes the same traces for the same seed, whatever the process did before", async () => {
    const args = ["--runs", "5", "--servers", "3", "--seed", "7", "--out"];
    expect((await fuzzInNewProcess(...args, "one")).exitCode).toBe(0);
    expect((await fuzz(...args, "other")).exitCode).toBe(0);
    const hashes = await hashesIn("one");
    expect(hashes.length).toBe(5);
    expect(await hashesIn("other")).toEqual(hashes);
  });

  it("catches a forgotten rule, and leaves a schedule that shows it again", async () => {
    const { exitCode, stdout } = await fuzz("--forget", "VoteIsFree", "--out", "caught", "--json");
    expect(exitCode).toBe(1);
    const { failures } = JSON.parse(stdout);
    expect(failures[0]).toMatchObject({ property: "OneVoteATerm" });
    expect(failures[0].moves.length).toBeLessThanOrEqual(4);
    expect(failures[0].replay).toBe(`npx lockstep fuzz --replay ${failures[0].scheduleFile}`);
    const again = await fuzz("--replay", failures[0].scheduleFile, "--out", "caught");
    expect(again.exitCode).toBe(1);
    expect(again.stdout).toContain("OneVoteATerm");
  });

  it("reports a failure without empty counts, wrong plurals or a repeated replay command", async () => {
    const { stdout } = await fuzz("--forget", "VoteIsFree", "--servers", "3", "--out", "reported");
    expect(stdout).not.toMatch(/\b0 traces/);
    expect(stdout).not.toMatch(/\b1 (traces|runs|events|commands|moves)/);
    expect(stdout.match(/npx lockstep fuzz/g)).toHaveLength(1);
    expect(stdout).toMatch(/^replay +npx lockstep fuzz --replay \S+$/m);
  });

  it("reports when a forgotten rule was not caught", async () => {
    const { exitCode, stdout } = await fuzz("--forget", "MayBeOverwritten", "--runs", "2");
    expect(exitCode).toBe(0);
    expect(stdout).toContain("2 runs without MayBeOverwritten show nothing wrong");
    const once = await fuzz("--forget", "MayBeOverwritten", "--runs", "1");
    expect(once.stdout).toContain("1 run without MayBeOverwritten shows nothing wrong");
    expect(once.stdout).toMatch(/^1 run, /m);
    expect(once.stdout).toMatch(/^checked {2}1 trace, /m);
  });

  it("replays a schedule that shows nothing wrong", async () => {
    const schedule = {
      format: "lockstep-schedule",
      version: 1,
      forgotten: null,
      dials: {},
      moves: ["timeout s1"],
    };
    const file = join(folder, "fault-free.schedule.json");
    await writeFile(file, JSON.stringify(schedule));
    const { exitCode, stdout } = await fuzz("--replay", file);
    expect(exitCode).toBe(0);
    expect(stdout).toContain("PASSED");
  });

  it("leaves no temporary folder when it is interrupted", async (context) => {
    const temporary = join(folder, "temporary");
    await mkdir(temporary);
    const args = [MAIN, "fuzz", "--engine", "tlc", "--runs", "3"];
    const child = spawn(process.execPath, args, {
      cwd: folder,
      env: { ...process.env, TMPDIR: temporary },
      stdio: ["ignore", "ignore", "pipe"],
    });
    let message = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      message += text;
    });
    const ended = new Promise((resolve) => child.once("close", resolve));
    while (child.exitCode === null && (await readdir(temporary)).length === 0) {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    child.kill("SIGINT");
    await ended;
    if (message.includes("No Java")) context.skip();
    expect(child.exitCode).toBe(130);
    expect(message).toContain("stopped by SIGINT");
    expect(await readdir(temporary)).toEqual([]);
  });

  it("explains the first wrong step of a forgotten rule", async () => {
    const args = ["--forget", "EntryIsOfThisTerm", "--out", "explained", "--json"];
    const { exitCode, stdout } = await fuzz(...args);
    expect(exitCode).toBe(1);
    const { firstWrongStep } = JSON.parse(stdout).failures[0];
    expect(firstWrongStep).toMatchObject({
      kind: "notEnabled",
      action: "AdvanceCommitIndex",
      property: "EntryIsOfThisTerm",
    });
  });

  it("lists the rules that can be forgotten", async () => {
    const { exitCode, stdout } = await fuzz("--list-rules", "--json");
    expect(exitCode).toBe(0);
    const { rules } = JSON.parse(stdout);
    const words = JSON.parse(await readFile(join(ROOT, "spec/data/rules.json"), "utf8"));
    expect(rules.length).toBe(words.rules.length);
    expect(rules[0]).toMatchObject({ name: "TermIsLarger", kind: "liveness", section: "5.1" });
  });

  it.each([
    [["--forget", "LogIsUpTodate"], 'did you mean "LogIsUpToDate"'],
    [["--runs", "many"], "--runs many"],
    [["--runs", "0"], "--runs 0"],
    [["--servers", "3,8"], "--servers 8"],
    [["--servers", ""], "--servers"],
    [["--seed", "-1"], "--seed -1: expected a whole number from 0 to"],
    [["--runs=-2"], "--runs -2: expected a whole number from 1 to"],
    [["--seed", "--json"], "--seed needs a value"],
    [["--replay", "/dev/zero"], "it is too long for a schedule"],
    [["--check-every", "0"], "--check-every 0"],
    [["--out="], "--out is empty"],
    [["--replay", "x", "--forget", "IsMajority"], "leave --forget out"],
    [
      ["--replay", "nowhere.json"],
      "nowhere.json cannot be read (ENOENT: no such file or directory): check the path.",
    ],
    [["--replay", "."], "cannot be read (EISDIR: illegal operation on a directory): name a file"],
    [["--quick"], "--quick"],
  ] as const)("%j is invalid", async (args, message) => {
    const { exitCode, stderr } = await fuzz(...args);
    expect(stderr).toContain(message);
    expect(stderr.trimEnd().split("\n")).toHaveLength(1);
    expect(exitCode).toBe(2);
  });

  it.each([
    [{ moves: [] }, "one move or more"],
    [{ moves: ["timeout s9"] }, "names a server beyond s3"],
    [{ forgotten: undefined }, '"forgotten"'],
    [{ mvoes: [] }, '"mvoes" is not a field'],
  ])("a schedule with %j is invalid", async (change, message) => {
    const valid = {
      format: "lockstep-schedule",
      version: 1,
      forgotten: null,
      dials: { servers: 3 },
    };
    const file = join(folder, "faulty.schedule.json");
    await writeFile(file, JSON.stringify({ ...valid, moves: ["timeout s1"], ...change }));
    const { exitCode, stderr } = await fuzz("--replay", file);
    expect(stderr).toContain(message);
    expect(exitCode).toBe(2);
  });

  it.each(["utf8", "utf16le"] as const)(
    "replays a schedule in %s with a byte order mark",
    async (encoding) => {
      const schedule = { format: "lockstep-schedule", version: 1, forgotten: null, dials: {} };
      const file = join(folder, "marked.schedule.json");
      await writeFile(
        file,
        `\uFEFF${JSON.stringify({ ...schedule, moves: ["timeout s1"] })}`,
        encoding,
      );
      const { exitCode, stdout } = await fuzz("--replay", file);
      expect(exitCode).toBe(0);
      expect(stdout).toContain("the 1 move made");
    },
  );

  it("reports how many moves of a schedule could be made", async () => {
    const moves = ["timeout s1", "deliver s2 to s3 RequestVoteRequest"];
    const schedule = { format: "lockstep-schedule", version: 1, forgotten: null, dials: {}, moves };
    const file = join(folder, "skipped.schedule.json");
    await writeFile(file, JSON.stringify(schedule));
    const { exitCode, stdout } = await fuzz("--replay", file);
    expect(exitCode).toBe(0);
    expect(stdout).toContain("1 of 2 moves could be made");
  });

  it("a file that is not a schedule is an error", async () => {
    const file = join(folder, "other.json");
    await writeFile(file, "{}");
    const { exitCode, stderr } = await fuzz("--replay", file);
    expect(stderr).toContain('it is not a schedule: "format"');
    expect(exitCode).toBe(2);
  });
});

it("names the forgotten rule in the command that repeats a trace of --out", async () => {
  await fuzz("--forget", "VoteIsFree", "--servers", "1", "--runs", "1", "--out", "forgetful");
  const [header = ""] = (await readFile(join(folder, "forgetful", "seed-1.ndjson"), "utf8")).split(
    "\n",
  );
  expect(JSON.parse(header).replay).toContain("--forget VoteIsFree");
});
