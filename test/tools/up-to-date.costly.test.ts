/** A command of a clone brings what it uses up to date, or stops. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { findWhyStale } from "../../src/support/stamps.ts";
import { sampled } from "../sample.ts";
import { useCopiedClone } from "./copied-clone.ts";

const { edit, locate, lockstep, node, run } = useCopiedClone();

const FUZZ = "fuzz --runs 20 --servers 3 --json";
const CHECK = "check spec/examples/election.ndjson";
const breakVote = () => edit("src/core/rules.ts", "vote === message.from", "message.term > 0");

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
])("the compiled spec is out of date after a change of %s", (path) => {
  edit(path, /$/, "\n");
  expect(findWhyStale(locate("."), "compiled spec")).toBe(`${path} has changed`);
});

test("the compiled spec is out of date only after a change of what it was made from", () => {
  edit("src/cli/doctor.ts", /$/, "\n");
  edit("spec/models/MCSmoke.cfg", /$/, "\n");
  expect(findWhyStale(locate("."), "compiled spec")).toBeNull();
});

sampled(["src/core/rules.ts", "trace-check/kernel/replay.ts", "spec/Raft.tla"], (_, at) => at > 0)(
  "nothing in dist gives a verdict after a change of %s",
  async (path) => {
    edit(path, /$/, "\n");
    const stderr = expect.stringContaining(`${path} has changed. Run npm run build`);
    expect(await node("dist/src/check.js")).toMatchObject({ exitCode: 1, stderr });
    for (const program of ["dist/src/cli/main.js", "dist/lockstep.mjs"])
      expect(await node(program, ...CHECK.split(" "))).toEqual({ exitCode: 3, stdout: "", stderr });
  },
);

test("the sources give no verdict from an old compiled spec, also without the command", async () => {
  edit("spec/Raft.tla", /$/, "\n");
  const stderr = expect.stringContaining("spec/Raft.tla has changed");
  expect(await node("src/check.ts")).toMatchObject({ exitCode: 1, stderr });
  expect(await node("src/cli/main.ts", ...CHECK.split(" "))).toMatchObject({ exitCode: 3, stderr });
});

test("the library loads after an edit of the manual, and after an edit that is undone", async () => {
  edit("docs/install.md", /$/, "\n");
  edit("src/core/README.md", /$/, "\n");
  breakVote()();
  expect(await node("dist/src/check.js")).toMatchObject({ exitCode: 0 });
});

test("a command runs an edit without a build", async () => {
  edit("src/cli/commands.ts", "Run a server", "Run an edit");
  const stdout = expect.stringContaining("Run an edit");
  expect(await lockstep("--help")).toMatchObject({ stdout, stderr: "" });
});

test("the script prepare builds nothing for npx lockstep", async () => {
  breakVote();
  const ofNpx = { npm_command: "exec", INIT_CWD: locate("docs") };
  expect(await run(ofNpx, "tools/build/build.mjs")).toMatchObject({ exitCode: 0, stderr: "" });
});

test.each(["bin/lockstep.mjs", "tools/build/build.mjs", "dist/lockstep.mjs"])(
  "%s says that an old Node is too old",
  async (program) => {
    const asOld = 'Object.defineProperty(process.versions, "node", { value: "24.1.0" })';
    const stderr = expect.stringContaining("Node 24.1.0 does not run lockstep: it needs 26");
    const result = await node("--import", `data:text/javascript,${asOld}`, program);
    expect(result).toMatchObject({ exitCode: 3, stderr });
  },
);

test("outdated packages are installed again, and the command stops if that fails", async () => {
  edit("package-lock.json", /("node_modules\/saxes": \{\s+"version": ")/, "$1new-");
  // Without a PATH there is no npm, which would replace the packages of the original.
  expect(await run({ PATH: locate("nothing") }, "bin/lockstep.mjs", "model", "--list")).toEqual({
    exitCode: 3,
    stdout: "",
    stderr: expect.stringMatching(/installing packages.*could not be installed/s),
  });
});

test("check follows an edit of the checker", async () => {
  edit("trace-check/report/formats/summary.ts", "other runs may differ", "an edit");
  expect((await lockstep(CHECK)).stdout).toContain("an edit");
});

test("commands run the edited core, and a journal of the old code is rejected", async () => {
  const resumed = `${CHECK} --resume journal`;
  expect(await lockstep(resumed)).toMatchObject({ exitCode: 0 });
  breakVote();
  const results = await Promise.all([lockstep(FUZZ), lockstep(`${FUZZ} --workers 2`)]);
  expect(results.map(({ stdout }) => JSON.parse(stdout).verdict)).toEqual(["violated", "violated"]);
  expect((await lockstep(resumed)).stderr).toContain("has results of another version");
});

test("explore builds its page again, and a build renews the library and the single file", async () => {
  breakVote();
  edit("trace-check/run/library.ts", "checkTraces needs paths", "an edit");
  edit("src/teach/explorer/page/shell.html", "<title>", "<title>Edited ");
  expect(await lockstep("explore --out page.html")).toMatchObject({ exitCode: 0 });
  expect(readFileSync(locate("page.html"), "utf8")).toContain("<title>Edited ");

  writeFileSync(locate("dist/chunks/left-over.js"), "");
  expect(await node("tools/build/build.mjs")).toMatchObject({ exitCode: 0 });
  expect(existsSync(locate("dist/chunks/left-over.js"))).toBe(false);
  const { stdout } = await node("dist/lockstep.mjs", ...FUZZ.split(" "));
  expect(JSON.parse(stdout).verdict).toBe("violated");
  const call = 'import("lockstep-raft/check").then((it) => it.checkTraces({}))';
  expect((await node("-e", call)).stderr).toContain("TypeError: an edit");
});

test("a source with a wrong syntax gives no verdict", async () => {
  const undo = edit("src/core/rules.ts", "vote === message.from", "vote === (");
  const stderr = expect.stringMatching(/src\/core\/rules\.ts:\d+/);
  expect(await lockstep(FUZZ)).toEqual({ exitCode: 2, stdout: "", stderr });
  undo();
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
  const first = await run({ PATH: "", JAVA_HOME: "" }, "bin/lockstep.mjs", ...CHECK.split(" "));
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

  expect(await run({ npm_command: "publish" }, "tools/build/build.mjs")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("model --accept"),
  });
  const report = await node("dist/lockstep.mjs", "check", "--json", "spec/examples", calls);
  expect(JSON.parse(report.stdout)).toMatchObject({
    passed: false,
    certified: false,
    certifiedTraces: 0,
    coveredByProof: false,
    unprovedSpec: { edited: [expect.stringContaining("VoteIsFree")] },
  });
});

test("two commands at once compile an edited spec, and both use it", async () => {
  edit("spec/Raft.tla", "vote \\in {Nil, m.from}", "vote \\in {m.from, Nil, Nil}");
  const results = await Promise.all([lockstep(CHECK), lockstep(CHECK)]);
  for (const { stdout } of results) expect(stdout).toMatch(/^UNCERTIFIED/);
});

test("an empty output counts as not built", () => {
  edit("dist/check.cjs", /.*/s, "");
  expect(findWhyStale(locate("."), "package", { only: /^dist/ })).toBe(
    "dist/check.cjs has changed",
  );
});
