/** What `lockstep model` says of a result that was not expected, and when it says so. */
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { modelCommand } from "../../../src/cli/model/model.ts";
import { verdictText } from "../../../src/cli/model/text.ts";
import { checkModel, locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { exploreModel } from "../../../src/tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../../src/tla/model-check/compiled/spec-of-model.ts";
import { type Model, readManifest } from "../../../src/tla/model-check/manifest.ts";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

const scratch = makeTemporaryFolder();

const QUIET = { stdout: () => undefined, stderr: () => undefined, env: process.env, color: false };
const findModel = (name: string) => readManifest().find((each) => each.name === name) as Model;

/** Both outputs, in their order. */
async function runFile(config: string, engine = "compiled") {
  let text = "";
  const write = (part: string) => {
    text += part;
  };
  const code = await runWithStreams(modelCommand, [config, "--engine", engine], {
    ...QUIET,
    stdout: write,
    stderr: write,
  });
  return { code, text };
}

function runCounter(definitions: string, settings = "", engine = "compiled") {
  writeFileSync(
    join(scratch, "M.tla"),
    String.raw`---- MODULE M ----
EXTENDS Naturals, TLC
VARIABLES x, y
Init == x = 0 /\ y = 0
Low == x < 2
Up(n) == x = n /\ x' = x + 1
Keep == y' = y
First(n) == n = 0 /\ Up(n) /\ Keep
Second(n) == n = 1 /\ Up(n) /\ Keep
${definitions}
====`,
  );
  writeFileSync(join(scratch, "M.cfg"), `INIT Init NEXT Next INVARIANT Low ${settings}`);
  return runFile(join(scratch, "M.cfg"), engine);
}

/** Writes a Raft.tla in which half of the servers commit. */
function editQuorum(folder: string): void {
  const raft = readFileSync(specFile("Raft.tla"), "utf8");
  const half = "2 * Cardinality(HoldersOf(s, index)) >= Cardinality(Server)";
  writeFileSync(join(folder, "Raft.tla"), raft.replace("IsMajority(HoldersOf(s, index))", half));
}

test.each([
  ["Next == \\E n \\in {x} : First(n) \\/ Second(n)", "First Second"],
  ["Step == Second(1) \\/ \\E n \\in {x} : First(n)\nNext == Step", "First Second"],
  ["Next == IF x = 0 THEN First(x) ELSE Second(x)", "First Second"],
  ["Small == x = 0 \\/ x = 1\nNext == Up(x) /\\ Small /\\ UNCHANGED y", "Up Up"],
  ["Grow == \\E n \\in {x} : Up(n) /\\ Keep\nNext == Grow", "Grow Grow"],
  ["Next == x' = x + 1 /\\ Keep", "Next Next"],
])("names the steps of %s", async (definitions, names) => {
  const { text } = await runCounter(definitions);
  expect(text.match(/(?<=^ +\d+ {2})\w+/gm)?.join(" ")).toBe(`Init ${names}`);
});

test("reports a violation although the search without overrides fails", async () => {
  const definitions =
    "All == {n \\in Nat : n >= 0}\nFew == 0 .. 1\nNext == \\E n \\in All : Up(n) /\\ Keep";
  const { code, text } = await runCounter(definitions, "CONSTANT All <- Few");
  expect(text).toMatch(
    /Low is violated. Trying.*The steps.*Without All <- Few: the model cannot be checked/s,
  );
  expect(code).toBe(1);
});

test("reports TLC's violation although the second engine rejects the model", async () => {
  const { code, text } = await runCounter("Next == Up(RandomElement({x})) /\\ Keep", "", "both");
  expect(text).toMatch(/Low is violated.*The steps.*RandomElement/s);
  expect(code).toBe(1);
});

test("Plain's counterexample names each action, and does not say that the properties hold", async () => {
  const model = findModel("Plain");
  const folder = mkdtempSync(join(scratch, "plain-"));
  for (const file of ["MCPlain.tla", "MCPlain.cfg"]) cpSync(specFile(file), join(folder, file));
  editQuorum(folder);
  const verdict = await checkModel(model, await locateModelChecker(process.env), {
    workers: 1,
    folder,
  });
  const text = verdictText(model, verdict, true, QUIET);
  expect(text).toMatch(/HandleRequestVoteRequest.*HandleRequestVoteResponse.*AdvanceCommitIndex/s);
  expect(text).not.toMatch(/holds|Next|manifest/);
});

test("a changed number of states is reported as that", async () => {
  const model = { ...findModel("ForgetNextIndexChoices"), distinctStates: 1 };
  const spec = await new ModelCompiler((why) => Promise.reject(why)).compile(model);
  expect(verdictText(model, exploreModel(model, spec), true, QUIET)).toMatch(
    /^✗ \w+: the number of states has changed/,
  );
});

test("a model says before its search that it ignores an edit", async () => {
  const copy = join(scratch, "spec");
  cpSync(join(specFile("Raft.tla"), ".."), copy, { recursive: true });
  editQuorum(copy);
  const config = join(copy, "models", "MCSmoke.cfg");
  writeFileSync(config, readFileSync(config, "utf8").replace(/(MaxTerm|MaxLog) = \d+/g, "$1 = 1"));
  const { code, text } = await runFile(config);
  expect(text).toMatch(/^MCSmoke cannot pass.*\n +AdvanceCommitIndex .* has changed/);
  expect(code).toBe(1);
});
