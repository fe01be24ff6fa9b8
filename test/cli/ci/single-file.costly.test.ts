/** dist/lockstep.mjs, alone in a folder. The PATH is empty, so there is no Java and no npm. */

import { once } from "node:events";
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { unpack } from "../../../src/teach/explorer/page/lazy/unpack.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { ROOT, runProgram } from "../program.ts";

const folder = makeTemporaryFolder();
copyFileSync(join(ROOT, "dist", "lockstep.mjs"), join(folder, "lockstep.mjs"));
copyFileSync(join(ROOT, "docs/examples/votes-twice.ndjson"), join(folder, "calls.ndjson"));
copyFileSync(join(ROOT, "spec/examples/election.ndjson"), join(folder, "steps.ndjson"));

const CACHE = join(folder, "cache");
const NODE = `"${process.execPath}"`;

function lockstep(args: readonly string[], env: NodeJS.ProcessEnv = { LOCKSTEP_CACHE: CACHE }) {
  return runProgram(process.execPath, ["lockstep.mjs", ...args], { cwd: folder, env });
}

test("checks both kinds of traces, names its engine, and writes nothing", async () => {
  const before = readdirSync(folder);
  // With Java on the PATH too, it does not turn to TLC.
  const env = { ...process.env, LOCKSTEP_CACHE: CACHE };
  const { exitCode, stdout } = await lockstep(["check", "--json", "."], env);
  expect(exitCode).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    engine: "compiled",
    valid: 1,
    divergences: [{ line: 5, because: [{ name: "VoteIsFree", meaning: { section: "5.2" } }] }],
  });
  expect(readdirSync(folder)).toEqual(before);
});

test("begins the command of a question with its own name", async () => {
  const { stdout } = await lockstep(["check", join(ROOT, "docs/examples/begins-late.ndjson")]);
  expect(stdout).toMatch(/then run +node lockstep.mjs check --late-start /);
});

test("has the short help of check", async () => {
  const { stdout } = await lockstep(["check", "--help"]);
  expect(stdout).toMatch(/^Options:\n {2}--allow .*--help --verbose\n$/ms);
});

test("is also the program of the threads that check large folders", async () => {
  const worker = new Worker(join(folder, "lockstep.mjs"), { workerData: "checks traces" });
  worker.postMessage({ files: [join(folder, "steps.ndjson")], execution: null, rules: null });
  const [{ counts }] = await once(worker, "message").finally(() => worker.terminate());
  expect(counts.events).toBeGreaterThan(0);
});

test("fuzzes its own adapter in workers, which let the adapter clean up", async () => {
  const adapter = (await lockstep(["adapter", "javascript"])).stdout;
  expect(adapter).toContain("node lockstep.mjs fuzz");
  writeFileSync(join(folder, "adapter.mjs"), adapter);
  const command = `${NODE} adapter.mjs; echo ended >> ends.txt`;
  const args = ["--servers=1", "--runs=2", "--for=10m", "--workers=2", "--json"];
  const { exitCode, stdout, stderr } = await lockstep(["fuzz", "--exec", command, ...args]);
  expect(exitCode, stderr).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "holds", runs: 2 });
  // One adapter of the main process, and one of each worker that got a run.
  expect(readFileSync(join(folder, "ends.txt"), "utf8")).toMatch(/^(ended\n){2,3}$/);
});

test("writes a lab, whose failure names this file and a lesson that is there", async () => {
  expect((await lockstep(["lab", "new", "python", "lab"])).exitCode).toBe(0);
  expect(readdirSync(join(folder, "lab"))).toContain("raft.py");
  const idle = `while read -r line; do echo '{"state":{"currentTerm":0,"votedFor":null,"role":"Follower","log":[],"commitIndex":0}}'; done`;
  const { exitCode, stdout } = await lockstep(["lab", "test", "lab", "--exec", idle]);
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(/^replay +node lockstep\.mjs lab test lab /m);
  const [, title] =
    /^lesson +"(.+)", on the page of node lockstep\.mjs explore$/m.exec(stdout) ?? [];
  expect((await lockstep(["explore", "--out", "page.html"])).exitCode).toBe(0);
  const page = readFileSync(join(folder, "page.html"), "utf8");
  const [, script = ""] = /<script id="main-script"[^>]*>([^<]+)/.exec(page) ?? [];
  expect(new TextDecoder().decode(await unpack(script))).toContain(title);
});

test("verifies its own certificate", async () => {
  const trace = join(packageFolder(), "docs", "examples", "one-write.ndjson");
  expect((await lockstep(["check", trace, "--certificate", "run.certificate"])).exitCode).toBe(0);
  expect((await lockstep(["verify", trace, "run.certificate"])).stdout).toMatch(/^CERTIFIED/);
});

test("checks a model of one's own without Java", async () => {
  const model = join(packageFolder(), "docs", "book", "specs", "Votes.cfg");
  const { exitCode, stdout } = await lockstep(["model", model, "--engine", "compiled"]);
  expect(stdout).toContain("every property holds, 38 distinct");
  expect(exitCode).toBe(0);
});

test.each([[["serve"]], [["fuzz", "--whole-servers"]]])(
  "%s says how to get what the file lacks",
  async (args) => {
    const { exitCode, stderr } = await lockstep(args);
    expect(exitCode).toBe(3);
    expect(stderr).toContain("npm install");
  },
);
