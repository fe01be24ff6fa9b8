import { expect, test } from "vitest";
import { allowableRules } from "../../../trace-check/search/calls/allowable.ts";
import { READS_OF_CALLS } from "../../../trace-check/verdict/call-rules.ts";
import { ALL_VALUES, type Doubted, findQuestion } from "../../../trace-check/verdict/doubt.ts";
import { OUTCOME_PROPERTIES } from "../../../trace-check/violations/invariants/violation.ts";

test("each rule and property of calls names the values that it reads", () => {
  const rows = Object.keys(READS_OF_CALLS).filter((name) => /^[A-Z]/.test(name));
  expect(rows.sort()).toEqual([...allowableRules(), ...Object.keys(OUTCOME_PROPERTIES)].sort());
});

test("an accusation gets the question of the first unknown that doubts one of its values", () => {
  const unknown = (doubts: Doubted, question: string | null) => ({
    doubts,
    askAbout: () => question,
  });
  const unknowns = [unknown(["log"], "log"), unknown(["vote"], null), unknown(["vote"], "vote")];

  expect(findQuestion({ reads: ["term", "vote"] }, unknowns)).toBe("vote");
  expect(findQuestion({ reads: ["term"] }, unknowns)).toBeNull();
  expect(findQuestion({ reads: ["term"] }, [unknown(ALL_VALUES, "all")])).toBe("all");
});
