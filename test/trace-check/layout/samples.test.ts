import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { randomFrom } from "../damage/correct-runs.ts";
import { filesOf, verdictOf } from "../handlers/lines.ts";
import { withIdleLines } from "./layouts.ts";
import { allLines, pathOf, SAMPLES } from "./samples.setup.ts";

test.each(SAMPLES)("%s: %s, also in separate files with idle lines", async (name, verdict) => {
  const padded = filesOf(withIdleLines(allLines(name), 300, randomFrom(1)));
  for (const traces of [pathOf(name), padded]) {
    const report = await checkTraces(traces);
    expect(verdictOf(report)).toBe(verdict);
    expect(report.basis.undecided).toBeUndefined();
  }
});

test("a retry under a new id needs a serial number in its command", async () => {
  const text = JSON.stringify(allLines("safe/session-answers-a-retry.ndjson"));
  const lines = JSON.parse(text.replaceAll('"seq":1,', ""));
  expect(verdictOf(await checkTraces({ lines }))).toBe("AcknowledgedIsCommitted");
});
