/** The long cases of no-silent-pass.costly.test.ts. */
import { expect, test } from "vitest";
import { options, withPlanted } from "./no-silent-pass.setup.ts";

test("a trace that ends with no step taken does not pass", options, async () => {
  const output = await withPlanted("Step", "(e, s)", "FALSE");
  expect(output).toContain("TLC gave 0 verdicts on 2 traces");
});

test("a trace that is done before its end does not pass", options, async () => {
  const done = 'Verdict("DONE", <<>>, <<>>)';
  const output = await withPlanted("StepIsRight", "(e, s)", `${done} /\\ position < 9`);
  expect(output).toMatch(/verdicts on 2 traces/);
});
