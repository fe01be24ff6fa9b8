/** For every way to fail, the exit code and all reports agree, and none gives orders to a CI runner. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { SaxesParser } from "saxes";
import { expect, test } from "vitest";
import { FORMATS } from "../../../src/cli/check/arguments.ts";
import { COMMANDS } from "../../../src/cli/commands.ts";
import { dispatch } from "../../../src/cli/dispatch.ts";
import { REPORT_FORMATS } from "../../../src/cli/fuzz/options.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { append, committed, HEADER, leading, vote } from "../../trace-check/handlers/lines.ts";
import { ROOT } from "../program.ts";
import { commandsIn } from "./runner.ts";

const folder = makeTemporaryFolder();

const ORDERS = "\n  ::add-mask::a \r::error::b ##[group]c \u0085::warning::d ``` <b>\u001b[31m";
const isReport = new Ajv2020({ allowUnionTypes: true }).compile(
  JSON.parse(readFileSync(join(ROOT, "spec", "report.schema.json"), "utf8")),
);

let files = 0;

function saved(text: string, name = `${++files}.ndjson`): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

function trace(calls: readonly object[], header: object = {}, name?: string): string {
  const lines = [{ ...HEADER, ...header }, ...calls].map((line) => `${JSON.stringify(line)}\n`);
  return saved(lines.join(""), name);
}

async function lockstep(args: readonly string[]) {
  const output = { stdout: "", stderr: "" };
  const into = (stream: keyof typeof output) => (text: string) => {
    output[stream] += text;
  };
  // Without Java.
  const io = {
    stdout: into("stdout"),
    stderr: into("stderr"),
    env: { PATH: folder },
    color: false,
  };
  return { exitCode: await dispatch(args, COMMANDS, io), ...output };
}

/** The one verdict that a text has; undefined if it has none, or both. */
function saysPassed(text: string, passed: RegExp, failed: RegExp): boolean | undefined {
  return passed.test(text) === failed.test(text) ? undefined : passed.test(text);
}

/** The verdicts that go with the exit code 0, and those that go with any other. */
const PASSES = "(PASSED|UNCERTIFIED(:|  )(?!.*cause is not accepted))";
const FAILS = "(FAILED|NO VERDICT|UNCERTIFIED.*cause is not accepted)";

const byWords = (text: string, start = "^") =>
  saysPassed(text, new RegExp(start + PASSES, "m"), new RegExp(start + FAILS, "m"));

/** Whether a report says that all has passed, as the program that reads it would see it. */
const READERS: Readonly<Record<string, (text: string) => boolean | undefined>> = {
  text: byWords,
  json: (text) => {
    const report = JSON.parse(text);
    if (!("report" in report)) return report.verdict === "holds" && !report.certificates.isMissing;
    const { passed } = report;
    expect(isReport(report), JSON.stringify(isReport.errors)).toBe(true);
    return passed;
  },
  junit: (text) => {
    new SaxesParser().write(text).close();
    expect(text).toContain(`failures="${text.split("<failure ").length - 1}"`);
    return !text.includes("<failure ");
  },
  github: (text) => {
    const hasErrors = commandsIn(text).some(({ name }) => name === "error");
    return byWords(text) === !hasErrors ? !hasErrors : undefined;
  },
  markdown: (text) => byWords(text, "^## lockstep \\w+: "),
  sarif: (text) =>
    JSON.parse(text).runs[0].results.every(({ level }: { level: string }) => level !== "error"),
  html: (text) => new RegExp(`<h1>(<span class="(good|open)"|lockstep fuzz: ${PASSES})`).test(text),
};

/** These hold events and no verdict. If one is on standard output, standard error has the verdict. */
const EVENT_FORMATS = ["shiviz", "itf"];

async function expectAgreement(args: readonly string[], formats: readonly string[], code: number) {
  const inFiles = formats.filter((format) => !EVENT_FORMATS.includes(format));
  const fileOf = (format: string) => join(folder, "reports", format);
  const reports = inFiles.map((format) => `--report=${format}=${fileOf(format)}`);
  const { exitCode, stdout, stderr } = await lockstep([...args, "--format=github", ...reports]);
  expect(exitCode, stderr).toBe(code);
  expect(commandsIn(stderr)).toEqual([]);
  expect(stdout).toBe(readFileSync(fileOf("github"), "utf8"));
  const texts = Object.fromEntries(inFiles.map((it) => [it, readFileSync(fileOf(it), "utf8")]));
  for (const [format, text] of Object.entries(texts)) {
    expect(READERS[format]?.(text), `${format}:\n${text}`).toBe(code === 0);
    // Our own annotations have a title.
    const orders = commandsIn(text).filter(({ properties }) => !properties.title);
    expect(orders, format).toEqual([]);
  }
  return texts;
}

