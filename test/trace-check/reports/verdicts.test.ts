/** PASSED, UNCERTIFIED and NO VERDICT, in each report. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import {
  type CheckResult,
  checkPaths,
  createCompiledEngine,
  isCertified,
  Tally,
  textReport,
} from "../../../trace-check/index.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { committed, HEADER, leading } from "../handlers/lines.ts";
import { check, valid, write } from "./run-check.ts";

const folder = makeTemporaryFolder();

function saved(name: string, calls: readonly object[]): string {
  const lines = [HEADER, ...calls].map((line) => `${JSON.stringify(line)}\n`);
  writeFileSync(join(folder, name), lines.join(""));
  return join(folder, name);
}

/** Each server has a line, so nothing is unread. */
const whole = [...committed, { server: "n3" }];
const good = saved("good.ndjson", whole);
/** Its line 6 commits without a majority. */
const alone = saved("alone.ndjson", [
  ...leading,
  { server: "n1", state: { role: "Leader", commitIndex: 3 } },
]);
const ALLOW = "--allow=IsMajority";
const linesOf = (text: string) => text.trimEnd().split("\n");

function resultOf(...parts: readonly Partial<CheckResult>[]): CheckResult {
  const tally = new Tally("compiled");
  for (const part of parts) tally.add({ traces: 1, ...part });
  return tally.result();
}

describe("PASSED", () => {
  test("says the verdict, what it means, and what was seen", async () => {
    const { exitCode, stdout, stderr } = await check(good);
    // On a busy machine, it has time to report its progress.
    expect([exitCode, stderr.replace(/^checked .*\n/gm, "")]).toEqual([0, ""]);
    expect(linesOf(stdout)).toEqual([
      expect.stringMatching(/^PASSED: 1 trace, certified; \d+ events$/),
      expect.stringMatching(/^means: .* proved safe, explains every line/),
      expect.stringMatching(/^seen: .* 1 leader, 3 committed entries/),
      "did not see: applied commands, members",
    ]);
  });

  test("counts a field that nothing compares, in the text and in JSON", async () => {
    const file = saved(
      "extra.ndjson",
      whole.map((call) => ({ ...call, weather: "fine" })),
    );
    const count = whole.length;
    const { unread } = await checkTraces(file);
    expect(unread).toContainEqual({ kind: expect.stringContaining("weather"), count });
    expect((await check(file)).stdout).toMatch(/^note .*: weather\. That is fine, unless/m);
    expect((await check(file, "--verbose")).stdout).toMatch(
      new RegExp(`^unread: .*weather.* \\(${count}\\).*; no action needed, unless a field`, "m"),
    );
  });

  test("asks for no action if each trace of a correct Raft has such unread values", () => {
    const unread = ["rejections", "commitIndex below its limit"].map((kind) => ({
      kind,
      count: 1,
    }));
    const result = resultOf({ certifiedTraces: 1, values: 9, unread });
    expect(textReport(result)).not.toContain("unread");
    expect(textReport(result, undefined, true)).toMatch(
      /^unread: 2 of 9 values: .*; no action needed$/m,
    );
  });

  const unread = Array.from({ length: 30 }, (_, count) => ({
    kind: `k${count}`,
    count: count + 1,
  }));
  const crowded = resultOf({
    certifiedTraces: 1,
    values: 1000,
    unread,
    readAs: [{ place: "state", logged: "voted_for", name: "votedFor" }],
    notes: ["first", "second", "third\nPASSED", "fourth", "fifth"].map((text) => ({
      kind: text,
      text,
    })),
    allowed: [{ rule: "IsMajority", count: 0, first: null }],
  });

  test("stays short however much there is to say, and counts what it leaves out", () => {
    expect(linesOf(textReport(crowded)).slice(3)).toEqual([
      "unread: k29, k28 and 28 more. A bug could hide there",
      expect.stringMatching(/^little was seen/),
      "note  first",
      "note  second",
      "note  third\\u000aPASSED",
      "note  --verbose has 2 more kinds of note",
      "allowed: IsMajority was never false",
    ]);
  });

  test("leaves out nothing with --verbose", async () => {
    const text = textReport(crowded, undefined, true);
    for (const part of [" 1  k0\n", "note  third", "IsMajority was never false"])
      expect(text).toContain(part);
    expect(text).toMatch(/^ {2}voted_for +votedFor +state$/m);
    expect((await check(good, "--verbose")).stdout).toMatch(/^ {2}BecomeLeader +1$/m);
  });
});

