/** The long cases of custom-models.costly.test.ts. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { folder, model } from "./custom-models.setup.ts";

describe("a spec of another protocol", () => {
  test("gets the same verdict from both engines, which list the actions never taken", async () => {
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
  });
});

// It starts TLC twice.
test("a recursive action is checked, with a warning that it is not counted", async () => {
  const { code, stdout } = await model("Steps.cfg", "--expect", "states:2");
  expect(code).toBe(0);
  expect(stdout).toContain("TLC cannot count the actions");
});

test("a model from --new passes outside the package, and violates Election Safety without its rule", async () => {
  const path = join(folder, "Mine");
  expect(await model("--new", "Mine")).toMatchObject({ code: 0 });
  await expect(model("--new", "Mine")).rejects.toThrow(/already exists/);
  expect(await model("Mine.cfg", "--engine", "both")).toMatchObject({ code: 0 });
  const text = readFileSync(`${path}.cfg`, "utf8");
  writeFileSync(`${path}.cfg`, text.replace("\\* VoteIsFree <-", "VoteIsFree <-"));
  const { code, stdout } = await model("Mine.cfg", "--engine", "both");
  expect(code).toBe(1);
  expect(stdout).toContain("ElectionSafety is violated");
  expect(stdout).toMatch(/Without VoteIsFree <- MyVoteIsFree: every property holds \(\d+ distinct/);
  expect(stdout).toContain("VoteIsFree <- MyVoteIsFree");
  expect(stdout).toContain("sends [term: 1, from: s1");
  expect(stdout).toContain("Both engines agree.");
});
