/** A command of a clone brings what it uses up to date, or stops. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { useCopiedClone } from "./copied-clone.ts";

const { edit, locate, lockstep, node } = useCopiedClone();

const FUZZ = "fuzz --runs 20 --json";
const CHECK = "check spec/examples/election.ndjson";
const breakVote = () => edit("src/core/rules.ts", "vote === message.from", "message.term > 0");

test("a copy with new times and other line ends is not built again", async () => {
  edit("spec/Raft.tla", /\r?\n/g, "\r\n");
  expect(await lockstep(CHECK)).toMatchObject({ exitCode: 0, stderr: "" });
});

test.each([
  "Raft.tla",
  "RaftProperties.tla",
  "SafeRaft.tla",
  "SafeClients.tla",
  "traces/SafeSteps.cfg",
])("no trace is checked after a change of %s", async (name) => {
  edit(`spec/${name}`, /$/, "\\* changed\n");
  const stderr = expect.stringContaining(`spec/${name} has changed. Run npx lockstep compile`);
  expect(await lockstep(CHECK)).toEqual({ exitCode: 3, stdout: "", stderr });
  expect(await node("dist/lockstep.mjs", ...CHECK.split(" "))).toMatchObject({
    exitCode: 3,
    stderr,
  });
  expect(await node("src/support/build.mjs")).toMatchObject({ exitCode: 3, stderr });
  expect(await lockstep("model --list")).toMatchObject({ exitCode: 0 });
});

test("the library does not load from a stale build", async () => {
  const undo = breakVote();
  expect((await node("dist/src/check.js")).stderr).toContain(
    "src/core/rules.ts has changed. Run npm run build",
  );
  undo();
  expect(await node("dist/src/check.js")).toMatchObject({ exitCode: 0 });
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
