/**
 * `--allow RULE`: the rule is counted, the check continues, and every report warns about the proof.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { HandlerChecker } from "../../../src/check.ts";
import { fieldsOf } from "../../../trace-check/read/files/fields.ts";
import { EXPLAINED_RULES } from "../../../trace-check/report/explain/rules/index.ts";
import { allowableRules } from "../../../trace-check/search/calls/allowable.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { checkTraces } from "../assuming.ts";
import { UNSAFE } from "../clients/cases.ts";
import { check } from "../reports/run-check.ts";
import { TLC_MILLISECONDS } from "../tlc.ts";
import { committed, election, HEADER, LOG, reportOn, verdictOf, vote } from "./lines.ts";

const sample = (name: string) => join(import.meta.dirname, "samples", name);
const samplesIn = (folder: string) =>
  readdirSync(sample(folder)).map((file) => sample(`${folder}/${file}`));

/** Two of four servers commit. Elections need three, so this is safe. */
const HALF = sample("variants/17-even-cluster-quorum.safe.ndjson");
const folder = makeTemporaryFolder();

test.each(["IsMajority", "MayCommit"])("%s is counted, and the check continues", async (rule) => {
  expect(
    await checkTraces([HALF, { lines: [readFileSync(HALF, "utf8")] }], { allow: [rule] }),
  ).toMatchObject({
    passed: true,
    coveredByProof: false,
    allowed: [{ rule, count: 2, first: { file: HALF, line: 9 } }],
  });
});

/** The names of the rules that safe designs are known to break. */
const RULES_OF_SAFE_DESIGNS: readonly string[] = [...EXPLAINED_RULES]
  .filter(([, { safeDesign }]) => safeDesign !== undefined)
  .map(([name]) => name);

test("the failure names the option, and only for a rule that safe designs break", async () => {
  expect((await checkTraces(HALF)).divergences[0]?.allow).toContain("--allow IsMajority");
  expect((await check(HALF)).stdout).toContain("can be safe. --verbose says when.");
  expect((await check(HALF, "--verbose")).stdout).toMatch(/--allow\s+IsMajority/);
  const { divergences } = await checkTraces(sample("verdicts/wrong-success.ndjson"));
  expect(divergences[0]?.allow).toBeNull();
  expect(RULES_OF_SAFE_DESIGNS.filter((rule) => !allowableRules().includes(rule))).toEqual([]);
});

test("another rule, or the same guard under another name, still fails", async () => {
  expect(verdictOf(await checkTraces(HALF, { allow: ["MayElect"] }))).toBe("IsMajority");
  const forgets = (restarted: boolean) => [
    ...committed,
    { server: "n2", restarted, state: { log: [] } },
  ];
  const allow = ["RecoveredLog"];
  expect(verdictOf(await reportOn(forgets(true), {}, { allow }))).toBe("passes");
  expect(verdictOf(await reportOn(forgets(false), {}, { allow }))).toBe("KeepsPromise");
});

test("the header allows a rule for its own trace only", async () => {
  const text = readFileSync(HALF, "utf8").replace("{", '{"allow":["MayCommit"],');
  expect(await checkTraces([{ lines: [text] }, HALF])).toMatchObject({
    valid: 1,
    invalid: 1,
    coveredByProof: false,
  });
});

test("a step trace still fails, and a note says why", async () => {
  const steps = join(import.meta.dirname, "../leads-with-one-of-three.ndjson");
  const { invalid, notes } = await checkTraces(steps, { allow: ["IsMajority"] });
  expect([invalid, notes.some((note) => note.includes("--allow"))]).toEqual([1, true]);
});

test("a rule that is never false leaves the verdict proved", async () => {
  expect(await reportOn(committed, {}, { allow: ["VoteIsFree"] })).toMatchObject({
    passed: true,
    coveredByProof: true,
    allowed: [{ rule: "VoteIsFree", count: 0, first: null }],
  });
});

test("with every rule allowed, the invariant check still finds the harm", async () => {
  const allow = allowableRules();
  const leads = [
    ...election(["n2"]),
    { server: "n1", received: vote("n2"), state: { currentTerm: 1, role: "Leader", log: LOG } },
  ];
  const rival = { server: "n3", state: { currentTerm: 1, votedFor: "n3", role: "Leader" } };
  expect(verdictOf(await reportOn([...leads, rival], {}, { allow }))).toBe("OneLeaderPerTerm");
  const overwrites = {
    server: "n3",
    state: { currentTerm: 2, votedFor: "n3", role: "Leader", log: [{ term: 2 }], commitIndex: 1 },
  };
  expect(verdictOf(await reportOn([...committed, overwrites], {}, { allow }))).toBe(
    "OneEntryPerIndex",
  );
});

