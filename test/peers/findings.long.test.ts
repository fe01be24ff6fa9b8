/** The long cases of findings.test.ts. */

import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { describe, expect, test } from "vitest";
import { lockstep } from "../cli/program.ts";
import { ROOT, readDocument } from "../docs/documents.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { checkTraces } from "../trace-check/assuming.ts";
import { buildDriver, drive, hashicorpWithLoggers } from "./go-driver.ts";

const PAGE = readDocument("test/peers/findings/README.md");
const FINDINGS = join(import.meta.dirname, "findings");

const RATIS_FAULTS = [
  "late-append",
  "conflict-kept",
  "late-snapshot",
  "members-forgotten",
  "heartbeat",
  "joint-phase",
];

/** These programs end before the optimizing compiler has paid for itself. */
const SHORT_LIVED_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];

/** The arguments of each replay on the page. The last is its file. */
const REPLAYS = [...PAGE.matchAll(/`npx lockstep ([^`]+)`/g)].map(([, command = ""]) =>
  [...command.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word),
);

const home = makeTemporaryFolder();

function run(cwd: string, program: string, ...args: string[]) {
  return new Promise<{ failed: boolean; output: string }>((resolve) =>
    execFile(program, args, { cwd, maxBuffer: 2 ** 26 }, (error, stdout, stderr) =>
      resolve({ failed: error !== null, output: stdout + stderr || String(error ?? "") }),
    ),
  );
}

function reportsOf(library: string): string[] {
  return readdirSync(join(FINDINGS, library)).filter((name) => name.endsWith(".md"));
}

/** A report goes to strangers, so what it quotes must be what its test prints. */
function expectQuotedOutput(library: string, output: string) {
  for (const name of reportsOf(library)) {
    const report = readFileSync(join(FINDINGS, library, name), "utf8");
    const [, quoted = ""] = /^```text\n([^`]*(?:`[^`]+)*)\n```$/m.exec(report) ?? [];
    expect(quoted !== "", name).toBe(report.includes("## To reproduce"));
    for (const line of quoted.split("\n")) expect.soft(output, name).toContain(line);
  }
}

/** Each control passes. Each other test fails, and by the harm, not by a mistake in its set-up. */
async function expectHarm(library: string, names: string[], command: (name: string) => string[]) {
  const harm =
    /HARM: |BROKEN RULE: |term should be set|getting unapplied entries|raft\.rs:[\d:]+\nassertion `left == right`/;
  expect(names).not.toEqual([]);
  let printed = "";
  for (const name of names) {
    const [program = "", ...args] = command(name);
    const { failed, output } = await run(join(FINDINGS, library), program, ...args);
    const isControl = /control/i.test(name);
    expect.soft(failed, `${name}: ${output}`).toBe(!isControl);
    expect.soft(harm.test(output), `${name}: ${output}`).toBe(!isControl);
    printed += output;
  }
  expectQuotedOutput(library, printed);
}

/** Returns the path of the program that it has built from a library's folder. */
async function buildGo(library: string, ...command: string[]) {
  const program = join(home, `${library}.${command[0]}`);
  const built = await run(join(FINDINGS, library), "go", ...command, "-trimpath", "-o", program);
  expect(built.failed, built.output).toBe(false);
  return program;
}

async function buildGoTests(library: string) {
  const program = await buildGo(library, "test", "-c");
  const names = (await run(home, program, "-test.list=.")).output.match(/^Test\w+/gm) ?? [];
  return { names, command: (name: string) => [program, `-test.run=^${name}$`] };
}

/** Returns the path of the program that has a library's tests. */
async function buildRustTests(library: string): Promise<string> {
  const args = ["test", "--locked", "--lib", "--no-run", "--message-format=json"];
  const built = await run(join(FINDINGS, library), "cargo", ...args);
  expect(built.failed, built.output).toBe(false);
  return JSON.parse(/"executable":("[^"]+")/.exec(built.output)?.[1] ?? "");
}

/** Returns the arguments of `java` that give it a library and its tests. */
async function buildJavaTests(library: string, ...mavenOptions: string[]) {
  const folder = mkdtempSync(join(home, `${library}-`));
  const [lib, classes] = [join(folder, "lib"), join(folder, "classes")];
  const classPath = [classes, join(lib, "*")].join(delimiter);
  const fetch = ["dependency:copy-dependencies", `-DoutputDirectory=${lib}`];
  const sources = readdirSync(join(FINDINGS, library)).filter((name) => name.endsWith(".java"));
  for (const [program = "", ...args] of [
    ["mvn", "-B", "-q", ...mavenOptions, ...fetch],
    ["javac", "-proc:none", "-cp", classPath, "-d", classes, ...sources],
  ]) {
    const built = await run(join(FINDINGS, library), program, ...args);
    expect(built.failed, built.output).toBe(false);
  }
  return [...SHORT_LIVED_JVM, "-cp", classPath];
}

async function buildRatisTests(version: string) {
  return [...(await buildJavaTests("ratis", `-Dratis.version=${version}`)), "Findings"];
}

describe("the findings", { timeout: 3_600_000 }, () => {
  test("replay as the page says", async () => {
    symlinkSync(join(ROOT, "test"), join(home, "test"));
    const [, build = ""] = /^```sh\n([^`]*)```$/m.exec(PAGE) ?? [];
    const built = await run(home, "sh", "-ec", build);
    expect(built.failed, built.output).toBe(false);
    for (const args of REPLAYS) {
      const { exitCode, stdout, stderr } = await lockstep(args, { cwd: home });
      expect.soft(exitCode, `${args.join(" ")}: ${stdout}${stderr}`).toBe(1);
      expect.soft(stdout, args.join(" ")).toMatch(/^FAILED /m);
      expect.soft(stdout, args.join(" ")).not.toContain("fits a safe design");
    }
  });

  test.each(["etcd", "hashicorp"])("do harm in %s alone", async (library) => {
    const { names, command } = await buildGoTests(library);
    await expectHarm(library, names, command);
  });

  test.each(["raft-rs", "openraft", "openraft-0.9"])("do harm in %s alone", async (library) => {
    const program = await buildRustTests(library);
    const listed = await run(home, program, "--list");
    const names = listed.output.match(/^\S+(?=: test$)/gm) ?? [];
    await expectHarm(library, names, (name) => [program, "--exact", name]);
  });

  test("do harm in dragonboat alone", async () => {
    const program = await buildGo("dragonboat", "build");
    const { names, command } = await buildGoTests("dragonboat");
    const ofMain: Record<string, string[]> = { harm: [program], control: [program, "after"] };
    const all = [...Object.keys(ofMain), ...names];
    await expectHarm("dragonboat", all, (name) => ofMain[name] ?? command(name));
  });

  test("do harm in Ratis alone", async () => {
    const [old, current] = [await buildRatisTests("3.1.3"), await buildRatisTests("3.3.0")];
    const names = RATIS_FAULTS.flatMap((name) => [name, `${name} control`]);
    await expectHarm("ratis", names, (name) => [
      "java",
      ...(name.startsWith("heartbeat") ? old : current),
      ...name.split(" "),
    ]);
    expect(await run(home, "java", ...current, "heartbeat")).toMatchObject({ failed: false });
  });

  test("do harm in jgroups-raft alone", async () => {
    const java = ["java", ...(await buildJavaTests("jgroups-raft")), "OwnEnd"];
    await expectHarm("jgroups-raft", ["harm", "control"], (name) => [...java, name]);
  });

  test("can be recorded again with openraft", async () => {
    const record = async (name: string) => {
      const trace = join(home, `${name}.ndjson`);
      const command = ["cargo", "test", "--locked", "--lib", name];
      await run(join(FINDINGS, "openraft"), "env", `TRACE=${trace}`, ...command);
      return checkTraces(trace);
    };
    expect((await record("leader_resumes")).divergences).toMatchObject([
      { property: "LogMatching" },
    ]);
    expect(await record("control")).toMatchObject({ passed: true });
  });

  test("can be recorded again with a non-voter of hashicorp/raft", async () => {
    const program = await buildDriver(home, hashicorpWithLoggers(join(home, "recorder")));
    const record = async (script: string) => {
      const out = join(home, script);
      await drive(program, out, ["-script", script, "-runs", "1"]);
      return out;
    };
    const stale = await checkTraces(await record("nonvoter"), { allow: ["LeaderIsConfirmed"] });
    expect(stale.divergences).toMatchObject([{ property: "ReadsAreFresh" }]);
    expect(await checkTraces(await record("nonvoter-control"))).toMatchObject({ passed: true });
  });
});
