import { expect, test } from "vitest";
import { GULLIBLE } from "./gullible.ts";
import { plant } from "./planted-bugs.setup.ts";
import { BEFORE_THE_VERDICT, IN_THE_SEARCH } from "./planted-bugs.ts";

const SLOW = { timeout: 1_200_000 };

test("a bug that lets an unsafe trace pass the rules gets it no certificate", SLOW, async () => {
  const harmless = await plant(BEFORE_THE_VERDICT, []);
  expect(harmless.length).toBeLessThan(BEFORE_THE_VERDICT.length / 5);
});

test("a bug in the search gets no unsafe trace certified, with blind rules", SLOW, async () => {
  const harmless = await plant(IN_THE_SEARCH, GULLIBLE["leaves the step out"]);
  expect(harmless.length).toBeLessThan(IN_THE_SEARCH.length / 5);
});