test("the name in any report can be allowed, and the line then passes or says why not", async () => {
  const files = ["variants", "verdicts", "corners"].flatMap(samplesIn);
  const notEnabled = (await checkTraces(files)).divergences.filter(
    (it) => it.kind === "notEnabled",
  );
  let passed = 0;
  for (const { file, line, property } of notEnabled) {
    if (!allowableRules().includes(property ?? "")) continue;
    const report = await checkTraces(file, { allow: [property ?? ""] });
    const [next] = report.divergences;
    if (next?.line === line && next.property === property)
      expect(next.allow).toContain("cannot go on");
    else expect(report.allowed[0]?.first?.line, file).toBe(line);
    passed += Number(report.passed);
  }
  expect(notEnabled.filter(({ property }) => !allowableRules().includes(property ?? ""))).toEqual(
    [],
  );
  expect(passed).toBeGreaterThan(notEnabled.length / 3);
});

test.each(["text", "json", "junit", "sarif", "github", "html", "shiviz", "itf"])(
  "--format %s says that the proof does not cover the verdict",
  async (format) => {
    const { exitCode, stdout, stderr } = await check(
      "--format",
      format,
      "--allow",
      "IsMajority",
      HALF,
    );
    expect(exitCode).toBe(0);
    const hasPlace = format !== "shiviz" && format !== "itf";
    expect(hasPlace ? stdout : stderr).toContain("the proof does not cover this verdict");
  },
);

test("a minimal trace keeps the allowed rules, and a journal is not used with other ones", async () => {
  const unsafe = sample("verdicts/two-leaders.ndjson");
  const { stdout } = await check(
    "--json",
    "--allow",
    "MayElect",
    "--minimise",
    "--out",
    folder,
    unsafe,
  );
  const [{ minimal, property }] = JSON.parse(stdout).divergences;
  expect([property, verdictOf(await checkTraces(minimal.file))]).toEqual(
    Array(2).fill("OneLeaderPerTerm"),
  );
  const resume = ["--json", "--resume", join(folder, "journal"), HALF];
  await check("--allow", "MayCommit", ...resume);
  const again = await check("--allow", "MayCommit", ...resume);
  expect(JSON.parse(again.stdout)).toMatchObject({ passed: true, coveredByProof: false });
  await expect(check(...resume)).rejects.toMatchObject({ exitCode: 2 });
});

test.each(["IsMajorty", "OneLeaderPerTerm", "applied", "Receives", ""])(
  "%j cannot be allowed",
  async (rule) => {
    await expect(check("--allow", rule, HALF)).rejects.toMatchObject({ exitCode: 2 });
    await expect(checkTraces(HALF, { allow: [rule] })).rejects.toThrow(TypeError);
    expect(() => new HandlerChecker(HEADER, { allow: [rule] })).toThrow(TypeError);
    expect((await reportOn(committed, { allow: [rule] })).malformed).toMatchObject([{ line: 1 }]);
  },
);

test.each(UNSAFE)("the rule %s for clients can be allowed: %s", async (rule, _, run) => {
  const { allowed, divergences } = await checkTraces(run(), { allow: [rule] });
  const [failure] = divergences;
  expect(failure?.property).not.toBe(rule);
  expect(allowed[0]?.count).toBe(1);
});

test("TLC waives the same guards in the same steps", { timeout: TLC_MILLISECONDS }, async () => {
  // One size of cluster is one run of TLC.
  const samples = ["variants", "verdicts"]
    .flatMap(samplesIn)
    .filter((file) => !/\/(17|22)-/.test(file));
  const ofClients = UNSAFE.map(([, name, run]) => ({ name, lines: run().lines }));
  const files = [
    ...samples,
    ...ofClients.filter(({ lines }) => {
      const { servers } = fieldsOf(lines[0]);
      return Array.isArray(servers) && servers.length === 3;
    }),
  ];
  // Where the guard of an allowed name is false under another name, TLC must not take the step.
  const allow = allowableRules().filter((rule) => !/^(KeepsPromise|EntriesAgree)$/.test(rule));
  const { valid, invalid, malformed, allowed, divergences } = await checkTraces(files, { allow });
  expect(divergences.map(({ property }) => property)).toContain("EntriesAgree");
  expect(allowed.filter(({ count }) => count > 0).length).toBeGreaterThan(8);
  const byTlc = await checkTraces(files, { engine: "tlc", allow });
  expect(byTlc).toMatchObject({ valid, invalid, malformed, allowed });
});
