/** Traces as people log and save them. They are read as intended, or rejected with a remedy. */

import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { constants, gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { FORMATS } from "../../../src/cli/check/arguments.ts";
import { traceText } from "../../../src/trace/writer.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { byHandler } from "../handlers/by-handler.ts";
import { check, divergingTrace, valid } from "../reports/run-check.ts";

const TRACES = join(import.meta.dirname, "samples");
const folder = makeTemporaryFolder();

function save(name: string, content: string | Uint8Array): string {
  const file = join(folder, name);
  writeFileSync(file, content);
  return file;
}

async function reportOf(...args: readonly string[]) {
  return JSON.parse((await check("--json", ...args)).stdout);
}

describe("a correct Raft whose logger writes", () => {
  test.each([
    ["a-time-in-each-event", /ignored, because they are not in the format: time$/],
    ["commands-as-objects", /read as intended: commands that are not strings$/],
    ["replies-by-their-own-names", /read as intended: "AppendEntriesReply" for Append/],
    ["the-whole-log-each-time", /read as intended: whole logs$/],
    ["commit-inside-the-response", /events that are several steps of the spec were taken apart/],
    ["leader-inside-the-vote-response", /events that are several steps .* were taken apart/],
    ["broadcast-as-one-event", null],
    ["server-names-as-numbers", null],
  ])("%s is valid, with at most one notice", async (name, notice) => {
    const report = await reportOf(join(TRACES, `${name}.ndjson`));
    expect(report).toMatchObject({ valid: 1, invalid: 0, malformed: [] });
    expect(report.notes).toEqual(notice === null ? [] : [expect.stringMatching(notice)]);
  });

  test.each([
    [
      "apply-logged-before-its-handler",
      25,
      /logged too early\. .* line 26/,
      /^Log it after line 26/,
    ],
    ["restart-not-logged", 47, /^Did n1 restart here\?/, /log that: a Restart before this line/],
    ["one-id-for-all-vote-requests", 3, /message to n1 has the id of the one to n2/, /n3:1:1/],
  ])("%s gets advice on logging, and the Raft is not blamed", async (name, line, why, instead) => {
    const { divergences } = await reportOf(join(TRACES, `${name}.ndjson`));
    expect(divergences).toMatchObject([
      {
        line,
        because: [{ name: "the logging", facts: expect.stringMatching(why) }],
        instead: expect.stringMatching(instead),
        looksLike: [],
        hints: [],
      },
    ]);
  });
});

const STEPS = traceText(valid.header, valid.events);
const CALLS = byHandler(valid, true).text;

function eachLine(text: string, change: (line: string) => string): string {
  return text
    .trimEnd()
    .split("\n")
    .map((line) => `${change(line)}\n`)
    .join("");
}

const SAVED: readonly (readonly [string, (text: string) => string | Uint8Array])[] = [
  ["with a byte-order mark", (text) => `\uFEFF${text}`],
  ["with the line ends of Windows", (text) => text.replaceAll("\n", "\r\n")],
  ["with blank lines", (text) => text.replaceAll("\n", "\n\n")],
  ["without the last line end", (text) => text.trimEnd()],
  ["in UTF-16", (text) => Buffer.from(`\uFEFF${text}`, "utf16le")],
  ["compressed", (text) => gzipSync(text)],
  ["behind a logger's prefix", (text) => eachLine(text, (line) => `12:00:01 INFO [raft] ${line}`)],
  ["among other lines of a log", (text) => `12:00:01 INFO ${text}12:00:02 INFO stopping\n`],
];

describe.each([
  ["of steps", STEPS],
  ["by handler", CALLS],
])("a trace %s", (form, text) => {
  test.each(SAVED)("is read %s", async (how, save_) => {
    const report = await reportOf(save(`${form} ${how}`.replaceAll(/\W/g, "-"), save_(text)));
    expect(report).toMatchObject({ valid: 1, malformed: [], events: valid.events.length });
  });

  test("is checked up to a last line that is cut off", async () => {
    const lines = text.trimEnd().split("\n");
    const torn = `${lines.slice(0, 50).join("\n")}\n${lines[50]?.slice(0, 40)}`;
    const report = await reportOf(save(`torn-${form.replace(" ", "-")}.ndjson`, torn));
    expect(report).toMatchObject({ valid: 1, malformed: [] });
    expect(report.notes).toEqual([expect.stringMatching(/:51: the last line is cut off/)]);
  });
});

test("a last line that is cut off hides no divergence before it", async () => {
  const trace = await divergingTrace();
  for (const text of [traceText(trace.header, trace.events), byHandler(trace).text]) {
    const { exitCode, stdout } = await check(save("torn.ndjson", `${text}{"server":"n1","se`));
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/^FAILED /);
  }
});