describe("nothing is certified by default", () => {
  test("a trace that was not counted as certified makes the result UNCERTIFIED", () => {
    expect(isCertified(resultOf({ certifiedTraces: 1 }))).toBe(true);
    expect(isCertified(resultOf())).toBe(false);
    expect(textReport(resultOf({ certifiedTraces: 1 }, {}))).toMatch(/^UNCERTIFIED: 1 of 2 traces/);
  });

  test("nor is a trace whose certificate was not sought", async () => {
    const options = { engine: createCompiledEngine(), skipsCertificates: true };
    expect(await checkPaths([good], options)).toMatchObject({ valid: 1, certifiedTraces: 0 });
  });

  test("nor a result with a failure or a malformed trace beside a certified one", async () => {
    for (const other of [alone, join(folder, "missing")])
      expect(await checkTraces([good, other])).toMatchObject({
        certified: false,
        certifiedTraces: 1,
      });
  });
});

describe("UNCERTIFIED", () => {
  test("names the line and the reason, and is green for an allowed rule", async () => {
    const { exitCode, stdout } = await check(good, alone, ALLOW);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^UNCERTIFIED: 1 of 2 traces;/);
    expect(stdout).toContain(`no certificate: ${alone}:6: IsMajority is false`);
    expect(stdout).not.toMatch(/PASSED|FAILED/);
  });

  test("is the same in the library", async () => {
    const allow = ["IsMajority"];
    const uncertified = [{ trace: alone, file: alone, line: 6 }];
    const report = await checkTraces([good, alone], { allow });
    expect(report).toMatchObject({ passed: true, certified: false, uncertified });
    const unused = await checkTraces(good, { allow });
    expect(unused).toMatchObject({ passed: true, certified: true, uncertified: [] });
  });

  test.each([
    ["junit", /skipped="1".*alone\.ndjson">\s+<skipped message="uncertified: IsMajority/s],
    ["github", /^::warning file=.*alone\.ndjson,line=6,title=no certificate::UNCERTIFIED/],
    ["markdown", /^## lockstep check: UNCERTIFIED.*### No certificate.*alone\.ndjson:6 {2}IsM/s],
    ["sarif", /"ruleId": "uncertified",\s+"ruleIndex": \d+,\s+"level": "warning".*"startLine": 6/s],
    ["html", /<h1><span class="open".*UNCERTIFIED.*<h3>UNCERTIFIED.*alone\.ndjson:6: IsM/s],
  ])("is on its line in %s", async (format, pattern) => {
    expect((await check(good, alone, ALLOW, "--format", format)).stdout).toMatch(pattern);
  });

  test("stays when a check is resumed", async () => {
    const args = [good, alone, ALLOW, "--verbose", "--resume", join(folder, "journal")];
    const first = await check(...args);
    expect(first.stdout).toMatch(/^UNCERTIFIED: 1 of 2 traces;.*unread in 1 certified trace/s);
    expect((await check(...args)).stdout).toBe(first.stdout);
  });
});

test("bad input is not a failure of a Raft", async () => {
  const missing = join(folder, "missing");
  expect(linesOf((await check(missing)).stdout).at(-1)).toBe(
    "NO VERDICT: 1 input cannot be checked",
  );
  const { exitCode, stdout } = await check(good, missing);
  expect(exitCode).toBe(2);
  expect(linesOf(stdout).at(-1)).toMatch(/^NO VERDICT: 1 input .*; 1 other trace breaks no rule/);
});

describe("--certificate", () => {
  const file = join(folder, "out", "certificate");

  test("writes the certificates of the certified traces, one after the other", async () => {
    const other = saved("other.ndjson", leading);
    const textOf = async (...args: readonly string[]) => {
      expect((await check(...args, "--certificate", file)).exitCode).toBe(0);
      return readFileSync(file, "utf8");
    };
    const [one, two] = [await textOf(good), await textOf(other)];
    expect(linesOf(one).map((line) => JSON.parse(line)).length).toBeGreaterThan(1);
    expect(await textOf(good, alone, other, ALLOW)).toBe(one + two);
  });

  test("says that a step trace needs none", async () => {
    const steps = await write(join(folder, "steps.ndjson"), valid);
    expect((await check(steps, "--certificate", file)).stdout).toContain("its own certificate");
  });

  test.each([
    ["would overwrite a trace", ["--certificate", good]],
    ["--resume keeps no certificates", ["--certificate", file, "--resume", join(folder, "unused")]],
    ["both name", ["--certificate", file, `--report=json=${file}`]],
    ["of --certificate", ["--certificate", folder]],
    ["--lint checks no step", ["--certificate", file, "--lint"]],
  ])("is invalid with the error: %s", async (message, args) => {
    await expect(check(good, ...args)).rejects.toThrow(message);
    expect(existsSync(join(folder, "unused"))).toBe(false);
  });
});
