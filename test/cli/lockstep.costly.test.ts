import { spawn } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstep, lockstepAgain, MAIN, ROOT, runProgram } from "./program.ts";

/** The commands, by what `lockstep --help` lists. */
async function commands(): Promise<readonly string[]> {
  const { stdout } = await lockstepAgain(["--help"]);
  const list = stdout.slice(stdout.indexOf("Usage:"), stdout.indexOf("lockstep COMMAND --help"));
  return [...list.matchAll(/^ {2}([a-z-]+) {2,}\S/gm)].map((match) => match[1] ?? "");
}

/** A machine without Java: a PATH with nothing on it, and an empty home. */
const bare = makeTemporaryFolder();

function withoutJava() {
  return { HOME: bare, LOCKSTEP_CACHE: join(bare, "cache"), PATH: bare, NO_COLOR: "1" };
}

describe("every command", () => {
  test("of the design is there", async () => {
    const there = await commands();
    for (const name of ["start", "model", "fuzz", "check", "bench", "doctor"]) {
      expect(there).toContain(name);
    }
  });

  test("has help with usage, at least two examples, and exit codes", async () => {
    for (const name of await commands()) {
      const { exitCode, stdout } = await lockstepAgain([name, "--help"]);
      expect(exitCode, name).toBe(0);
      expect(stdout, name).toContain(`Usage: lockstep ${name}`);
      expect(stdout, name).toMatch(/Exit codes?: 0 /);
      const examples = stdout.slice(stdout.indexOf("Examples:"));
      expect(
        [...examples.matchAll(/^ {2}(npx )?(lockstep|npm start)/gm)].length,
        name,
      ).toBeGreaterThanOrEqual(2);
      const wide = stdout.split("\n").filter((line) => line.length > 100);
      expect(wide, name).toEqual([]);
    }
  });

  test("reports an unknown option, in one line, with exit code 2", async () => {
    for (const name of await commands()) {
      const { exitCode, stdout, stderr } = await lockstepAgain([name, "--no-such-option"]);
      expect({ name, exitCode, stdout }).toEqual({ name, exitCode: 2, stdout: "" });
      expect(stderr, name).toMatch(/^lockstep [\w-]+: .*--no-such-option/);
      expect(stderr.trim().split("\n"), name).toHaveLength(1);
    }
  });

  test("has --json in its help", async () => {
    for (const name of await commands()) {
      expect((await lockstepAgain([name, "--help"])).stdout, name).toContain("--json");
    }
  });
});

describe("the program", () => {
  test("is what npx finds in the clone", async () => {
    const linked = join(ROOT, "node_modules", ".bin", "lockstep");
    const { exitCode, stdout } = await runProgram(linked, ["--version"]);
    expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: "0.15.0\n" });
  });

  test("ends cleanly when nobody reads its output", async () => {
    const child = spawn(process.execPath, [MAIN, "model", "--list"], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    child.stdout.destroy();
    let stderr = "";
    child.stderr.on("data", (data) => {
      stderr += data;
    });
    await new Promise((resolve) => child.on("close", resolve));
    expect(stderr).toBe("");
  });

  test("runs to its verdict when nobody reads its output", async () => {
    const traces = join(ROOT, "docs", "examples", "votes-twice.ndjson");
    const check = ["check", "--engine", "compiled", "--resume", join(bare, "unread.journal")];
    // Use a shell's pipe. Node's pipes are sockets, which report a closed reader later.
    const script = '{ { "$@" 2>&1; echo $? >&3; } | :; } 3>&1';
    const args = ["-c", script, "sh", process.execPath, MAIN, ...check, traces];
    const { stdout } = await runProgram("/bin/sh", args);
    expect(stdout).toBe("1\n");
  });

  test("colours where it is asked to, and never with NO_COLOR", async () => {
    const { PATH } = process.env;
    const plain = await lockstepAgain(["doctor"], {
      env: { PATH, NO_COLOR: "1", FORCE_COLOR: "1" },
    });
    const colored = await lockstepAgain(["doctor"], { env: { PATH, FORCE_COLOR: "1" } });
    expect(plain.stdout).not.toContain("\u001b[");
    expect(colored.stdout).toContain("\u001b[");
  });
});

describe("lockstep doctor", () => {
  test("finds what is here", async () => {
    const { exitCode, stdout } = await lockstepAgain(["doctor", "--json"]);
    const { ok, findings } = JSON.parse(stdout);
    expect({ exitCode, ok }).toEqual({ exitCode: 0, ok: true });
    expect(findings).toContainEqual(expect.objectContaining({ name: "Java", state: "here" }));
    expect(findings).toContainEqual(expect.objectContaining({ name: "TLC", state: "here" }));
  });

  test("reports what is missing and how to get it, with exit code 3", async () => {
    const text = await lockstepAgain(["doctor"], { env: withoutJava() });
    expect(text.exitCode).toBe(3);
    expect(text.stdout).toMatch(/✗ Java .*\n.*Install|✗ Java .*\n.*install/);
    expect(text.stdout).toContain("✗ TLC");
    const { stdout, exitCode } = await lockstepAgain(["doctor", "--json"], { env: withoutJava() });
    expect(exitCode).toBe(3);
    const { findings } = JSON.parse(stdout);
    for (const { state, remedy } of findings) expect(remedy === null).toBe(state === "here");
  });
});

