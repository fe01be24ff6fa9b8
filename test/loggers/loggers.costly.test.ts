import { spawnSync } from "node:child_process";
import {
  appendFileSync,
  copyFileSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { assertCertified } from "../../src/check.ts";
import { lockstepAgain } from "../cli/program.ts";
import { sample } from "../sample.ts";
import {
  afterCommands,
  expectVerdicts,
  folder,
  HERE,
  LANGUAGES,
  LOGGERS,
  linesOf,
  run,
} from "./loggers.setup.ts";

// Their compilers take seconds. compiled/whole-commands.costly.test.ts has these two loggers too.
const TRIED = sample(Object.entries(LANGUAGES), ([name]) => name !== "java" && name !== "rust");

describe.each(TRIED)("the logger for %s", (name, { isHere, trace }) => {
  const file = join(folder, `${name}.ndjson`);
  const define = test.runIf(isHere);

  define("logs a Raft that nobody wrote for it, so that its steps are checked", async () => {
    trace(file, "run 1");
    expect(await lockstepAgain(["check", "--engine", "compiled", file])).toMatchObject({
      exitCode: 0,
    });
    expect(linesOf(file).filter(({ initial }) => initial)).toHaveLength(3);
    expect(linesOf(file).flatMap(({ applied }) => applied ?? []).length).toBeGreaterThan(20);
    expect(readFileSync(file, "utf8")).toMatch(/"stateDigest": ?"[2-9]"/);
  });

  define("goes on after a torn line of its execution, and says who restarted", () => {
    appendFileSync(file, '{"server":"torn');
    const before = readFileSync(file, "utf8").split("\n").length;
    trace(file, "run 1");
    const after = linesOf(file).slice(before - 1);
    expect(after.filter(({ restarted }) => restarted).length).toBeGreaterThanOrEqual(3);
    expect(after[0]?.restarted).toBe(true);
  });

  define("begins a run of its own in the file of another one", () => {
    const before = linesOf(file).length;
    trace(file);
    const after = linesOf(file).slice(before);
    expect(after.slice(0, 4)).toMatchObject([
      { format: "lockstep-raft-handlers" },
      ...Array.from({ length: 3 }, () => ({ initial: true })),
    ]);
    expect(after[4]).not.toHaveProperty("restarted");
  });
});

/** The commands that run the cases of a language, and how many traces they write. */
const CASES: readonly (readonly [string, number, ...string[]])[] = [
  ["python", 15, "python3 cases.py"],
  ["javascript", 13, "node cases.mjs"],
  ["go", 18, "go run -trimpath cases.go"],
  ["java", 13, "javac Cases.java RaftTrace.java", "java Cases"],
  ["rust", 7, "rustc --edition 2024 cases.rs", "./cases"],
];

const TRIED_CASES = sample(CASES, ([, , ...commands]) => commands.length === 1);

describe.for(TRIED_CASES)("ordinary values and long logs in %s", ([name, count, ...commands]) => {
  const runs = LANGUAGES[name]?.isHere;
  const define = test.runIf(runs);
  define("are written whole, or rejected", async () => {
    await expectVerdicts(afterCommands(`cases-${name}`, "cases", commands), count);
  });
});

/** A test that logs a leader without votes, if BUG is set, and ends with the logger's check. */
const USERS_TESTS = {
  python: ["python3", "-W", "error::UserWarning", "-m", "unittest", "users_test"],
  go: ["go", "test", "-vet=off", "-count=1", "-trimpath", "-v", "."],
};

const TRIED_TESTS = sample(Object.entries(USERS_TESTS), ([name]) => name !== "go");

describe.for(TRIED_TESTS)("a user's test in %s", ([name, [program, ...args]]) => {
  const define = test.runIf(LANGUAGES[name]?.isHere);
  define("fails for a planted bug, unless its rule is allowed", () => {
    const home = afterCommands(`users-${name}`, "cases/users", []);
    for (const file of readdirSync(LOGGERS)) if (file.endsWith(".go")) rmSync(join(home, file));
    copyFileSync(resolve(HERE, "../../dist/lockstep.mjs"), join(home, "lockstep.mjs"));
    const outcome = (settings: object) => {
      const env = { ...process.env, BUG: "", ALLOW: "", ...settings };
      const { status, stdout, stderr } = spawnSync(program ?? "", args, { cwd: home, env });
      return [status, `${stdout}${stderr}`];
    };
    expect(outcome({})).toEqual([
      0,
      expect.stringMatching(/^(lockstep check: )?PASSED: 1 trace, certified.*\nmeans: /m),
    ]);
    const failure = expect.stringMatching(/\(IsMajority\)[\s\S]*trace\.ndjson:3\b/);
    expect(outcome({ BUG: "1" })).toEqual([1, failure]);
    const allowed = { BUG: "1", ALLOW: "IsMajority" };
    const uncertified = expect.stringContaining("UNCERTIFIED");
    expect(outcome(allowed)).toEqual([0, uncertified]);
  });
});

test("the logger for TypeScript compiles with strict types", async () => {
  const root = resolve(HERE, "../..");
  const { stdout } = await lockstepAgain(["trace-logger", "typescript"]);
  const use = `new RaftTrace("typed.ndjson", { servers: [1] }).call(1, { term: 2 });`;
  writeFileSync(join(folder, "typed.mts"), stdout + use);
  const options = [
    "--strict",
    "--skipLibCheck",
    "--lib",
    "es2022",
    "--module",
    "nodenext",
    "--types",
    "node",
  ];
  run(process.execPath, [
    join(root, "node_modules/typescript/bin/tsc"),
    ...options,
    "--typeRoots",
    join(root, "node_modules/@types"),
    "typed.mts",
  ]);
  run(process.execPath, ["typed.mjs"]);
  expect(linesOf(join(folder, "typed.ndjson"))[1]).toEqual({
    server: 1,
    state: { currentTerm: 2 },
  });
});

describe("a check rejects an assumption, and prints one that is allowed", () => {
  const ASSUMED = "test/trace-check/assumptions/samples/fallenTerm.ndjson";
  const CLEAN = "docs/examples/one-write.ndjson";

  /** By language: what builds the program, and what runs it. */
  const PROGRAMS = {
    python: [[], "python3 assumed.py"],
    java: [["javac -J-XX:TieredStopAtLevel=1 RaftTrace.java Assumed.java"], "java Assumed"],
    go: [["go build -trimpath -o assumed.exe assumed.go"], "./assumed.exe"],
    rust: [["rustc --edition 2024 -o assumed.exe assumed.rs"], "./assumed.exe"],
  } as const;

  const TRIED_CHECKS = sample(
    Object.entries(PROGRAMS),
    ([name]) => name === "python" || name === "java",
  );

  test.for(TRIED_CHECKS.filter(([name]) => LANGUAGES[name]?.isHere))(
    "%s",
    ([name, [builds, command]]) => {
      const cwd = afterCommands(`assumed-${name}`, "cases/assumptions", builds);
      const [program = "", ...words] = command.split(" ");
      const check = (trace: string) => {
        copyFileSync(trace, join(cwd, "trace.ndjson"));
        const env = { ...process.env, LOCKSTEP: resolve("dist/lockstep.mjs") };
        const { status, stdout, stderr } = spawnSync(program, words, { cwd, env });
        return [status === 0, `${stdout}${stderr}`];
      };

      const allowed = join(cwd, "allowed.ndjson");
      const text = readFileSync(ASSUMED, "utf8");
      writeFileSync(allowed, text.replace("{", '{"allow":["fallenTerm"],'));
      expect(check(allowed)).toEqual([
        true,
        expect.stringMatching(/^lockstep check: .*PASSED.*\nassumed: fallenTerm/s),
      ]);
      expect(check(ASSUMED)).toEqual([false, expect.stringContaining("fallenTerm")]);
      expect(check(CLEAN)).toEqual([true, expect.stringContaining("PASSED")]);
    },
  );

  test("javascript", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());

    await assertCertified(CLEAN);
    await expect(assertCertified(ASSUMED)).rejects.toThrow("fallenTerm");
    expect(warn).not.toHaveBeenCalled();

    await assertCertified(ASSUMED, { allow: ["fallenTerm"] });
    expect(warn).toHaveBeenCalledWith(
      expect.stringMatching(/^lockstep check: assumed: fallenTerm/),
    );
  });
});
