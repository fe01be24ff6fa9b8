/** The size of a report, as a user gets it in a pipe or in a narrow terminal. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { describeOffence } from "../../../trace-check/report/explain/offences.ts";
import { CLIENT_RULES, SAFE_RULES } from "../../../trace-check/report/explain/rules/safe-rules.ts";
import { OUTCOME_PROPERTIES } from "../../../trace-check/violations/invariants/violation.ts";
import { WIRE_RULES } from "../../../trace-check/violations/wire/rules.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { saveFiles } from "../suite/traces.ts";

const readExample = (name: string) => readFileSync(`docs/examples/${name}.ndjson`, "utf8");

async function check(args: readonly string[], { columns = "", cwd = "." } = {}) {
  const env = { ...process.env, LOCKSTEP_COLUMNS: columns };
  const { stdout } = await lockstepAgain(["check", ...args], { env, ...(cwd !== "." && { cwd }) });
  return stdout.trimEnd().split("\n");
}

const listWider = (lines: readonly string[], columns: number) =>
  lines.filter(({ length }) => length > columns);

test.each([
  ["three-servers", 6],
  ["one-write", 6],
  ["votes-twice", 14],
])("the report on %s has at most %i lines", async (name, most) => {
  const file = `docs/examples/${name}.ndjson`;
  const lines = await check([file]);
  expect(lines.length).toBeLessThanOrEqual(most);
  expect(listWider(lines, 100)).toEqual([]);
  expect(listWider(await check([file], { columns: "80" }), 80)).toEqual([]);
});

test("100 traces with four causes get 40 lines, with a count for each cause", async () => {
  const names = ["votes-twice", "wire-old-disk", "old-reply", "without-log", "three-servers"];
  const files = Array.from({ length: 100 }, (_, at) => [
    `traces/test-${at}.ndjson`,
    readExample(names[at % names.length] ?? ""),
  ]);
  const lines = await check(["traces"], { cwd: saveFiles(Object.fromEntries(files)) });
  expect(lines.length).toBeLessThanOrEqual(40);
  expect(listWider(lines, 100)).toEqual([]);
  expect(lines.filter((it) => /^ {2}where .*\(and 19 more traces\)$/.test(it))).toHaveLength(4);
  expect(lines).toContain("did not see: members");
  expect(lines.at(-1)).toMatch(/^FAILED: 100 traces, 60 failed, 20 no verdict, 20 passed/);
});

test("90 traces with seven causes get 40 lines, and each cause stands once with its advice", async () => {
  const causes = {
    IsMajority: "spec/counterexamples/ForgetHoldersOf.ndjson",
    VoteIsFree: "docs/examples/two-leaders.ndjson",
    KeepsPromise: "docs/examples/wire-old-disk.ndjson",
    lateStart: "docs/examples/begins-late.ndjson",
    shortenedLog: "docs/examples/wire-behind-its-end.ndjson",
    fallenTerm: "test/trace-check/assumptions/samples/fallenTerm.ndjson",
    uncheckedHeartbeat: "test/trace-check/assumptions/samples/uncheckedHeartbeat.ndjson",
  };
  const traces = Object.values(causes);
  const files = Array.from({ length: 90 }, (_, at) => [
    `traces/test-${at}.ndjson`,
    readFileSync(traces[at % traces.length] ?? "", "utf8"),
  ]);

  const lines = await check(["traces"], { cwd: saveFiles(Object.fromEntries(files)) });

  expect(lines.length).toBeLessThanOrEqual(40);
  const entries = lines
    .join("\n")
    .split(/^(?=FAILED {2}|NO VERDICT {2}|assumed: |no certificate: |seen: )/m);
  for (const cause of Object.keys(causes)) {
    const own = entries.filter((entry) => entry.replace(/^ {2}at stake .*/m, "").includes(cause));
    expect(own, cause).toEqual([expect.stringMatching(/instead|to do/)]);
  }
  expect(entries.find((it) => it.includes("lateStart"))).toMatch(/at stake .*IsMajority/);
});

test("the example of a cause is one with harm, if there is one", async () => {
  const files = { "a.ndjson": readExample("votes-twice"), "b.ndjson": readExample("two-leaders") };
  const [headline, where] = await check(["."], { cwd: saveFiles(files) });
  expect([headline, where]).toEqual([
    "FAILED  n2 voted twice in term 1 (VoteIsFree); harm seen",
    "  where      b.ndjson:5 (and 1 more trace)",
  ]);
});

