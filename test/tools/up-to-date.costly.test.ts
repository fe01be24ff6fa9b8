/** A command of a clone brings what it uses up to date, or stops. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { runProgram } from "../cli/program.ts";
import { useCopiedClone } from "./copied-clone.ts";

const { edit, locate, lockstep, node } = useCopiedClone();

const FUZZ = "fuzz --runs 20 --json";
const CHECK = "check spec/examples/election.ndjson";
const breakVote = () => edit("src/core/rules.ts", "vote === message.from", "message.term > 0");

async function askWhyStale(product: string): Promise<string> {
  const call = `String(require("./tools/build/derived.mjs").findWhyStale("${product}"))`;
  return (await node("-p", call)).stdout.trim();
}

test("a copy with new times and other line ends is not built again", async () => {
  edit("spec/Raft.tla", /\r?\n/g, "\r\n");
  expect(await lockstep(CHECK)).toMatchObject({ exitCode: 0, stderr: "" });
});

test.each([
  "spec/Raft.tla",
  "spec/RaftProperties.tla",
  "spec/checker/SafeRaft.tla",
  "spec/checker/SafeClients.tla",
  "spec/traces/SafeSteps.cfg",
  "spec/data/accepted.json",
  "spec/data/certifying.json",
  "src/tla/parser/tokens.ts",
  "src/tla/engine/generated/safe-steps.ts",
])("the compiled spec is out of date after a change of %s", async (path) => {
  edit(path, /$/, "\n");
  expect(await askWhyStale("compiled spec")).toBe(`${path} has changed`);
});

// No command has compiled an edit yet, so the library is still a bundle.
test("the bundle of the library does not load from a stale build", async () => {
  breakVote();
  expect((await node("dist/check-library.mjs")).stderr).toContain("rules.ts has changed");
});

test("a bundle is out of date only after a change of what it has", async () => {
  edit("src/cli/doctor.ts", /$/, "\n");
  const bundles = ["check command", "page", "single file"];
  for (const product of bundles) expect(await askWhyStale(product)).toBe("null");

  edit("trace-check/kernel/replay.ts", /$/, "\n");
  for (const product of bundles) expect(await askWhyStale(product)).toContain("replay.ts");
});

test("an edited file is compiled alone, to the same text as in a whole build", async () => {
  const read = () => readFileSync(locate("dist/src/cli/commands.js"), "utf8");
  const timeOfOther = () => statSync(locate("dist/src/core/rules.js")).mtimeMs;
  const [text, time] = [read(), timeOfOther()];
  edit("src/cli/commands.ts", "Run a server", "Run an edit");
  expect((await lockstep("--help")).stdout).toContain("Run an edit");
  expect(read()).toBe(text.replace("Run a server", "Run an edit"));
  expect(timeOfOther()).toBe(time);
});

test("check follows an edit of the checker", async () => {
  edit("trace-check/report/formats/summary.ts", "other runs may differ", "an edit");
  expect((await lockstep(CHECK)).stdout).toContain("an edit");
});

test("the library does not load from a stale build", async () => {
  await lockstep("--version");
  const undo = breakVote();
  expect((await node("dist/src/check.js")).stderr).toContain(
    "src/core/rules.ts has changed. Run npm run build",
  );
  undo();
  expect(await node("dist/src/check.js")).toMatchObject({ exitCode: 0 });
});

test("the library follows an edit that a command has compiled", async () => {
  edit("trace-check/run/library.ts", "checkTraces needs paths", "an edit");
  await lockstep("--version");
  const call = 'import("lockstep-raft/check").then((it) => it.checkTraces({}))';
  expect((await node("-e", call)).stderr).toContain("TypeError: an edit");
});

test("two commands at once run the edited core, and only one builds it", async () => {
  const resumed = `${CHECK} --resume journal`;
  expect(await lockstep(resumed)).toMatchObject({ exitCode: 0 });
  breakVote();
  const results = await Promise.all([lockstep(FUZZ), lockstep(FUZZ)]);
  expect(results.map(({ stdout }) => JSON.parse(stdout).verdict)).toEqual(["violated", "violated"]);
  expect(results.filter(({ stderr }) => stderr.includes("building the program"))).toHaveLength(1);
  expect((await lockstep(resumed)).stderr).toContain("has results of another version");
});

test("the single file and the page follow an edit", async () => {
  breakVote();
  edit("src/teach/explorer/page/shell.html", "<title>", "<title>Edited ");
  expect(await lockstep("explore --out page.html")).toMatchObject({ exitCode: 0 });
  expect(readFileSync(locate("page.html"), "utf8")).toContain("<title>Edited ");
  const { stdout } = await node("dist/lockstep.mjs", ...FUZZ.split(" "));
  expect(JSON.parse(stdout).verdict).toBe("violated");
});

test("a failed build gives no verdict, and the lock of a killed build stops nobody", async () => {
  const undo = edit("src/core/rules.ts", "vote === message.from", "vote === (");
  const stderr = expect.stringContaining("src/core/rules.ts(");
  expect(await lockstep(FUZZ)).toEqual({ exitCode: 2, stdout: "", stderr });
  undo();
  writeFileSync(locate("dist/.lock"), (await node("-p", "String(process.pid)")).stdout);
  expect(await lockstep(FUZZ)).toMatchObject({ exitCode: 0 });
});

test("a wrong import is bad input", async () => {
  edit("src/core/step.ts", "./commitment.ts", "./renamed.ts");
  const stderr = expect.stringMatching(/cannot be loaded.*renamed.*npm run typecheck/s);
  expect(await lockstep(FUZZ)).toEqual({ exitCode: 2, stdout: "", stderr });
});

test("an edit that has no value is bad input", async () => {
  edit(
    "spec/RaftMembership.tla",
    "AreEnoughFor(s, HoldersOf(s, index))",
    "HoldersOf(s, index) >= 2",
  );
  const blame = expect.stringMatching(/it is: \{.*undo your edit.*AdvanceCommitIndexByVoters/);
  expect(await lockstep("check spec/examples/members.ndjson")).toMatchObject({
    exitCode: 2,
    stdout: blame,
  });
  expect(await lockstep("fuzz --runs 3")).toMatchObject({ exitCode: 2, stderr: blame });
});

test("an edited trace spec certifies only after --trust", async () => {
  for (const file of ["accepted", "certifying"]) edit(`spec/data/${file}.json`, /$/, "\n");
  edit("spec/traces/TraceRaft.tla", /^={4,}/m, "Added == TRUE\n$&");
  expect(await lockstep("model --accept spec")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^NOT ACCEPTED.*Added.*--trust/s),
  });
  expect((await lockstep(CHECK)).stdout).toMatch(/^UNCERTIFIED/);

  expect((await lockstep("model --accept spec --trust")).stdout).toMatch(
    /^TRUSTED WITHOUT PROOF: Added/,
  );
  expect((await lockstep(CHECK)).stdout).toMatch(/^PASSED/);
});

test("a spec that does not compile gives no verdict, and stops no model", async () => {
  edit("spec/Raft.tla", "vote \\in {Nil, m.from}", "vote \\in {Nul}");
  const stderr = expect.stringMatching(/not correct TLA\+.*Nul/s);
  expect(await lockstep(CHECK)).toEqual({ exitCode: 2, stdout: "", stderr });
  expect(await lockstep("model --list")).toMatchObject({ exitCode: 0 });
});

test("an edited spec runs without Java, and nothing certifies a trace with it", async () => {
  edit("spec/Raft.tla", "vote \\in {Nil, m.from}", "vote \\in {m.from, Nil}");
  const run = (env: object, ...args: string[]) =>
    runProgram(process.execPath, args, { cwd: locate("."), env: { ...process.env, ...env } });
  const first = await run({ PATH: "", JAVA_HOME: "" }, "dist/src/cli/main.js", ...CHECK.split(" "));
  expect(first).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^UNCERTIFIED.*the edited spec is not proved/s),
    stderr: expect.stringMatching(/edited: VoteIsFree.*ignored: ReducedNext/s),
  });

  const calls = "docs/examples/one-write.ndjson";
  for (const [command, exitCode] of [
    [`check ${calls} --certificate none`, 1],
    [`verify ${calls} docs/examples/one-write.certificate`, 1],
    ["fuzz --runs 2", 1],
  ] as const) {
    const stdout = expect.stringMatching(/^UNCERTIFIED.*the edited spec is not proved/ms);
    expect(await lockstep(command), command).toMatchObject({ exitCode, stdout });
  }
  expect(readFileSync(locate("none"), "utf8")).toBe("");

  const report = await node("dist/lockstep.mjs", "check", "--json", "spec/examples", calls);
  expect(JSON.parse(report.stdout)).toMatchObject({
    passed: false,
    certified: false,
    certifiedTraces: 0,
    coveredByProof: false,
    unprovedSpec: { edited: [expect.stringContaining("VoteIsFree")] },
  });
  expect(await run({ npm_command: "publish" }, "tools/build/build.mjs")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("model --accept"),
  });
});

test("a command that starts during a build waits for it", async () => {
  await lockstep("--version");
  writeFileSync(locate("dist/.lock"), String(process.pid));
  const finishModule = edit("dist/src/cli/commands.js", /.*/s, "export {");
  const command = spawn(process.execPath, [locate("dist/src/cli/main.js"), "--version"]);
  const exited = once(command, "exit");
  const [said] = await once(command.stderr, "data");

  finishModule();
  rmSync(locate("dist/.lock"));
  expect(String(said)).toContain("waiting for another build");
  expect(await exited).toEqual([0, null]);
});

test("an empty output counts as not built", async () => {
  edit("dist/check.cjs", /.*/s, "");
  expect(await askWhyStale("check command")).toBe("it is not built");
});
