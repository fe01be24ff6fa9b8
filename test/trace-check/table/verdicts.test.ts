import { posix } from "node:path";
import { expect, test } from "vitest";
import { listFiles } from "../../../src/support/stamps.ts";
import { ROOT } from "../../../tools/build/prepare.ts";
import { findObjection } from "./objection.ts";
import { findPath, nameRow, readRows } from "./rows.ts";
import { isShort, testRows } from "./verdicts.setup.ts";

const FOLDERS = ["adapters", "docs", "lab", "loggers", "spec", "src", "test", "trace-check"];

testRows(isShort);

test("each stored trace has a row, and each row has a trace", () => {
  const files = FOLDERS.flatMap((folder) => listFiles(ROOT, folder)).filter(
    (file) => /\.(ndjson|jsonl|log)(\.gz)?$/.test(file) && !file.includes("/target/"),
  );
  const paths = new Set(readRows().map(findPath));
  const traces = files.map((file) => (paths.has(posix.dirname(file)) ? posix.dirname(file) : file));
  const advice = "Add a row to test/trace-check/verdicts.tsv: the trace, its options, its truth";
  expect(
    traces.filter((trace) => !paths.has(trace)),
    advice,
  ).toEqual([]);
  expect([...paths].filter((path) => !traces.includes(path))).toEqual([]);
});

test("no row stands twice", () => {
  const names = readRows().map(nameRow);
  expect(names.filter((name, position) => names.indexOf(name) < position)).toEqual([]);
});

test.for([
  { truth: "unsafe", verdict: "", next: "PASSED", isStored: false },
  { truth: "unsafe", verdict: "PASSED", next: "PASSED", isStored: false },
  { truth: "unsafe", verdict: "FAILED", next: "UNCERTIFIED", isStored: false },
  { truth: "unclear", verdict: "NO VERDICT", next: "PASSED", isStored: false },
  { truth: "hidden", verdict: "FAILED", next: "PASSED", isStored: false },
  { truth: "safe", verdict: "PASSED", next: "UNCERTIFIED", isStored: false },
  { truth: "safe", verdict: "NO VERDICT", next: "FAILED", isStored: false },
  { truth: "safe", verdict: "NO VERDICT", next: "PASSED", isStored: true },
  { truth: "unsafe", verdict: "UNCERTIFIED", next: "FAILED", isStored: true },
])("$truth, from $verdict to $next: stored is $isStored", ({ next, isStored, ...stored }) => {
  expect(findObjection(stored, next) === null).toBe(isStored);
});
