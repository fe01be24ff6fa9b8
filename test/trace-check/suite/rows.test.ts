import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { assertCertified, checkTraces } from "../../../trace-check/index.ts";
import { check, valid } from "../reports/run-check.ts";
import { entry, Script } from "../wire/script.ts";
import { commitEarly, good, quiet, saveFiles, toText, voteTwice } from "./traces.ts";

test("each trace has one row, whose name has no line number", async () => {
  const [header, ...lines] = good().lines;
  const ofServer = (name: string) =>
    toText({ lines: [{ ...header, execution: "e" }, ...lines.filter((it) => it.server === name)] });
  const folder = saveFiles({
    "a.ndjson": toText(good()) + toText(voteTwice()) + toText(quiet()),
    "b.ndjson": toText({
      lines: [header, ...[7, 8].flatMap((group) => lines.map((it) => ({ ...it, group })))],
    }),
    "c1.ndjson": ofServer("n1"),
    "c2.ndjson": ofServer("n2"),
    "d.ndjson": "{",
  });
  const { rows } = await checkTraces(folder);
  expect(rows.map(({ name, verdict }) => `${relative(folder, name)} ${verdict}`)).toEqual([
    "a.ndjson PASSED",
    "a.ndjson#2 FAILED",
    "a.ndjson#3 NOTHING TO CHECK",
    "b.ndjson@7 PASSED",
    "b.ndjson@8 PASSED",
    "c1.ndjson PASSED",
    "d.ndjson NO VERDICT",
  ]);

  const junit = (await check("--format=junit", folder)).stdout;
  expect(junit).toContain('tests="7" failures="2" errors="0" skipped="1"');
  const html = (await check("--format=html", folder)).stdout;
  for (const { name } of rows) {
    expect(junit).toContain(`name="${name}"`);
    expect(html).toContain(`<code>${name}</code>`);
  }
  const resumed = await check("--json", `--resume=${join(saveFiles({}), "journal")}`, folder);
  expect(JSON.parse(resumed.stdout).rows).toEqual(rows);
});

test("the text explains each cause once, and --verbose names each red trace", async () => {
  const folder = saveFiles({
    "a.ndjson": voteTwice(),
    "b.ndjson": commitEarly(),
    "c.ndjson": voteTwice(),
  });
  const { stdout } = await check(folder);
  expect(stdout).toMatch(/\(VoteIsFree\).*\n.*a\.ndjson:\d+ \(and 1 more trace\)/);
  expect(stdout.match(/why not/g)).toHaveLength(2);
  const verbose = (await check("--verbose", folder)).stdout;
  expect(verbose).toMatch(/2 failed {2}VoteIsFree\n.*a\.ndjson.*\n.*c\.ndjson/);
  expect(verbose.match(/why not/g)).toHaveLength(3);
});

test("invalid traces are one cause if the same must be done about them", async () => {
  const header = `${JSON.stringify(new Script().lines[0])}\n`;
  const folder = saveFiles({
    "a.ndjson": `${header}{"server":n1}\n{}\n`,
    "b.ndjson": `${header}{"server":"n1",,}\n{}\n`,
    "c.ndjson": `${header}[]\n{}\n`,
  });
  const { stdout } = await check(folder, join(folder, "one"), join(folder, "other"));
  expect(stdout).toMatch(/a\.ndjson:2 \(and 1 more trace\)/);
  expect(stdout).toMatch(/c\.ndjson:2\n/);
  expect(stdout).toContain("1 more input with this error");
});

const withLine = (line: object) => ({ lines: [...new Script().lines, { server: "n1", ...line }] });

test.for([
  ["one server", quiet()],
  ["only a pre-vote", withLine({ sent: { type: "PreVoteRequest", to: "n2", term: 1 } })],
  ["no calls", new Script("123", { format: "lockstep-raft-handlers" })],
  ["no steps", { lines: [valid.header] }],
] as const)("a trace with %s is no pass, and no failure", async ([, trace]) => {
  expect(await checkTraces([good(), trace])).toMatchObject({
    accepted: true,
    traces: 1,
    certifiedTraces: 1,
    rows: [{}, { verdict: "NOTHING TO CHECK" }],
  });
  expect((await check(saveFiles({ "a.ndjson": toText(trace) }))).exitCode).toBe(2);
});

test.for([
  ["an unknown type", withLine({ sent: { type: "Ballot", to: "n2", era: 1 } })],
  ["an unknown field", withLine({ blob: "AAEC" })],
  ["a command that is applied without a quorum", new Script().apply(1, 1, "a")],
  ["two commands at one index", quiet().restart(1).apply(1, 1, "b")],
  [
    "lost lines",
    {
      lines: [
        ...withLine({ seq: 1, restarted: true }).lines,
        { server: "n1", seq: 9, restarted: true },
      ],
    },
  ],
] as const)("a trace with %s is not quiet", async ([, trace]) => {
  expect((await checkTraces([good(), trace])).accepted).toBe(false);
});

test("assertCertified rejects with the command's text", async () => {
  await expect(assertCertified(good())).resolves.toMatchObject({ certified: true });
  for (const trace of [commitEarly(), voteTwice(), quiet(), "{"]) {
    const folder = saveFiles({ "a.ndjson": trace });
    const { stdout } = await check(folder);
    await expect(assertCertified(folder)).rejects.toEqual(new Error(stdout));
  }
});

test("a question about names is asked once, and a quiet trace does not spoil the proposal", async () => {
  const text = toText(good().copy(1, "2", 1, [1, 1], [entry(1, "b")]))
    .replaceAll("prevLogIndex", "prev_index")
    .replaceAll("prevLogTerm", "prev_term");
  const folder = saveFiles({ "a.ndjson": text, "b.ndjson": text, "c.ndjson": quiet() });
  const { stdout } = await check(folder);
  expect(stdout).toMatch(/^no certificate: .*\(and 1 more trace\): some names are only guessed/m);
  expect(stdout).toContain("--write-mapping raft.mapping");
  expect(stdout).not.toContain("TODO");

  await check("--write-mapping", join(folder, "mapping"), folder);
  expect(readFileSync(join(folder, "mapping"), "utf8")).not.toContain("does not pass");
});
