import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain, MAIN, ROOT } from "./program.ts";

const cwd = makeTemporaryFolder();

const SCRIPT = join(ROOT, "test", "fuzz", "adapter", "misbehaving.mjs");
const exec = (mode: string) => [
  "--exec",
  `"${process.execPath}" "${SCRIPT}" ${mode}`,
  "--timeout",
  "600",
];
// The runs from this seed on are short.
const ONE_SERVER = ["--servers", "1", "--seed", "2648"];
const filesOf = (folder: string) => readdirSync(join(cwd, folder)).sort();

async function fuzz(...args: string[]) {
  const { exitCode, stdout, stderr } = await lockstepAgain(["fuzz", "--json", ...args], { cwd });
  return { exitCode, stderr, report: stdout === "" ? null : JSON.parse(stdout) };
}

test("two workers give the report and the corpus that one gives", async () => {
  const args = [...exec("correct"), ...ONE_SERVER, "--runs", "6", "--corpus"];
  const one = await fuzz(...args, "one");
  const two = await fuzz(...args, "two", "--workers", "2");
  expect(one).toMatchObject({ exitCode: 0, report: { runs: 6 } });
  // How many runs are certified depends on the time.
  expect(two.report).toEqual({ ...one.report, certificates: two.report.certificates });
  expect(filesOf("two")).toEqual(filesOf("one"));
});

test("a search begins with the corpora of others, and leaves foreign files alone", async () => {
  const args = [...ONE_SERVER, "--runs", "4", "--corpus"];
  await fuzz(...args, "core");
  const ofCore = filesOf("core");
  const first = await fuzz(...exec("correct"), ...args, "shared");
  const ofAdapter = filesOf("shared");
  expect(Math.min(ofCore.length, ofAdapter.length)).toBeGreaterThan(0);
  cpSync(join(cwd, "core"), join(cwd, "shared"), { recursive: true });
  writeFileSync(join(cwd, "shared", "torn.schedule.json"), '{"format":');
  const next = await fuzz(...exec("correct"), ...args, "shared");
  expect(next.report.runs).toBe(ofAdapter.length + 4);
  expect(next.report.features).toBeGreaterThanOrEqual(first.report.features);
  expect(next.stderr).toContain("torn.schedule.json");
  expect(filesOf("shared")).toEqual(expect.arrayContaining([...ofCore, "torn.schedule.json"]));
});

test("--for ends a search that has no number of runs", async () => {
  const { exitCode, report } = await fuzz(...ONE_SERVER, "--for", "0.001s", "--workers", "1");
  expect(exitCode).toBe(0);
  expect(report.runs).toBeGreaterThan(0);
});

test("a failure survives a kill while it is shrunk", async () => {
  const args = [MAIN, "fuzz", ...exec("throws-then-hangs"), ...ONE_SERVER, "--out", "killed"];
  const program = spawn(process.execPath, args, { cwd });
  let stderrText = "";
  for await (const text of program.stderr) {
    stderrText += text;
    if (stderrText.includes(".schedule.json")) break;
  }
  program.kill("SIGKILL");
  await once(program, "exit");
  const file = join("killed", filesOf("killed").find((name) => name.startsWith("unshrunk")) ?? "");
  const { report } = await fuzz(...exec("throws"), "--replay", file);
  expect(report.failures).toMatchObject([{ property: "NeverThrows" }]);
});

test.each([
  [["--for", "10x"], "--for 10x"],
  [["--for", "0s"], "--for 0s"],
  [["--workers", "0"], "--workers 0"],
  [["--corpus", "/dev/null/corpus"], "--corpus /dev/null/corpus"],
  [["--replay", "x", "--for", "1s"], "--for"],
  [["--whole-servers", "--corpus", "x"], "--corpus"],
])("%j is invalid", async (args, option) => {
  expect(await fuzz(...args)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(option),
  });
});

test("a search that ends by time reports the runs that it has made", async () => {
  const args = ["fuzz", "--forget", "MayBeOverwritten", "--for", "1s", "--workers", "1"];
  const { stdout } = await lockstepAgain(args, { cwd });
  const [made] = /^[\d,]+ runs?/.exec(stdout) ?? [];
  expect(stdout).toContain(`NOT CAUGHT  ${made} without`);
});
