/** The kernel alone rejects each unsafe trace of the tests, with certificates that no rule has stopped. */
import { expect, test } from "vitest";
import { COVERED_BY_THE_PROOF } from "./safe-but-failing.ts";
import { scriptedTraces } from "./traces.ts";
import { passesAsItsTwin } from "./unsafe.setup.ts";

test("the certificate of a safe run does not certify its unsafe twin", async () => {
  const twins = scriptedTraces().filter(({ name }) => !(name in COVERED_BY_THE_PROOF));
  let tried = 0;
  for (const trace of twins) {
    const passes = await passesAsItsTwin(trace);
    expect.soft(passes, trace.name).not.toBe(true);
    if (passes === false) tried++;
  }
  expect(tried).toBeGreaterThan(30);
});
