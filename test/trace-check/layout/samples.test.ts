/** Short runs whose verdict needs the order that messages show, or all logged values. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { nightly } from "../../nightly.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { filesOf, linesOf, verdictOf } from "../handlers/lines.ts";
import { withIdleLines } from "./layouts.ts";

const SAMPLES = [
  ["unsafe/all-lose-a-write.ndjson", "AcknowledgedIsKept"],
  ["unsafe/answer-at-an-old-index", "AcknowledgedIsCommitted"],
  ["unsafe/command-applied-for-a-change.ndjson", "applied"],
  ["unsafe/delete-is-skipped.ndjson", "applied"],
  ["unsafe/lease-read-after-a-message", "ReadsAreFresh"],
  ["unsafe/minority-confirms", "LeaderIsConfirmed"],
  ["unsafe/old-reply-confirms-read", "LeaderIsConfirmed"],
  ["unsafe/payload-is-missed.ndjson", "ReadSeesCommitIndex"],
  ["unsafe/read-before-apply.ndjson", "ReadsAreApplied"],
  ["unsafe/rejected-command-ran", "RefusedCannotCommit"],
  ["unsafe/rejected-in-a-batch.ndjson", "RefusedNeverRuns"],
  ["unsafe/two-answers-one-copy.ndjson", "AcknowledgedIsCommitted"],
  ["unsafe/witness-serves-read.ndjson", "ReadsAreApplied"],
  ["safe/retry-through-a-follower", "passes"],
  ["safe/session-answers-a-retry.ndjson", "passes"],
] as const;

const pathOf = (name: string) => join(import.meta.dirname, "samples", name);

function allLines(name: string): Line[] {
  if (name.endsWith(".ndjson")) return linesOf(pathOf(name));
  const files = readdirSync(pathOf(name)).map((file) => linesOf(join(pathOf(name), file)));
  return [files[0]?.[0] as Line, ...files.flatMap((lines) => lines.slice(1))];
}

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

// `npm test` compares the two engines in test/trace-check/handlers/samples.test.ts.
nightly("TLC takes the same steps in separate files", { timeout: 600_000 }, async () => {
  const paths = SAMPLES.filter(([name]) => !name.endsWith(".ndjson"));
  const traces = paths.flatMap(([name]) => filesOf(allLines(name), name));
  expect(await checkTraces(traces, { engine: "tlc" })).toMatchObject({
    valid: 1,
    invalid: paths.length - 1,
    malformed: [],
  });
});
