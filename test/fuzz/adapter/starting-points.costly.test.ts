import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { sample } from "../../sample.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

const root = makeTemporaryFolder();

const NODE = `"${process.execPath}"`;
const MODULES = join(packageFolder(), "node_modules");
const QUICK_JAVA = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";
const CARGO_TOML = `[package]
name = "adapter"
version = "0.1.0"
edition = "2024"
rust-version = "1.100"
[[bin]]
name = "adapter"
path = "adapter.rs"
[dependencies]
serde_json = "1"
`;

interface Language {
  /** A command that fails if the language is not installed. */
  readonly probe?: string;
  readonly build?: string;
  readonly run: string;
  /** Whether its build takes many seconds. The other languages show the same in `.ci/run`. */
  readonly isSlow?: boolean;
}

const LANGUAGES: Readonly<Record<string, Language>> = {
  python: { probe: "python3 --version", run: "python3 adapter.py" },
  javascript: { run: `${NODE} adapter.mjs` },
  go: {
    probe: "go version",
    build: "go build -trimpath -o adapter.exe adapter.go",
    run: join(".", "..", "go", "adapter.exe"),
    isSlow: true,
  },
  java: { probe: "javac -version", run: `java ${QUICK_JAVA} Adapter.java`, isSlow: true },
  typescript: {
    build: `${NODE} "${join(MODULES, "typescript/bin/tsc")}" --strict --skipLibCheck --target es2022 --module nodenext --types node --typeRoots "${join(MODULES, "@types")}" adapter.ts`,
    run: `${NODE} adapter.js`,
    isSlow: true,
  },
  rust: {
    probe: "cargo --version",
    build: "cargo build --quiet --target-dir target",
    run: join("target", "debug", "adapter"),
    isSlow: true,
  },
};

/** A user's project that has installed this package. */
function newProject(name: string): string {
  const cwd = join(root, name);
  mkdirSync(join(cwd, "node_modules"), { recursive: true });
  symlinkSync(packageFolder(), join(cwd, "node_modules", "lockstep-raft"), "junction");
  writeFileSync(join(cwd, "package.json"), '{"type":"module"}');
  writeFileSync(join(cwd, "Cargo.toml"), CARGO_TOML);
  return cwd;
}

const TRIED = sample(Object.entries(LANGUAGES), ([, { isSlow }]) => !isSlow);

describe.each(TRIED)("the starting point in %s", (name, language) => {
  const { probe, build, run } = language;
  const isInstalled = probe === undefined || spawnSync(probe, { shell: true }).status === 0;
  const define = test.runIf(isInstalled);

  define("passes with one server, and sends and receives with three", async () => {
    const cwd = newProject(name);
    const { file, text } = JSON.parse((await lockstepAgain(["adapter", name, "--json"])).stdout);
    const withFaults = text.replace(
      /(storageFails"?[:,] )(f|F)alse/,
      (_: string, key: string, f: string) => key + (f === "F" ? "True" : "true"),
    );
    writeFileSync(join(cwd, file), withFaults);
    if (build !== undefined) {
      const { status, stdout, stderr } = spawnSync(build, { cwd, shell: true, encoding: "utf8" });
      expect(status, stdout + stderr).toBe(0);
    }
    const fuzz = (...args: string[]) =>
      lockstepAgain(["fuzz", "--exec", run, "--json", ...args], { cwd });
    const alone = await fuzz("--servers", "1", "--runs", "2");
    expect(alone.exitCode, alone.stdout + alone.stderr).toBe(0);
    expect(JSON.parse(alone.stdout).commands).toBeGreaterThan(0);

    const moves = ["timeout s1", "deliver s1 to s2 RequestVoteRequest", "restart s1"];
    // The server stops at its timeout, so the second timeout is not made.
    moves.push("failStorage s3", "timeout s3", "timeout s3", "restart s3");
    const schedule = { format: "lockstep-schedule", version: 1, forgotten: null, dials: {}, moves };
    const adapter = { seed: 1, heals: false };
    writeFileSync(join(cwd, "three.json"), JSON.stringify({ ...schedule, adapter }));
    const three = await fuzz("--replay", "three.json");
    expect(JSON.parse(three.stdout)).toMatchObject({ verdict: "holds", events: 6 });
  });
});

test("a language without a starting point is bad usage", async () => {
  expect(await lockstepAgain(["adapter", "cobol"])).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("python, go, rust"),
  });
});
