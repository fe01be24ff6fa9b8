/** `lockstep model FILE.cfg`: custom models, in a folder of their own. */
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { exploreCommand } from "../../../src/cli/explore/explore.ts";
import { replayCommand } from "../../../src/cli/replay.ts";
import { nightly, sampled } from "../../nightly.ts";
import { run, runHere } from "./run-here.ts";

/** Two jugs of 5 and 3 litres; the invariant is that none ever holds 4. */
const JUGS = `---- MODULE Jugs ----
EXTENDS Naturals
CONSTANT Size
VARIABLES big, small
ASSUME Size > 3
Least(a, b) == IF a < b THEN a ELSE b
Init == big = 0 /\\ small = 0
Fill == (big' = Size /\\ small' = small) \\/ (small' = 3 /\\ big' = big)
Empty == (big' = 0 /\\ small' = small) \\/ (small' = 0 /\\ big' = big)
Pour == LET p == Least(small, Size - big) IN big' = big + p /\\ small' = small - p
PourBack == LET p == Least(big, 3 - small) IN big' = big - p /\\ small' = small + p
Spill == big > Size /\\ big' = 0 /\\ small' = 0
Next == Fill \\/ Empty \\/ Pour \\/ PourBack \\/ Spill
OnlyFill == big = 0 /\\ big' = Size /\\ small' = small
Spec == Init /\\ [][Next]_<<big, small>>
FairSpec == Spec /\\ WF_<<big, small>>(Next)
NotFour ==
  big # 4
Rests == <>[](big = 0)
====
`;

const SPEC = "SPECIFICATION Spec\nCONSTANT Size = 5\n";

/** TLC crashes if it is asked to count the actions of this model. */
const STEPS = `---- MODULE Steps ----
EXTENDS Integers
VARIABLE x
Init == x = 0
RECURSIVE Go(_, _)
Go(n, v) == IF n = 0 THEN x' = 1 - v ELSE Go(n - 1, v)
Next == Go(1, x)
====
`;

/** A model directly on Raft.tla. Its states do not record their steps. */
const LEAD = `---- MODULE Lead ----
EXTENDS MCRaft
CONSTANTS s1, s2, c1
NobodyLeads == \\A s \\in Server : role[s] # Leader
====
`;
const LEAD_CFG = `SPECIFICATION Spec
CONSTANTS
  s1 = s1  s2 = s2  Server = {s1, s2}  c1 = c1  Command = {c1}
  NoOp = NoOp  Nil = Nil  MaxTerm = 1  MaxLog = 0
CONSTRAINT WithinBounds
INVARIANT NobodyLeads
CHECK_DEADLOCK FALSE
`;

const FILES: Readonly<Record<string, string>> = {
  "Jugs.tla": JUGS,
  "Jugs.cfg": `${SPEC}INVARIANT NotFour\n`,
  "Holds.cfg": SPEC,
  "NoSize.cfg": "SPECIFICATION Spec\n",
  "Assumes.cfg": SPEC.replace("5", "2"),
  "Deadlock.cfg": "INIT Init\nNEXT OnlyFill\nCONSTANT Size = 5\n",
  "Rests.cfg": "SPECIFICATION FairSpec\nCONSTANT Size = 5\nPROPERTY Rests\n",
  "Broken.tla": "---- MODULE Broken ----\nVARIABLE x\nInit == x = (1 +\n====\n",
  "Broken.cfg": "INIT Init\nNEXT Init\n",
  "Steps.tla": STEPS,
  "Steps.cfg": "INIT Init\nNEXT Next\n",
  "Lead.tla": LEAD,
  "Lead.cfg": LEAD_CFG,
  "Unknown.tla": "---- MODULE Unknown ----\nVARIABLE x\nInit == x = y\n====\n",
  "Unknown.cfg": "INIT Init\nNEXT Init\n",
};

let folder = "";

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "lockstep-custom-"));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

