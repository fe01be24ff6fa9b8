/** Nothing is green beside lines of a trace that were not read. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { zipOf } from "../../src/support/zip.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { check } from "./reports/run-check.ts";

const readLines = (name: string) =>
  readFileSync(`docs/examples/${name}.ndjson`, "utf8").trimEnd().split("\n");
const CORRECT = readLines("three-servers");
const VOTES_TWICE = readLines("wire-votes-twice");

const toText = (lines: readonly string[], write = (line: string) => line) =>
  lines.map((line) => `${write(line)}\n`).join("");
const toUtf16 = (text: string) => Buffer.from(`\ufeff${text}`, "utf16le");

/** A new folder with a correct trace, and this file. */
function makeFolder(name: string, content: string | Uint8Array): string {
  const folder = makeTemporaryFolder();
  writeFileSync(join(folder, "correct.ndjson"), toText(CORRECT));
  writeFileSync(join(folder, name), content);
  return folder;
}

const checkBeside = (name: string, content: string | Uint8Array) =>
  check(makeFolder(name, content));

describe.each(["run.log", "run.jsonl", "run.txt", "run.ndjson"])("%s", (name) => {
  test.each([
    ["a place in the source", (line: string) => `13:00 INFO ${line} (raft.py:12)`],
    ["fields", (line: string) => `${line} node=1 file="raft.go"`],
    ["a color", (line: string) => `\x1b[32m${line}\x1b[0m`],
  ])("is read with %s behind each line", async (_, write) => {
    expect((await checkBeside(name, toText(VOTES_TWICE, write))).stdout).toContain("FAILED");
    expect((await checkBeside(name, toText(CORRECT, write))).exitCode).toBe(0);
  });

  test.each([
    ["a second object", toText(VOTES_TWICE, (line) => `INFO ${line} {"node":1}`)],
    ["Python's quotes", toText(VOTES_TWICE, (line) => line.replaceAll('"', "'"))],
    ["CSV's quotes", toText(VOTES_TWICE, (line) => `1,"${line.replaceAll('"', '""')}"`)],
    ["no newline", VOTES_TWICE.join("")],
    ["a list", `[${VOTES_TWICE}]\n`],
    ["indented JSON", toText(VOTES_TWICE, (line) => JSON.stringify(JSON.parse(line), null, 1))],
    ["zstd", zstdCompressSync(toText(VOTES_TWICE))],
    ["zip", zipOf(new Map([["run", toText(VOTES_TWICE)]]))],
    ["gzip twice", gzipSync(gzipSync(toText(VOTES_TWICE)))],
  ])("is red with %s", async (_, content) => {
    expect((await checkBeside(name, content)).exitCode).not.toBe(0);
  });
});

test.each([
  ["server.log", 'INFO started with {"port":1} in 3 ms\n'],
  ["notes.txt", `Begin each file with ${CORRECT[0]} and a newline.\nThat is all.\n`],
  ["test_raft.py", `import json\nLINES = [\n${toText(VOTES_TWICE, (line) => `  '${line}',`)}]\n`],
  ["snapshot", zstdCompressSync("a state")],
  ["run.log.disabled", toText(VOTES_TWICE, (line) => `${line} {}`)],
  ["banner.log", `started with {"port":1} in 3 ms\n${toText(CORRECT)}`],
])("%s only looks like an unread trace", async (name, content) => {
  expect((await checkBeside(name, content)).exitCode).toBe(0);
});

describe("the end of a trace", () => {
  const [first, last] = [toText(VOTES_TWICE.slice(0, -1)), VOTES_TWICE.at(-1) ?? ""];
  const join = (...parts: (string | Uint8Array)[]) =>
    Buffer.concat(parts.map((it) => Buffer.from(it)));

  test.each([
    ["in UTF-8 behind UTF-16", join(toUtf16(first), `${last}\n`), "goes on in UTF-8"],
    ["in UTF-8 behind UTF-16BE", join(toUtf16(first).swap16(), last), "goes on in UTF-8"],
    ["in UTF-16 behind UTF-8", join(first, toUtf16(last)), "UTF-16"],
    ["with two objects in its line", `${first}${last}\r${last}`, "NO VERDICT"],
    ["behind zeros", join(gzipSync(first), "\0\0", gzipSync(last)), "zeros come before"],
  ])("is not left out %s", async (_, content, error) => {
    const { exitCode, stdout } = await checkBeside("run.ndjson", content);
    expect([exitCode, stdout.replace(/\s+/g, " ")]).toEqual([2, expect.stringContaining(error)]);
  });

  test.each([
    ["behind an inner object", '{"server":"n1","sent":{"to":"n2"},"sta'],
    ["inside a text with braces", '{"server":"n1","note":"}} and'],
    ["inside a character", Buffer.from('{"server":"é').subarray(0, -1)],
  ])("may be cut off %s", async (_, end) => {
    const { exitCode, stdout } = await checkBeside("run.ndjson", join(toText(CORRECT), end));
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining("cut off")]);
  });

  test("in UTF-16 may have Chinese commands, and be cut off", async () => {
    const text = `${toText(CORRECT).replaceAll("x=1", "设置一个新的数值")}{"server":"设置一个`;
    expect((await checkBeside("run.ndjson", toUtf16(text))).exitCode).toBe(0);
  });
});

