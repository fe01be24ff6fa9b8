import { expect, test } from "vitest";
import { decide } from "../../../trace-check/verdict/decide.ts";
import type { Accusation, Finding } from "../../../trace-check/verdict/findings.ts";
import { Question } from "../../../trace-check/verdict/question.ts";

const place = { file: "run", line: 2 };
const question = new Question(place, {
  cause: "missingField",
  problem: "a value is missing",
  remedy: "Log it",
});

function accuse(kind: Accusation["kind"], doubt: Question | null = null): Accusation {
  return { kind, ...place, rule: kind, text: "", reads: [], doubt, listEvidence: () => [] };
}

const [harm, rule] = [accuse("harm"), accuse("rule")];

/** In the order of the manual's table. */
const ROWS: readonly (readonly [Finding, object])[] = [
  [harm, { verdict: "FAILED", harm }],
  [rule, { verdict: "FAILED", harm: null }],
  [
    { kind: "invalid", question },
    { verdict: "NO VERDICT", question },
  ],
  [accuse("harm", question), { verdict: "NO VERDICT", question }],
  [accuse("rule", question), { verdict: "NO VERDICT", question }],
  [{ kind: "certificate" }, { verdict: "PASSED" }],
];

test("for each set of findings, the first row that applies gives the verdict", () => {
  for (let bits = 0; bits < 2 ** ROWS.length; bits++) {
    const rows = ROWS.filter((_, position) => bits & (1 << position));
    const findings = rows.map(([finding]) => finding);
    const expected = rows[0]?.[1] ?? { verdict: "UNCERTIFIED" };

    expect(decide(findings)).toMatchObject(expected);
    expect(decide(findings.toReversed())).toMatchObject(expected);
  }
});

test("the report explains the cause of harm, unless that is in doubt", () => {
  expect(decide([rule, harm])).toMatchObject({ first: rule, harm });
  expect(decide([accuse("rule", question), harm])).toMatchObject({ first: harm, harm });
});