const model = (...words: readonly string[]): ReturnType<typeof runHere> => runHere(folder, words);

describe("a spec of another protocol", () => {
  test("reports a violated invariant: definition, values, steps, and what to do next", async () => {
    const { code, stdout } = await model("Jugs.cfg", "--expect", "states:16");
    expect(code).toBe(1);
    expect(stdout).not.toContain("expected 16");
    expect(stdout).toMatch(/^✗ Jugs: NotFour is violated/);
    expect(stdout).toMatch(
      /Jugs\.tla, line 17:\n.*NotFour ==\n.*big # 4\n {2}In state 7:\n.*big = 4\n/,
    );
    expect(stdout).toContain("   2  Fill\n        big: 0 → 5\n");
    expect(stdout).toContain("--expect violated:NotFour");
  });

  // `npm test` compares the engines in test/tla/compiler.
  nightly(
    "gets the same verdict from both engines, which list the actions never taken",
    async () => {
      const { code, stdout } = await model(
        "Jugs.tla",
        "Holds.cfg",
        "--engine",
        "both",
        "--json",
        "--expect",
        "states:16",
      );
      expect(code).toBe(0);
      const { models, disagreement } = JSON.parse(stdout);
      expect(disagreement).toBeNull();
      expect(models).toMatchObject([
        { engine: "tlc", result: "pass", distinctStates: 16, neverTaken: ["Spill"] },
        { engine: "compiled", result: "pass", distinctStates: 16, neverTaken: ["Spill"] },
      ]);
    },
  );

  test("passes with --expect only if exactly that property is violated", async () => {
    const compiled = ["Jugs.cfg", "--engine", "compiled", "--expect"];
    expect(await model(...compiled, "violated:NotFour")).toMatchObject({ code: 0 });
    expect(await model(...compiled, "violated:Rests")).toMatchObject({ code: 1 });
    expect(await model(...compiled, "states:3")).toMatchObject({ code: 1 });
  });

  test("has its counterexample in the Informal Trace Format", async () => {
    const { stdout } = await model("Jugs.cfg", "--engine", "compiled", "--format", "itf");
    const { vars, states } = JSON.parse(stdout);
    expect(vars).toEqual(["big", "small"]);
    expect(states).toHaveLength(7);
    expect(states[6]).toMatchObject({ "#meta": { index: 6 }, big: { "#bigint": "4" } });
  });

  test.each(["tlc", "compiled"])(
    "%s reports a lasso as states that repeat for ever",
    async (engine) => {
      const { code, stdout } = await model("Jugs.tla", "Rests.cfg", "--engine", engine);
      expect(code).toBe(1);
      expect(stdout).toContain("Rests is violated");
      expect(stdout).toMatch(/repeat for ever:\n {6}big = \d, then/);
    },
  );

  test("reports a deadlock, and how to allow it", async () => {
    const { code, stdout } = await model("Jugs.tla", "Deadlock.cfg", "--engine", "compiled");
    expect(code).toBe(1);
    expect(stdout).toMatch(/deadlock[\s\S]*CHECK_DEADLOCK FALSE into Deadlock\.cfg/);
  });
});

sampled(
  [
    [["Jugs.tla", "Assumes.cfg"], "The ASSUME at Jugs.tla, line 5, column 8 is false"],
    [["Broken.cfg"], "Broken.tla, line 3, column 16: Nothing follows +.\n  3 | Init == x = (1 +"],
    [["Unknown.cfg"], "Unknown.tla, line 3, column 13: y is not defined."],
  ],
  ([[file]]) => file === "Broken.cfg",
)("%s is not checked, and the location is named", async (files, complaint) => {
  const { code, stdout } = await model(...files);
  expect(code).toBe(2);
  expect(stdout).toContain(complaint);
});