test.each([
  ["an integer as a string", '"seq":1,', '"seq":"1",'],
  ["a field in another spelling", '"currentTerm":', '"current_term":'],
])("in a step trace, it reads %s", async (_, written, otherwise) => {
  const report = await reportOf(save("otherwise.ndjson", STEPS.replaceAll(written, otherwise)));
  // The header names the variables in the format's own spelling.
  expect(report).toMatchObject({ valid: 1, malformed: [] });
});

test.each([
  ["a field that is there twice", '"seq":1,', '"seq":1,"seq":1,', /seq: the field is there twice/],
  [
    "a variable outside of changed",
    '"changed":{',
    '"role":"Leader","changed":{',
    /belong into changed/,
  ],
  ["a misspelt field", '"changed":{', '"chnaged":{', /Did you mean changed/],
])("%s is invalid", async (_, written, otherwise, problem) => {
  const report = await reportOf(save("refused.ndjson", STEPS.replace(written, otherwise)));
  expect(report.malformed).toEqual([
    expect.objectContaining({ line: 2, message: expect.stringMatching(problem) }),
  ]);
});

test("in a folder, traces of other names are read, and the other files counted", async () => {
  const inside = mkdtempSync(join(folder, "names-"));
  writeFileSync(join(inside, "a.ndjson"), STEPS);
  writeFileSync(join(inside, "b.jsonl"), STEPS);
  writeFileSync(
    join(inside, "c.log"),
    eachLine(CALLS, (line) => `INFO ${line}`),
  );
  writeFileSync(join(inside, "d.ndjson.gz"), gzipSync(STEPS));
  writeFileSync(join(inside, "server.log"), "INFO started\n");
  const report = await reportOf(inside);
  expect(report).toMatchObject({ traces: 4, valid: 4, malformed: [] });
  expect(report.notes).toEqual([
    `${inside}: 1 file not read, because of the name or without the header of a trace: server.log`,
  ]);
});

describe("a handler trace", () => {
  test("is linted", async () => {
    const { exitCode, stdout } = await check("--lint", save("calls.ndjson", CALLS));
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/ events of the right form, 0 errors, 0 warnings/);
  });

  test("is checked once with --resume", async () => {
    const file = save("resumed.ndjson", CALLS);
    const journal = join(folder, "journal");
    const first = await reportOf("--resume", journal, file);
    const again = await check("--json", "--resume", journal, file);
    expect(JSON.parse(again.stdout)).toEqual(first);
    expect(again.stderr).toContain("checked 1 of 1 file");
  });

  test("leaves a trace that diverges in the same way with --minimise", async () => {
    const file = save("minimised.ndjson", byHandler(await divergingTrace()).text);
    const [{ minimal, kind, action }] = (
      await reportOf("--minimise", "--out", join(folder, "minimal"), file)
    ).divergences;
    const least = await reportOf(minimal.file);
    expect(least.divergences).toMatchObject([{ kind, action }]);
    expect(readFileSync(minimal.file, "utf8")).toContain('"lockstep-raft-handlers"');
  });
});

describe("a compressed trace keeps", () => {
  const compressed = (text: string | Buffer) => reportOf(save("kept.ndjson.gz", gzipSync(text)));

  test("its voters", async () => {
    const text = readFileSync(new URL("../../../spec/examples/members.ndjson", import.meta.url));
    expect(await compressed(text)).toMatchObject({ valid: 1, notes: [] });
  });

  test("the states in which its servers begin", async () => {
    const initial = { n1: { currentTerm: 3, log: [1, []] } } as const;
    const header = {
      ...valid.header,
      servers: ["n1"],
      variables: ["currentTerm"],
      initial,
    } as const;
    const event = { server: "n1", seq: 1, action: "Timeout", changed: { currentTerm: 4 } } as const;
    expect(await compressed(traceText(header, [event]))).toMatchObject({ valid: 1, notes: [] });
  });

  test("what was applied", async () => {
    const events = valid.events.map((event) =>
      event.action === "Apply" ? { ...event, applied: ["not in the log"] } : event,
    );
    const { divergences } = await compressed(traceText(valid.header, events));
    expect(divergences).toMatchObject([{ property: "applied" }]);
  });
});

describe("a compressed file that was not closed", () => {
  const unclosed = (text: string) =>
    save("unclosed.ndjson.gz", gzipSync(text, { finishFlush: constants.Z_SYNC_FLUSH }));
  const NOTE = "unclosed.ndjson.gz: the compressed file is incomplete";

  test.each(FORMATS)("is named once with --format %s", async (format) => {
    const { exitCode, stdout, stderr } = await check("--format", format, unclosed(STEPS));
    expect(exitCode).toBe(0);
    expect((stdout + stderr).split(NOTE)).toHaveLength(2);
  });

  test("is named as the reason why a trace has no calls", async () => {
    const { malformed } = await reportOf(unclosed(CALLS.slice(0, CALLS.indexOf("\n") + 1)));
    expect(malformed).toMatchObject([{ message: expect.stringContaining(NOTE) }]);
  });
});
