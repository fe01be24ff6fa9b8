import { expect, test } from "vitest";
import { allowableRules } from "../../../trace-check/search/calls/allowable.ts";
import { HARMS, WIRE_RULES } from "../../../trace-check/violations/wire/rules.ts";
import { checkTraces } from "../assuming.ts";
import { filesOf, verdictOf } from "../handlers/lines.ts";
import { IN_ONE_FILE } from "./twins-in-one-file.ts";
import { ALL_TWINS } from "./twins-of-state.ts";

test.each(ALL_TWINS)("%s: %s", async (rule, name, run) => {
  for (const isSafe of [true, false]) {
    const { lines } = run(isSafe);
    expect(verdictOf(await checkTraces({ lines }))).toBe(isSafe ? "passes" : rule);
    // With a file for each server, the lines of the sender may be cut.
    const mayBeCut = IN_ONE_FILE.some((twins) => twins[1] === name);
    for (const traces of [filesOf(lines), filesOf(lines).reverse()])
      expect(verdictOf(await checkTraces(traces))).toBe(isSafe || mayBeCut ? "passes" : rule);
  }
});

test("each rule has twins, and all but the harms can be allowed", () => {
  const rules = Object.keys(WIRE_RULES);
  expect(new Set(ALL_TWINS.map(([rule]) => rule))).toEqual(new Set(rules));
  expect([...allowableRules(), ...HARMS]).toEqual(expect.arrayContaining(rules));
});
