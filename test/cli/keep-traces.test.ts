/** No option writes over a trace, also if that trace is not among the command's inputs. */
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { expect, test } from "vitest";
import { checkCommand } from "../../src/cli/check/check.ts";
import { exploreCommand } from "../../src/cli/explore/explore.ts";
import { fuzzCommand } from "../../src/cli/fuzz/fuzz.ts";
import { chooseTraceFile, requireNoTrace } from "../../src/cli/keep-traces.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { check } from "../trace-check/reports/run-check.ts";

const folder = makeTemporaryFolder();

const CORRECT = "docs/examples/three-servers.ndjson";
const FAILING = "docs/examples/votes-twice.ndjson";
const TEXT = readFileSync(FAILING, "utf8");
const QUIET = { stdout() {}, stderr() {}, env: process.env, color: false };

function write(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

test.each([
  ["check --certificate", checkCommand, (file: string) => ["--certificate", file, CORRECT]],
  ["check --canonical", checkCommand, (file: string) => ["--canonical", file, CORRECT]],
  ["check --report", checkCommand, (file: string) => [`--report=junit=${file}`, CORRECT]],
  ["explore --out", exploreCommand, (file: string) => ["--out", file, CORRECT]],
  ["fuzz --report", fuzzCommand, (file: string) => [`--report=json=${file}`, "--runs=1"]],
])("%s keeps a trace", async (_, command, listWords) => {
  const file = write("first.ndjson", TEXT);
  await expect(command.run(listWords(file), QUIET)).rejects.toThrow("would overwrite a trace");
  expect(readFileSync(file, "utf8")).toBe(TEXT);
});

test.each([
  ["run.ndjson.gz", gzipSync(TEXT)],
  ["run.log.zst", zstdCompressSync(TEXT)],
  ["run.out", `starting\n${TEXT.replaceAll(/^(?=.)/gm, "INFO ")}`],
  ["windows.txt", Buffer.from(`\ufeff${TEXT}`, "utf16le")],
  ["raft.log.1", TEXT.slice(TEXT.indexOf("\n") + 1)],
  ["etcd.ndjson", '{"event":{"name":"InitState","nid":"1"}}\n'],
])("%s counts as a trace", async (name, content) => {
  await expect(requireNoTrace("--out", write(name, content))).rejects.toThrow("overwrite a trace");
});

test("a job replaces its own outputs, although they quote a trace or are named like one", async () => {
  const outputs = [
    ...["text", "json", "html", "shiviz"].map((it) => `--report=${it}=${join(folder, it)}.log`),
    `--certificate=${write("certificate.ndjson", "")}`,
  ];
  for (const _ of [1, 2]) expect((await check(...outputs, CORRECT, FAILING)).exitCode).toBe(1);
});

test.each([
  ["check --minimise", checkCommand, ["--minimise", FAILING], "docs-examples-votes-twice"],
  ["fuzz", fuzzCommand, ["--runs=1", "--servers=1"], "seed-1"],
  [
    "fuzz --exec",
    fuzzCommand,
    ["--exec=node docs/examples/raft.mjs", "--runs=1", "--servers=1"],
    "seed-1",
  ],
])("%s keeps a trace in the folder of --out", async (_, command, words, stem) => {
  const out = mkdtempSync(join(folder, "out-"));
  writeFileSync(join(out, `${stem}.ndjson`), TEXT);
  await command.run([...words, "--out", out], QUIET);
  expect(readFileSync(join(out, `${stem}.ndjson`), "utf8")).toBe(TEXT);
  expect(readdirSync(out).sort()).toEqual([`${stem}-2.ndjson`, `${stem}.ndjson`]);
});

test("a trace replaces only itself, or an earlier one of the same command", () => {
  const traceOf = (replay: string, line: string) => `${JSON.stringify({ replay })}\n${line}\n`;
  const stem = join(folder, "Lease");
  const file = write("Lease.ndjson", traceOf("model Lease.cfg", "before the edit"));
  expect(chooseTraceFile(stem, traceOf("model Lease.cfg", "after the edit"))).toBe(file);
  expect(chooseTraceFile(stem, traceOf("model other/Lease.cfg", ""))).toBe(`${stem}-2.ndjson`);

  write("Lease.ndjson", TEXT);
  expect(chooseTraceFile(stem, TEXT)).toBe(file);
  expect(chooseTraceFile(stem, `${TEXT}{}\n`)).toBe(`${stem}-2.ndjson`);
});
