/** Unsafe runs that the mapping to SafeRaft lets through, each beside its safe twin. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { HandlerChecker } from "../../../src/check.ts";
import { FORMATS } from "../../../src/cli/check/arguments.ts";
import { allowableRules } from "../../../trace-check/search/calls/allowable.ts";
import { checkTraces } from "../assuming.ts";
import { filesOf, verdictOf } from "../handlers/lines.ts";
import { check } from "../reports/run-check.ts";
import { outcomeOf } from "./invariants-alone.ts";

const path = (name: string) => join(import.meta.dirname, "samples", `${name}.ndjson`);
const parsed = (text: string): object[] =>
  text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));

const SAMPLES = [
  ["empty-entry-becomes-command", 7, "OneEntryPerIndex", ',"command":"delete all"', ""],
  ["differ-below-initial-snapshot", 8, "OneEntryPerIndex", '"command":"b"', '"command":"a"'],
  ["applied-differ-after-empty-entry", 14, "applied", "x=2", "x=1"],
  ["compacts-unapplied", 17, "applied", '"applied":[]', '"applied":["b"]'],
  ["skips-a-command", 15, "applied", '"applied":[]', '"applied":["b"]'],
] as const;

test.each(SAMPLES)("%s fails on line %i", async (name, line, property, wrong, right) => {
  const text = readFileSync(path(name), "utf8");
  for (const allow of [[], allowableRules()]) {
    const { divergences } = await checkTraces(path(name), { allow });
    expect(divergences).toMatchObject([{ line, property }]);
  }
  expect(verdictOf(await checkTraces(filesOf(parsed(text))))).toBe(property);
  expect(verdictOf(await checkTraces({ lines: [text.replaceAll(wrong, right)] }))).toBe("passes");
});

test.each(SAMPLES)("%s fails line by line too", (name, line, rule) => {
  const [header, ...calls] = parsed(readFileSync(path(name), "utf8"));
  const checker = new HandlerChecker(header);
  for (const call of calls) checker.take(call);
  expect(checker.finish()).toMatchObject({ line, rule });
  expect(checker.explain()).toMatchObject({ line, property: rule });
});

test.each([
  ["noop-inside-command", '{"type":"noop"}', '{"type":"clear"}', "applied"],
  ["noop-inside-command", '{"type":"noop"}', '{"type":"delete","key":"noop"}', "applied"],
  // The leader appends the rejected command, behind the equal one from before the trace.
  ["rejected-equals-initial-entry", '"command":null', '"command":"incr"', "RefusedStaysOut"],
])("%s passes, and fails if %s is %s", async (name, right, wrong, property) => {
  const text = readFileSync(path(name), "utf8");
  const lines = parsed(text.replaceAll(right, wrong));
  expect(verdictOf(await checkTraces(path(name)))).toBe("passes");
  expect(verdictOf(await checkTraces(filesOf(parsed(text))))).toBe("passes");
  expect(verdictOf(await checkTraces({ lines }))).toBe(property);
});

test("only the entry from before the trace may have a rejected command", () => {
  const calls = parsed(readFileSync(path("rejected-equals-initial-entry"), "utf8")).slice(1, 5);
  const committing = (term: number) => {
    const state = { log: [{ term, command: "incr" }], commitIndex: 1 };
    return outcomeOf([...calls, { server: "n1", state }]);
  };
  expect(committing(1)).toBeNull();
  expect(committing(2)).toBe("RefusedNeverRuns");
});

test.each(FORMATS)("the invariant check fails a check with --format %s", async (format) => {
  for (const name of ["empty-entry-becomes-command", "skips-a-command"]) {
    const { exitCode, stdout } = await check("--format", format, path(name));
    expect(exitCode).toBe(1);
    expect(stdout).not.toContain("undefined");
  }
});

test("a skipped command is reported on its own line, however many lines follow", async () => {
  const lines = parsed(readFileSync(path("skips-a-command"), "utf8"));
  const idle = Array.from({ length: 500 }, () => ({ server: "n2", applied: [], state: {} }));
  const { divergences } = await checkTraces({ lines: [...lines, ...idle] });
  expect(divergences).toMatchObject([{ line: 15, server: "n2", state: { lastApplied: 1 } }]);
});

test("a command may be listed after lastApplied has passed it", async () => {
  const lines = parsed(readFileSync(path("skips-a-command"), "utf8"));
  const listing = (applied: string[]) =>
    checkTraces({ lines: [...lines, { server: "n2", applied }] });
  expect(verdictOf(await listing(["b"]))).toBe("passes");
  expect(verdictOf(await listing(["a"]))).toBe("applied");
});
