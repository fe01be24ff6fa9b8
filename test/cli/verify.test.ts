import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { committed, filesOf, HEADER } from "../trace-check/handlers/lines.ts";
import { check } from "../trace-check/reports/run-check.ts";
import { certificate, certificateOf, folder, trace, verify, write } from "./verify.setup.ts";

test("the certificate that check writes is accepted, also after the trace has moved", async () => {
  const moved = join(folder, "moved.ndjson");
  copyFileSync(trace, moved);
  expect(await verify(moved, certificate)).toEqual({
    exitCode: 0,
    text: expect.stringMatching(
      /^CERTIFIED {2}\S+moved.ndjson: \d+ steps of SafeRaft; \d+ of \d+ values unread\n$/,
    ),
  });
});

test("it does not fit a trace in which a follower has another command", async () => {
  const lines = readFileSync(trace, "utf8").split("\n");
  const changed = join(folder, "changed.ndjson");
  writeFileSync(
    changed,
    lines.with(4, lines[4]?.replaceAll("set x 2", "set x 9") ?? "").join("\n"),
  );
  const { exitCode, text } = await verify("--json", changed, certificate);
  expect(exitCode).toBe(1);
  expect(JSON.parse(text)).toMatchObject({
    certified: false,
    traces: [{ certified: false, line: 5 }],
  });
});

test("one file has the certificates of several executions, and each execution needs one", async () => {
  mkdirSync(join(folder, "all"));
  for (const [position, { lines }] of filesOf([HEADER, ...committed]).entries())
    write(`all/${position}.ndjson`, lines);
  write("all/short.ndjson", [HEADER, ...committed.slice(0, 3)]);
  const all = await certificateOf("all", join(folder, "all"));
  expect((await verify(join(folder, "all"), all)).text.match(/^CERTIFIED/gm)).toHaveLength(2);
  write("all/shorter.ndjson", [HEADER, ...committed.slice(0, 2)]);
  expect(await verify(join(folder, "all"), all)).toEqual({
    exitCode: 1,
    text: expect.stringContaining("shorter.ndjson:1  the file has no certificate"),
  });
});

test("it prints the table of names, and the kernel applies only that table", async () => {
  const spelled = join(folder, "spelled.ndjson");
  writeFileSync(spelled, readFileSync(trace, "utf8").replaceAll("votedFor", "voted_for"));
  const own = await certificateOf("spelled", spelled);
  expect((await verify(spelled, own)).text).toContain("read as votedFor: the state voted_for");
  expect((await verify(spelled, certificate)).text).toContain("does not say what voted_for");
});

test.each([
  ["is empty", () => "", 2, "it has no certificate"],
  ["is cut inside a line", (text: string) => text.slice(0, -4), 2, "the line is not JSON"],
  [
    "is a trace",
    () => readFileSync(trace, "utf8"),
    2,
    "neither the header of a certificate nor a move",
  ],
  [
    "has another version",
    (text: string) => text.replace('"version":2', '"version":3'),
    2,
    "only versions 1 and 2",
  ],
  [
    "is huge",
    (text: string) => text + `["${"x".repeat(1000)}"]\n`.repeat(11_000),
    2,
    "far longer than its trace",
  ],
  [
    "has very many steps",
    (text: string) => text + '["StepDown",3]\n'.repeat(210_000),
    1,
    "far longer than its trace",
  ],
  [
    "has no start",
    (text: string) => text.replace('"start"', '"other"'),
    1,
    "the certificate is damaged",
  ],
  [
    "begins with a huge log",
    (text: string) => text.replace('"committed":[]', '"committed":[[1,2000000000]]'),
    1,
    "a log begins with more than",
  ],
])("a certificate that %s gets a clear error", async (_, change, exitCode, problem) => {
  const damaged = join(folder, "damaged.certificate");
  writeFileSync(damaged, change(readFileSync(certificate, "utf8")));
  expect(await verify(trace, damaged)).toEqual({
    exitCode,
    text: expect.stringContaining(problem),
  });
});

test.each([
  ["a missing certificate", () => [trace, join(folder, "none")], "none"],
  ["a missing trace", () => [join(folder, "none.ndjson"), certificate], "none.ndjson"],
  ["one path", () => [trace], "name a trace and its certificate"],
  ["a step trace", () => ["spec/examples", certificate], "is its own certificate"],
])("%s is bad input", async (_, args, problem) => {
  expect(await verify(...args())).toEqual({ exitCode: 2, text: expect.stringContaining(problem) });
});

test("check says that it has not given a wire trace to TLC", async () => {
  const wire = "test/peers/recorded/hashicorp-wire.ndjson.gz";
  const note = "TLC has not checked the wire traces";
  expect((await check(wire, "--engine", "tlc")).stdout).toContain(note);
  expect((await check(wire)).stdout).not.toContain(note);
});

test("a certificate that assumes a past needs --late-start again", async () => {
  const late = join(import.meta.dirname, "../../docs/examples/wire-begins-late.ndjson");
  const own = await certificateOf("late", "--late-start", late);
  expect(await verify(late, own)).toEqual({
    exitCode: 1,
    text: expect.stringContaining("needs --late-start"),
  });
  expect(await verify("--late-start", late, own)).toEqual({
    exitCode: 0,
    text: expect.stringContaining("assumed: a safe start"),
  });
});