test("a link to a folder is red only if it hides a trace", async () => {
  const folder = makeFolder("empty.txt", "");
  mkdirSync(join(folder, "run-1"));
  writeFileSync(join(folder, "run-1", "run.ndjson"), toText(CORRECT));
  symlinkSync(join(folder, "run-1"), join(folder, "latest"), "junction");
  expect((await check(folder)).exitCode).toBe(0);

  const elsewhere = makeFolder("empty.txt", "");
  symlinkSync(elsewhere, join(folder, "more"), "junction");
  expect((await check(folder)).stdout).toContain("unreadTrace");
  expect((await check(folder, elsewhere)).exitCode).toBe(0);
});

describe("a state without a commit index", () => {
  type State = { currentTerm: number; commitIndex?: number; log: unknown[] };

  /** @param add gives the further fields of a state */
  function checkWith(add: (state: State, line: number) => object, ...options: string[]) {
    const lines = CORRECT.map((text, line) => {
      const { applied: _, state, ...rest } = JSON.parse(text);
      if (state === undefined) return JSON.stringify(rest);
      return JSON.stringify({
        ...rest,
        state: { ...state, commitIndex: undefined, ...add(state, line) },
      });
    });
    return check(...options, join(makeFolder("run.ndjson", toText(lines)), "run.ndjson"));
  }
  const early = ({ commitIndex }: State, line: number) => ({
    chosen: line === 5 ? 1 : commitIndex,
  });

  test("gets a question if an unknown number would commit too early", async () => {
    const { exitCode, stdout } = await checkWith(early);
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining("state.commitIndex=chosen")]);
    expect((await checkWith(early, "--read=state.commitIndex=chosen")).stdout).toContain("FAILED");
    expect((await checkWith(early, "--read=state.ignore=chosen")).exitCode).toBe(0);
  });

  test.each([
    ["a right commit index", ({ commitIndex }: State) => commitIndex],
    ["a setting", () => 1],
    ["the term", ({ currentTerm }: State) => currentTerm],
    ["the length of the log", ({ log }: State) => log.length],
    ["a time", (_: State, line: number) => 150 + line],
  ])("passes with %s under an unknown name", async (_, read) => {
    expect((await checkWith((...at) => ({ zork: read(...at) }))).exitCode).toBe(0);
  });
});

test.each([
  ["--mapping", "state.ignore=zork\r\n"],
  ["--expect", "*.ndjson VoteIsFree\r\n"],
])("a file of %s in two encodings gets an error that names them", async (option, line) => {
  const [utf8, utf16] = [Buffer.from(line), Buffer.from(line, "utf16le")];
  for (const parts of [
    [utf8, utf16],
    [toUtf16(line), utf8],
  ]) {
    const folder = makeFolder("settings", Buffer.concat(parts));
    await expect(check(option, join(folder, "settings"), folder)).rejects.toThrow(
      /:2: this line is in UTF/,
    );
  }
});

test("a term above the limit is called too large", async () => {
  const text = toText(VOTES_TWICE).replace('"term":1', '"term":2147483648');
  expect((await checkBeside("run.ndjson", text)).stdout).toContain("2147483648 is too large");
});

test("a newline in a value ends no line of the report for ShiViz", async () => {
  const ofClient = (chaos: object) => JSON.stringify({ server: "n1", chaos });
  const id = "one\ntwo";
  const seen = [{ inspect: id }, { answered: id, state: ["never proposed"] }].map(ofClient);
  const text = toText([...VOTES_TWICE.slice(0, 4), ...seen]);
  const { stdout } = await check("--format=shiviz", makeFolder("run.ndjson", text));
  expect(stdout).toContain("one\\u000atwo");
});
