/** A model of the user's says what it runs. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { readManifest } from "../../../src/tla/model-check/manifest.ts";
import { readModules } from "../../../src/tla/setup/read-modules.ts";
import { specFile, specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { sampled } from "../../sample.ts";
import { runHere } from "../../tla/model-check/run-here.ts";

const { folder, remove } = makeScratchFolder("lockstep-test-");
afterAll(remove);

const read = (name: string) => readFileSync(specFile(name), "utf8");
const CONSTANTS = "CONSTANTS Server = {s1, s2, s3} Command = {c1} NoOp = NoOp Nil = Nil";
const SMALL_SMOKE = read("MCSmoke.cfg").replaceAll(" = 2", " = 1");

function run(module: string, configuration: string, ...flags: string[]) {
  writeFileSync(join(folder, "Mine.tla"), `---- MODULE Mine ----\n${module}\n====\n`);
  writeFileSync(join(folder, "Mine.cfg"), configuration);
  const engine = flags.includes("--engine") ? [] : ["--engine", "compiled"];
  return runHere(folder, ["Mine.cfg", ...engine, "--workers", "1", ...flags]);
}

sampled(
  ["VoteIsFree <- ForgottenVoteIsFree", "TermIsStale <- ForgottenTermIsStale"],
  (_, at) => at === 0,
)("a reduction does not pass with %s", async (line) => {
  const { code, stdout } = await run(
    "EXTENDS MCSmoke, ForgottenRules",
    `${SMALL_SMOKE}CONSTANT ${line}`,
  );

  expect(stdout).toMatch(/a reduction that assumes Raft's rules.\n.*extend MCFirst/);
  expect(code).toBe(1);
});

test("a reduction passes with a bound", async () => {
  const bounded = `${SMALL_SMOKE}CONSTANT ReducedAppendNoOp <- NoEmptyEntry`;

  expect(await run("EXTENDS MCSmoke", bounded)).toMatchObject({ code: 0 });
});

test("the files of each reduced model say what it assumes", () => {
  const reduced = readManifest()
    .filter(({ name }) => !name.startsWith("RefinesReduced"))
    .filter(({ module }) => readModules(module, specFolders()).has("RaftReduced"));
  const files = reduced.flatMap(({ module, config }) => [`${module}.tla`, config]);

  expect(files).toContain("MCSmoke.cfg");
  expect(files.filter((file) => !read(file).includes("assumes Raft's rules"))).toEqual([]);
});

test("a property that excuses a restart does not use a replaced one", async () => {
  const module = "EXTENDS RaftProperties\nStay == UNCHANGED vars\nCrash(s) == Lead(s)";
  const { stdout } = await run(
    module,
    `INIT Init NEXT Stay ${CONSTANTS} Restart <- Crash PROPERTY CommitIndexGrows`,
  );

  expect(stdout).toContain("Restart <- Crash has no effect");
});

test("--only-harm works on a model that extends MCFirst", async () => {
  const module = "EXTENDS MCFirst, ForgottenRules";
  const configuration = `${read("MCFirst.cfg")}CONSTANTS HoldersOf <- ForgottenHoldersOf`;
  const { code } = await run(
    module,
    configuration,
    "--only-harm",
    "--expect",
    "violated:LeaderCompleteness",
  );

  expect(code).toBe(0);
});

test("the steps of such a model do not wait for a whole pass without the override", async () => {
  const configuration = `${read("MCFirst.cfg")}CONSTANT VoteIsFree <- ForgottenVoteIsFree`;

  const { stdout } = await run("EXTENDS MCFirst, ForgottenRules", configuration);

  expect(stdout).toContain("--engine compiled --only-harm");
  expect(stdout).toContain("nothing was violated within 3 s");
  expect(stdout).toContain("replay --forget VoteIsFree");
});

test("a step keeps its own name, and the counterexample can be replayed", async () => {
  const module = String.raw`EXTENDS Raft
VARIABLE asked
Ask(s)      == asked' = asked \cup {s} /\ UNCHANGED vars
Campaign(s) == s \in asked /\ Timeout(s) /\ UNCHANGED asked
MyInit      == Init /\ asked = {}
MyNext      == \E s \in Server : Ask(s) \/ Campaign(s)
NoTerm      == \A s \in Server : currentTerm[s] = 0`;

  const { stdout } = await run(module, `INIT MyInit NEXT MyNext ${CONSTANTS} INVARIANT NoTerm`);

  expect(stdout.match(/^ +[23] {2}.*/gm)).toEqual([
    "   2  Ask",
    "   3  Timeout(server = s1), in Campaign",
  ]);
  expect(stdout).toContain("npx lockstep replay");
});

test("a missing module is named before the constants that it declares", async () => {
  await expect(run("EXTENDS Rafts", `INIT Init NEXT Next ${CONSTANTS}`)).rejects.toThrow(
    "There is no module Rafts. Did you mean Raft?",
  );
});

test.each(["compiled", "tlc"])(
  "liveness without a fair behavior is no pass of %s",
  async (engine) => {
    const module = String.raw`EXTENDS Naturals
VARIABLE term
Spec == term = 0 /\ [][term' = term + 1]_term /\ WF_term(term' = term + 1)
FewTerms == term <= 3
Never == <>(term = 9)`;

    const { code, stdout } = await run(
      module,
      "SPECIFICATION Spec CONSTRAINT FewTerms PROPERTY Never",
      "--engine",
      engine,
    );

    expect(stdout).toContain("liveness was not checked, because no behavior is fair");
    expect(code).toBe(1);
  },
);

test("both engines count the same states of PreVoteServerCalm", { timeout: 600_000 }, async () => {
  // Without laps and with one fault, the model is small, and promises no leader.
  const small = read("MCPreVoteServerCalm.cfg").replace("Laps = 5", "Laps = 0");
  const configuration = `${small.replace("ElectsInTime", "")}CONSTANT Faults <- Deaf`;

  const { code, stdout } = await run("EXTENDS MCPreVoteCalm", configuration, "--engine", "both");

  expect(stdout).toContain("Both engines agree.");
  expect(code).toBe(0);
});