const valid = trace(committed);
const commitsAlone = [...leading, { server: "n1", state: { role: "Leader", commitIndex: 3 } }];
const notEnabled = trace(commitsAlone);
const steps = readFileSync(join(ROOT, "spec", "examples", "election.ndjson"), "utf8");
const entry = { term: 1, command: `${"x".repeat(50)} ${ORDERS} ${"::error::long_".repeat(9)}` };
const changesEntry = [
  ...committed,
  { server: "n1", sent: [append("n2", 3, [entry])], state: { role: "Leader", log: [4, [entry]] } },
  {
    server: "n2",
    received: append("n2", 3, [entry]),
    state: { log: [4, [{ ...entry, command: "y" }]] },
  },
];
const applies = (server: string, command: string) => ({ server, applied: [command], state: {} });
const skipsOwnVote = [
  { ...leading[0], state: { currentTerm: 1, votedFor: null, role: "Candidate", log: [] } },
];
mkdirSync(join(folder, "empty"));

test.each<[string, number, ...string[]]>([
  ["a pass", 0, valid],
  ["a pass of steps", 0, saved(steps)],
  ["a pass with an allowed rule", 0, notEnabled, "--allow=IsMajority"],
  ["a missing certificate", 1, valid, "docs/examples/wire-behind-its-end.ndjson"],
  ["a step that is not allowed", 1, notEnabled],
  ["another result, with orders in a command", 1, trace(changesEntry)],
  [
    "a message that nobody sent",
    1,
    trace([
      ...committed,
      { server: "n1", received: { ...vote("n2"), term: 9 }, state: {} },
      { server: "n2", state: {} },
    ]),
  ],
  [
    "a wrong outcome",
    1,
    trace([...committed, applies("n1", "never proposed"), applies("n2", "other")]),
  ],
  ["a divergence of steps", 1, saved(steps.replace('"currentTerm":1', '"currentTerm":7'))],
  ["a difference under --strict", 1, trace(skipsOwnVote), "--strict"],
  ["missing coverage", 1, valid, "--require-coverage"],
  ["missing coverage, resumed", 1, valid, "--require-coverage", `--resume=${folder}/journal`],
  ["a divergence beside a malformed trace", 1, notEnabled, saved("{}\n")],
  [
    "orders in names",
    1,
    trace(commitsAlone, { group: ORDERS, replay: ORDERS }, `${ORDERS}.ndjson`),
  ],
  ["a malformed trace beside a valid one", 2, valid, saved(`${ORDERS}\n`)],
  ["a missing path", 2, valid, join(folder, ORDERS)],
  ["a folder without traces", 2, join(folder, "empty")],
  ["a journal that is none", 2, valid, `--resume=${saved("text\n")}`],
  ["no Java for TLC", 3, valid, "--engine=tlc"],
])("check: %s", async (_, code, ...args) => {
  await expectAgreement(["check", ...args], FORMATS, code);
  const { exitCode, stdout, stderr } = await lockstep(["check", ...args]);
  expect({ exitCode, orders: commandsIn(stdout + stderr) }).toEqual({ exitCode: code, orders: [] });
  expect(byWords(stdout) === true).toBe(code === 0);
  for (const format of EVENT_FORMATS) {
    const events = await lockstep(["check", ...args, `--format=${format}`]);
    expect(events.exitCode === 0, format).toBe(code === 0);
    expect(byWords(events.stderr) === true, format).toBe(code === 0);
    expect(commandsIn(events.stdout + events.stderr), format).toEqual([]);
  }
});

test("check: a second trace for a report in the itf format", async () => {
  const itf = `--report=itf=${join(folder, "itf")}`;
  await expectAgreement(["check", valid, trace(committed), itf], FORMATS, 2);
});

test("check: every report names the rule and the group, and JSON keeps the user's text", async () => {
  const file = trace(commitsAlone, { group: "shard ##[7]" });
  const { json = "", ...others } = await expectAgreement(["check", file], FORMATS, 1);
  expect(JSON.parse(json).divergences).toMatchObject([{ group: "shard ##[7]", line: 6 }]);
  for (const [format, text] of Object.entries(others)) {
    expect(text, format).toMatch(/(in|of) group shard /);
    expect(text, format).toContain("IsMajority");
  }
});

const MISBEHAVING = `"${process.execPath}" "${join(ROOT, "test/fuzz/adapter/misbehaving.mjs")}"`;
const THROWS = saved(
  `while read -r line; do case $line in
  *'"start"'*) echo '{"state":{"currentTerm":0,"votedFor":null,"role":"Follower","log":[],"commitIndex":0}}' ;;
  *) printf '%s\\n' '${JSON.stringify({ error: ORDERS })}' ;;
  esac; done`,
  "throws.sh",
);

test.each<[string, number, string, string, ...string[]]>([
  ["a pass", 0, MISBEHAVING, "1"],
  ["a step that is not allowed", 1, MISBEHAVING, "3"],
  ["an exception with orders in it", 1, `/bin/sh "${THROWS}"`, "3"],
  ["an adapter that does not start", 2, "printf '::error::a\\n##[group]b' >&2", "3"],
])("fuzz --exec: %s", async (_, code, command, servers, ...more) => {
  const args = ["--exec", command, "--runs=1", "--servers", servers, "--out", join(folder, "out")];
  await expectAgreement(["fuzz", ...args, ...more], REPORT_FORMATS, code);
});
