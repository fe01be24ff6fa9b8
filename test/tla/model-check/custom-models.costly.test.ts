/** `lockstep model FILE.cfg`: custom models, in a folder of their own. */
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { exploreCommand } from "../../../src/cli/explore/explore.ts";
import { replayCommand } from "../../../src/cli/replay.ts";
import { sampled } from "../../sample.ts";
import { folder, model } from "./custom-models.setup.ts";
import { run } from "./run-here.ts";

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

test("both engines reject the name of a theorem in a configuration, with advice", async () => {
  const files = ["Jugs.tla", "Theorem.cfg"];
  const advice = "cannot name a theorem or an ASSUME. Write MyFits == Fits in Jugs.tla";
  expect(await model(...files)).toMatchObject({ code: 2, stdout: expect.stringContaining(advice) });
  await expect(model(...files, "--engine", "compiled")).rejects.toThrow(advice);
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
