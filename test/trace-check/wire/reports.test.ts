/** A wire trace in each format of `lockstep check`. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { FORMATS } from "../../../src/cli/check/arguments.ts";
import type { CommandIo } from "../../../src/cli/command.ts";
import { readPage } from "../../../src/cli/explore/page.ts";
import { check } from "../reports/run-check.ts";

const VOTES_TWICE = join(import.meta.dirname, "../../../docs/examples/wire-votes-twice.ndjson");
const PASSES = join(import.meta.dirname, "samples/by-handler-late-step-down.ndjson.gz");

test.each(FORMATS)("a failure shows its evidence with --format %s", async (format) => {
  const { exitCode, stdout, stderr } = await check("--format", format, VOTES_TWICE);
  expect(exitCode).toBe(1);
  // The two formats for other tools have events, and no explanation.
  if (format !== "shiviz" && format !== "itf")
    expect(stdout + stderr).toContain("n2 votes for n1 and for n3 in term 1");
  expect(stdout + stderr).toContain("n2 sent a vote (term 1) to n1");
});

test.each(FORMATS)("a pass says that it is weaker with --format %s", async (format) => {
  const { exitCode, stdout, stderr } = await check("--format", format, PASSES);
  expect(exitCode).toBe(0);
  expect(stdout + stderr).toMatch(/by messages alone|events, from messages|"byMessages": 1/);
});

test("the timeline has an arrow for a message whose receipt is evidence", async () => {
  const file = join(import.meta.dirname, "samples/planted-figure-8.ndjson.gz");
  const { stdout } = await check("--format", "html", file);
  expect(stdout).toContain("FAILED: no correct Raft sends these messages");
  expect(stdout).toContain("n2 sent an acknowledgement (term 5) to n3");
  expect(stdout).toMatch(/marker-end=/);
});

test("the explorer steps through the messages up to the failure", async () => {
  const io = { stderr: () => {} } as unknown as CommandIo;
  const { page } = await readPage([VOTES_TWICE], io);
  expect(page).toContain('"text":"n2 restarted"');
  expect(page).toContain("n2 votes for n1 and for n3 in term 1");
});
