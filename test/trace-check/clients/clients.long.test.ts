/** The long cases of clients.test.ts. */

import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import { SAFE, UNSAFE } from "./cases.ts";

test("TLC takes the same steps, and fails at the same ones", { timeout: 600_000 }, async () => {
  const runs = [...SAFE, ...UNSAFE.map(([, ...rest]) => rest)];
  const traces = runs.map(([name, run]) => ({ name, lines: run().lines }));
  expect(await checkTraces(traces, { engine: "tlc" })).toMatchObject({
    traces: runs.length,
    invalid: UNSAFE.length,
    malformed: [],
  });
});