test("two bugs that break one rule get an entry each", async () => {
  const files = ["HoldersOf", "IsMajority"].map((it) => `spec/counterexamples/Forget${it}.ndjson`);
  const text = (await check(files)).join("\n");
  expect(text).toContain("committed an entry without a quorum (IsMajority)");
  expect(text).toContain("became leader without enough votes (IsMajority)");
});

test("one of many causes still says that the Raft may be right", async () => {
  const files = ["votes-twice", "wire-old-disk", "two-leaders", "old-reply"];
  const lines = await check(files.map((name) => `docs/examples/${name}.ndjson`));
  // The second vote has caused harm.
  expect(lines.filter((it) => it.startsWith("  or  "))).toEqual([
    expect.stringContaining("It may be a slip in the logging or a safe design."),
    expect.stringContaining("It may be a slip in the logging."),
  ]);
});

test("a path with commas, and the user's own command, are never broken", async () => {
  const path =
    "traces/five servers, one slow disk, restarts of the leader/second try, with snapshots/a.ndjson";
  const replay =
    "./gradlew :raft-core:test --tests org.example.raft.ReplicationTest.restarts -Dseed=4711";
  const text = readExample("wire-votes-twice").replace("{", `{"replay":"${replay}",`);
  const cwd = saveFiles({ [path]: text });
  for (const flags of [[], ["--verbose"]]) {
    const lines = await check(["traces", ...flags], { cwd, columns: "60" });
    for (const whole of [path, replay]) expect(lines.join("\n")).toContain(whole);
  }
});

test("a path with blanks is never broken", async () => {
  const cwd = saveFiles({ "my test runs/of the night/a.ndjson": readExample("begins-late") });
  for (let columns = 40; columns <= 80; columns += 8) {
    const text = (await check(["./my test runs/"], { cwd, columns: `${columns}` })).join("\n");
    expect(text).toMatch(/missing,\s+my test runs\/of the night\/a\.ndjson:2/);
  }
});

test.each([
  ["votes-twice", /"voteGranted":true\}\](?=.*"n3")/, '"voteGranted":false}]', /changed its vote/],
  ["three-servers", /1(,"success".*?"currentTerm":)1(.*\n)[\s\S]*/, "2$012$02", /the wrong term/],
])("the first line is true of %s with a change of %s", async (name, find, replacement, words) => {
  const cwd = saveFiles({ "a.ndjson": readExample(name).replace(find, replacement) });
  const [headline] = await check(["a.ndjson"], { cwd });
  expect(headline).toMatch(/^FAILED/);
  expect(headline).toMatch(words);
});

test("a narrow terminal changes no document", async () => {
  for (const format of ["json", "junit", "sarif", "shiviz", "github"]) {
    const args = ["--format", format, "docs/examples/old-reply.ndjson"];
    const [narrow, wide] = [await check(args, { columns: "40" }), await check(args)].map((lines) =>
      lines.filter((line) => !line.includes("eventsPerSecond")),
    );
    expect(narrow, format).toEqual(wide);
  }
});

test("each rule has words for the first line of a failure", () => {
  const ofSpec: { name: string }[] = JSON.parse(readFileSync("spec/data/rules.json", "utf8")).rules;
  const others = { ...SAFE_RULES, ...CLIENT_RULES, ...WIRE_RULES, ...OUTCOME_PROPERTIES };
  const step = { action: "Timeout", state: null, received: null };
  const names = [...ofSpec.map(({ name }) => name), ...Object.keys(others)];
  expect(names.filter((name) => describeOffence(name, step) === undefined)).toEqual([]);
});

test.each([[[]], [["--verbose"]]])(
  "with %j, a missing certificate has a command that runs",
  async (flags) => {
    const renamed = readExample("three-servers").replaceAll('"commitIndex"', '"commit"');
    const cwd = saveFiles({ "a.ndjson": renamed });
    const args = ["a.ndjson", "--read", "state.commitIndex=comit", ...flags];
    const text = (await check(args, { cwd, columns: "0" })).join("\n");
    expect(text).toMatch(/^no certificate: .*then run: (npx lockstep|node \S+) check /m);
  },
);
