import { expect, test } from "vitest";
import { logsHtml } from "../../../trace-check/report/formats/html-tables.ts";
import { lockstepAgain } from "../../cli/program.ts";

const LONG = Array.from({ length: 100 }, () => ({ term: 1, command: "a" }));

test("marks the entries that differ, and shows only their neighbours", () => {
  const html = logsHtml(
    [
      ["s1", LONG],
      ["s2", LONG.with(49, { term: 1, command: "<b>" })],
    ],
    { mayLag: true },
  );
  expect(html).toContain("first differ at index 50");
  expect(html?.match(/<mark>.*?<\/mark>/g)).toEqual([
    "<mark>term 1 <code>a</code></mark>",
    "<mark>term 1 <code>&lt;b&gt;</code></mark>",
  ]);
  expect(html?.match(/<td>/g)).toHaveLength(14);
});

test("a shorter log differs from the spec's, but not from another server's", () => {
  const logs = [
    ["one", LONG],
    ["other", LONG.slice(1)],
  ] as const;
  expect(logsHtml(logs, { mayLag: false })).toContain("first differ at index 100");
  expect(logsHtml(logs, { mayLag: true })).toBeNull();
});

async function reportOn(trace: string): Promise<string> {
  return (await lockstepAgain(["check", "--engine", "compiled", "--format", "html", trace])).stdout;
}

test("the report of a wrong log has the marks", async () => {
  const trace = "spec/counterexamples/ForgetLogBeforeConflict.ndjson";
  expect(await reportOn(trace)).toMatch(
    /first differ at index 1.*By the spec.*<mark>term 2.*In the trace.*<mark>term 1/,
  );
});

test("the report of an erased entry has the log before and after the call", async () => {
  const trace = "test/trace-check/handlers/samples/corners/snapshot-goes-back.unsafe.ndjson";
  expect(await reportOn(trace)).toMatch(
    /first differ at index 2.* before<.*<mark>term 1.* after<.*<mark>none/,
  );
});