test("a missing part of a configuration is named with advice, also by the compiled engine", async () => {
  await expect(model("Jugs.tla", "NoSize.cfg", "--engine", "compiled")).rejects.toThrow(
    /parameter Size is not assigned a value\. Give it one under CONSTANTS in NoSize\.cfg: Size = 3/,
  );
});

// It starts TLC twice. The tests above show that actions are counted where TLC can.
nightly("a recursive action is checked, with a warning that it is not counted", async () => {
  const { code, stdout } = await model("Steps.cfg", "--expect", "states:2");
  expect(code).toBe(0);
  expect(stdout).toContain("TLC cannot count the actions");
});

test("files that are missing are named, with what to do", async () => {
  await expect(model("Nowhere.cfg")).rejects.toThrow(/Nowhere\.cfg: there is no such file/);
  await expect(model("Holds.cfg")).rejects.toThrow(
    /has no module .*Holds\.tla beside it. Name both/,
  );
  await expect(model("Jugs.cfg", "Rests.cfg")).rejects.toThrow(/One model at a time/);
  await expect(model("Smoke", "--expect", "states:1")).rejects.toThrow(/needs a model's file/);
});

test("the compiled engine says that its count under SYMMETRY and VIEW need not be TLC's", async () => {
  await model("--new", "Begun");
  const { stdout } = await model("Begun.cfg", "--engine", "compiled");
  expect(stdout).toMatch(/every property holds.*the engines may count different states/s);
});

test("TLC finds the configuration of a module whose folder is a link", async () => {
  const link = join(folder, "link");
  symlinkSync(join(import.meta.dirname, "probes"), link, "junction");
  writeFileSync(join(folder, "Linked.cfg"), "CONSTANT N = 5 INIT Init NEXT Next INVARIANT Small");
  expect((await model(join(link, "M.tla"), "Linked.cfg")).stdout).toContain("Small is violated");
});

test("a counterexample on Raft.tla names its steps, and replays as it is pasted", async () => {
  const { code, stdout } = await model("Lead.cfg", "--engine", "compiled");
  expect(code).toBe(1);
  expect(stdout).toContain("   4  HandleRequestVoteResponse(server = s1, message = [");
  expect(stdout).toMatch(/^ {8}sends \[.*type: RequestVoteRequest/m);
  const [, file = ""] = /npx lockstep replay (.*)/.exec(stdout) ?? [];
  const replayed = await run(replayCommand, [file]);
  expect(replayed).toMatchObject({ code: 0 });
  expect(replayed.stdout).toContain("PASSED: 0 behaviors, 1 trace, 4 steps");
  const page = join(folder, "page.html");
  const explored = await run(exploreCommand, [join(folder, "Lead.cfg"), "--out", page]);
  expect(explored).toMatchObject({ code: 0 });
  expect(readFileSync(page, "utf8")).toContain('"name":"Lead: NobodyLeads"');
});

// `npm test` does the same with the installed package: test/cli/package.test.ts.
nightly(
  "a model from --new passes outside the package, and violates Election Safety without its rule",
  async () => {
    const path = join(folder, "Mine");
    expect(await model("--new", "Mine")).toMatchObject({ code: 0 });
    await expect(model("--new", "Mine")).rejects.toThrow(/already exists/);
    expect(await model("Mine.cfg", "--engine", "both")).toMatchObject({ code: 0 });
    const text = readFileSync(`${path}.cfg`, "utf8");
    writeFileSync(`${path}.cfg`, text.replace("\\* VoteIsFree <-", "VoteIsFree <-"));
    const { code, stdout } = await model("Mine.cfg", "--engine", "both");
    expect(code).toBe(1);
    expect(stdout).toContain("ElectionSafety is violated");
    expect(stdout).toMatch(
      /Without VoteIsFree <- MyVoteIsFree: every property holds \(\d+ distinct/,
    );
    expect(stdout).toContain("VoteIsFree <- MyVoteIsFree");
    expect(stdout).toContain("sends [term: 1, from: s1");
    expect(stdout).toContain("Both engines agree.");
  },
);
