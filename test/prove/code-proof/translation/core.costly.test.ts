/** The translation of the core says what the real functions do, and its hypotheses are true of real states. */
import { expect, test } from "vitest";
import { compareAll } from "./core.setup.ts";

test("an action and a step function do what their translations say", async () => {
  const { functions } = await compareAll(
    (name) => /^(handleAppendEntriesRequest|handOver)$/.test(name),
    15,
  );
  expect(functions).toBe(2);
});
