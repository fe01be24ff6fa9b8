/** A rule in the present tense reads like a report of what has happened. */
import { expect, test } from "vitest";
import { MEANINGS } from "../../../src/fuzz/targets/core/oracles/meanings.ts";
import { ACTIONS } from "../../../src/trace/protocol/index.ts";
import { EXPLAINED_RULES } from "../../../trace-check/report/explain/rules/index.ts";
import { readWords } from "../../../trace-check/report/explain/words.ts";
import { WIRE_RULES } from "../../../trace-check/violations/wire/rules.ts";

test("each rule, property and advice of a report has must or should", () => {
  const rules = [...readWords()].filter(([name]) => !ACTIONS.some((action) => action === name));
  const texts = [
    ...rules.map(([, { sentence }]) => sentence),
    ...[...EXPLAINED_RULES.values()].flatMap(({ instead }) => instead ?? []),
    ...Object.values(WIRE_RULES).flatMap(({ sentence, instead }) => [sentence, instead]),
    ...Object.values(MEANINGS).map(({ why }) => why),
  ];

  expect(texts.length).toBeGreaterThan(150);
  expect(texts.filter((text) => !/\b(must|should)\b/.test(text))).toEqual([]);
});
