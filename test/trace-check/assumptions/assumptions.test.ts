/**
 * Each sample has the lines that a safe design and a bug both write. Its twin is the same run of the
 * paper's Raft.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { FORMATS } from "../../../src/cli/check/arguments.ts";
import { certificateLines } from "../../../src/cli/fuzz/certificates.ts";
import {
  certifyRun,
  joinCertificates,
} from "../../../src/fuzz/targets/adapter/search/certified-runs.ts";
import { verifyFiles } from "../../../trace-check/run/verify-files.ts";
import { ASSUMPTIONS } from "../../../trace-check/verdict/assumptions.ts";
import { KNOWN_FAULTS } from "../../../trace-check/verdict/known-faults.ts";
import { QUESTIONS } from "../../../trace-check/verdict/questions.ts";
import { NEXT_STEPS } from "../../../trace-check/verdict/uncertified.ts";
import { check } from "../reports/run-check.ts";
import { good, saveFiles, toText, voteTwice } from "../suite/traces.ts";

const NAMES = Object.keys(ASSUMPTIONS);
const locate = (name: string) => join(import.meta.dirname, "samples", `${name}.ndjson`);
const read = (name: string) => readFileSync(locate(name), "utf8");

test.for(NAMES.filter((name) => name !== "unreadTrace"))(
  "%s is red, green by its own name, and named by verify",
  async (name) => {
    const file = locate(name);
    const isGreenWith = async (names: readonly string[]) =>
      (await checkTraces(file, { expect: `* ${names.join()} # ours` })).accepted;
    expect(await isGreenWith([name])).toBe(true);
    expect(await isGreenWith(["unexplainedLine", ...NAMES.filter((it) => it !== name)])).toBe(
      false,
    );
    expect(await checkTraces(locate(`${name}.twin`))).toMatchObject({ certified: true });

    expect(await checkTraces(file)).toMatchObject({ accepted: false, passed: false });
    const others = NAMES.filter((it) => it !== name);
    expect(await checkTraces(file, { allow: others })).toMatchObject({ accepted: false });

    const certificate = join(saveFiles({}), "certificate");
    const { exitCode, stdout } = await check(`--allow=${name}`, "--certificate", certificate, file);
    expect(exitCode).toBe(0);
    expect(stdout).toContain(`assumed: ${name} in ${file}:`);
    expect(stdout).not.toContain("no action needed");
    expect(await verifyFiles([{ file }], { file: certificate })).toMatchObject([
      { assumptions: [{ name }] },
    ]);
  },
);

test.for(FORMATS)("the format %s names an assumption and its bug", async (format) => {
  const { stdout, stderr } = await check("--format", format, locate("fallenTerm"));
  expect((stdout + stderr).replaceAll(/\s+/g, " ")).toContain(ASSUMPTIONS.fallenTerm.bug);
});

test.for([
  { name: "other.jsonl.xz", content: Uint8Array.of(0xfd, 0x37, 0x7a, 0x58, 0x5a, 0), exitCode: 1 },
  { name: "test.out", content: `starting\n${toText(voteTwice())}`, exitCode: 1 },
  { name: "bad.ndjson.disabled", content: toText(voteTwice()), exitCode: 0 },
  { name: "server.log", content: "started\n", exitCode: 0 },
])("the unread $name gives $exitCode", async ({ name, content, exitCode }) => {
  const folder = saveFiles({ "good.ndjson": toText(good()), [name]: content });
  const resume = ["--resume", join(saveFiles({}), "journal")];
  expect(await check("--allow=unreadTrace", folder)).toMatchObject({ exitCode: 0 });
  expect(await check(folder)).toMatchObject({ exitCode });
  expect(await check(...resume, folder)).toMatchObject({ exitCode });
  const expected = await checkTraces(folder, { expect: `${name} unreadTrace # none` });
  expect(expected.accepted).toBe(true);
});

test("a missing certificate is red, and a declared late start is not", async () => {
  const exitWith = async (...args: string[]) => (await check(...args)).exitCode;
  expect(await exitWith("docs/examples/wire-behind-its-end.ndjson")).toBe(1);
  expect(await exitWith("--late-start", "docs/examples/wire-begins-late.ndjson")).toBe(0);
});

test("an expectation for one trace leaves the same assumption red in another", async () => {
  const folder = saveFiles({ "a.ndjson": read("fallenTerm"), "b.ndjson": read("fallenTerm") });
  const { rows } = await checkTraces(folder, { expect: "a fallenTerm # known" });
  expect(rows.map(({ accepted }) => accepted)).toEqual([true, false]);
});

test("a report with an expected failure still has the limits of its passes", async () => {
  const folder = saveFiles({
    "a.ndjson": read("fallenTerm"),
    "b.ndjson": toText(voteTwice()),
    "expected.txt": "b FAILED # on purpose\na fallenTerm # ours",
  });
  const { exitCode, stdout } = await check("--expect", join(folder, "expected.txt"), folder);
  expect(exitCode).toBe(0);
  for (const label of ["assumed", "did not see", "tested"])
    expect(`\n${stdout}`).toContain(`\n${label}`);
});

test("a fuzzer's report names an assumption once", async () => {
  const one = await certifyRun({ file: locate("fallenTerm") }, ["fallenTerm"]);
  const certificates = joinCertificates(one, one);
  expect(certificateLines({ runs: 2, certificates, allowed: [] })).toEqual([
    "certified 2 of 2 runs tried",
    expect.stringMatching(/^assumed: fallenTerm in \S+:12: /),
  ]);
});

test("no assumption has the name of another cause", () => {
  const others = { ...NEXT_STEPS, ...KNOWN_FAULTS, ...QUESTIONS };
  expect(NAMES.filter((name) => name in others)).toEqual([]);
});
