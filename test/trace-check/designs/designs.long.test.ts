import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import { SAFE, sample } from "./designs.setup.ts";
import { TWINS } from "./twins.ts";

test("TLC agrees on all of them", { timeout: 600_000 }, async () => {
  const twins = TWINS.flatMap(([, , write]) => [write(true).lines, write(false).lines]);
  // TLC starts once for each number of servers.
  const traces = [...twins, ...Object.keys(SAFE).map(sample)].map((lines) => ({ lines }));
  expect(await checkTraces(traces, { engine: "tlc" })).toMatchObject({
    valid: traces.length - TWINS.length,
    invalid: TWINS.length,
    malformed: [],
  });
});