describe("without Java", () => {
  test("lockstep model and check end with exit code 3, and say what to install", async () => {
    const examples = join(ROOT, "spec", "examples");
    for (const args of [["model"], ["check", examples, "--engine", "tlc"]]) {
      const { exitCode, stdout, stderr } = await lockstepAgain(args, { env: withoutJava() });
      expect({ args, exitCode, stdout }).toEqual({ args, exitCode: 3, stdout: "" });
      expect(stderr).toMatch(/No Java was found\..*JAVA_HOME/);
      if (args[0] === "model") expect(stderr).toContain("lockstep model --engine compiled");
    }
  });

  test("lockstep model --engine compiled still runs", async () => {
    const args = ["model", "ForgetVoteIsFree", "--engine", "compiled"];
    const { exitCode, stdout } = await lockstepAgain(args, { env: withoutJava() });
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^✓ ForgetVoteIsFree: ElectionSafety is violated, as expected/);
    expect(stdout).toMatch(
      /2 {2}Timeout\(server = s\d\)\n( {8}.*\n)* +role\[s\d\]: Follower → Candidate/,
    );
  });

  test("and with Java but no network, TLC is reported as missing", async () => {
    const tools = join(bare, "tools");
    mkdirSync(tools, { recursive: true });
    const { stdout } = await runProgram("/bin/sh", ["-c", "command -v java"]);
    symlinkSync(stdout.trim(), join(tools, "java"));
    const unreachable = "http://127.0.0.1:1";
    const env = { ...withoutJava(), PATH: tools, LOCKSTEP_MAVEN_REPOSITORY: unreachable };
    const { exitCode, stderr } = await lockstepAgain(["model"], { env });
    expect(exitCode).toBe(3);
    expect(stderr).toMatch(/TLC could not be fetched/);
  });
});

describe("lockstep model", () => {
  test("lists the models, and as JSON", async () => {
    const { exitCode, stdout } = await lockstepAgain(["model", "--list"]);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^Smoke \(smoke\): passes, [\d,]+ states\n {4}\S/m);
    const { models } = JSON.parse((await lockstepAgain(["model", "--list", "--json"])).stdout);
    expect(models.length).toBe(stdout.match(/^\S/gm)?.length);
  });

  test("gives the verdict on a model as one JSON document, progress elsewhere", async () => {
    const { exitCode, stdout, stderr } = await lockstepAgain([
      "model",
      "ForgetVoteIsFree",
      "--json",
    ]);
    const [model] = JSON.parse(stdout).models;
    expect(model).toMatchObject({
      name: "ForgetVoteIsFree",
      expected: "ElectionSafety",
      result: "fail",
      violated: "ElectionSafety",
      ok: true,
    });
    for (const field of ["distinctStates", "generatedStates", "depth", "seconds"]) {
      expect(model[field]).toBeGreaterThan(0);
    }
    expect(exitCode).toBe(0);
    expect(stderr).toContain("ForgetVoteIsFree");
  });

  test.each([
    [["model", "ForgetVoteIsFre"], /Did you mean ForgetVoteIsFree\?/],
    [["model", "--size", "huge"], /--size huge is not known: use smoke or full or deep/],
    [["model", "--workers", "0"], /--workers 0: expected a whole number from 1 to/],
    [["model", "--engine", "tlx"], /--engine tlx is not known: use tlc or compiled/],
    [["model", "Smoke", "--engine", "compiled", "--distributed"], /--distributed needs TLC/],
    [["model", "Smoke", "--memory", "100"], /--memory needs --engine compiled/],
    [["model", "--checkpoints=", "Smoke"], /--checkpoints is empty/],
    [["model", "--resume", "/dev/null/x", "Smoke"], /\/dev\/null\/x holds no checkpoint/],
    [["model", "Reads", "--size", "smoke"], /Reads has the size full: leave --size smoke out/],
  ])("%j is bad usage", async (args, message) => {
    const { exitCode, stderr, stdout } = await lockstepAgain(args);
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: "" });
    expect(stderr).toMatch(message);
  });
});

test("the process exits after several models that share a JVM", async () => {
  const args = ["model", "ForgetVoteIsFree", "ForgetNextIndexChoices"];
  const { exitCode, stdout } = await lockstep(args);
  expect(stdout).toContain("2 models, all as the manifest says");
  expect(exitCode).toBe(0);
});

test.each([
  ["trace-logger constructor", "Name one language"],
  ["restore monday.backup --id s1 --cluster c --folder s1 --join", "leave --join out"],
])("lockstep %s is bad usage", async (line, words) => {
  const result = await lockstepAgain(line.split(" "), { cwd: bare, env: withoutJava() });
  expect(result).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(words) });
});

test("lockstep model --new makes the folder that its files lack", async () => {
  const result = await lockstepAgain(["model", "--new", join(bare, "models", "Mine")]);
  expect(result).toMatchObject({ exitCode: 0, stderr: "" });
});
