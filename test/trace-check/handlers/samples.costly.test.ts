/** How the samples are explained, and that TLC gives them the same verdicts. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FORMATS } from "../../../src/cli/check/arguments.ts";
import { checkPaths } from "../../../trace-check/index.ts";
import { checkTraces } from "../assuming.ts";
import { check } from "../reports/run-check.ts";
import { TLC_MILLISECONDS, tlcForTests } from "../tlc.ts";
import { verdictOf } from "./lines.ts";

const path = (name: string) => join(import.meta.dirname, "samples", name);

const SAMPLES = ["variants", "verdicts"].flatMap((folder) =>
  readdirSync(path(folder)).map(
    (file) => [file.replace(".ndjson", ""), path(`${folder}/${file}`)] as const,
  ),
);

test.each([
  ["other-names.ndjson", /would break OneLeaderPerTerm/],
  ["split-brain", /the same servers/],
  ["id-hides-sender-and-term.ndjson", /there is no call of n3/],
  ["huge-lastLogIndex.ndjson", /:5: .* more than 100,000 entries/],
])("the question on %s says why", async (name, words) => {
  expect(verdictOf(await checkTraces(path(`verdicts/${name}`)))).toMatch(words);
});

test.each([
  ["safe", "passes"],
  ["unsafe", "IsMajority"],
])("with a declared quorum of two, the %s cluster: %s", async (twin, verdict) => {
  const text = readFileSync(path(`variants/17-even-cluster-quorum.${twin}.ndjson`), "utf8");
  expect(verdictOf(await checkTraces({ lines: [text.replace("{", '{"commitQuorum":2,')] }))).toBe(
    verdict,
  );
});

test.each([
  ["commits-too-far", "raised commitIndex to 1, beyond leaderCommit 0", "MayApply"],
  ["follower-sends-heartbeat", "sent AppendEntries as a follower", "became leader"],
  ["erases-an-entry", "erased entry 3", "wrote"],
  ["stays-leader", "stayed leader", "became leader"],
  ["match-index-kept", "A new leader should reset every matchIndex", "bug in Lockstep"],
])("%s is explained by what the trace shows", async (name, right, wrong) => {
  const [failure] = (await checkTraces(path(`verdicts/${name}.ndjson`))).divergences;
  const text = JSON.stringify([failure?.did, failure?.because, failure?.instead]);
  expect(text).toContain(right);
  expect(text).not.toContain(wrong);
});

test("a safe difference is one note with a count, and fails only with --strict", async () => {
  const file = path("verdicts/rejects-repeated-vote.ndjson");
  const twice = await checkTraces([file, { lines: [readFileSync(file, "utf8")] }]);
  expect(twice).toMatchObject({
    passed: true,
    differences: [{ kind: "NeedlessVoteRefusal", file, line: 5, count: 2 }],
  });
  const { exitCode, stdout } = await check("--strict", file);
  expect(exitCode).toBe(1);
  expect(stdout).toContain("costs time");
});

test.each(FORMATS)("a pass says what it rests on with --format %s", async (format) => {
  const { exitCode, stdout, stderr } = await check(
    "--format",
    format,
    path("verdicts/no-state.ndjson"),
  );
  expect(exitCode).toBe(0);
  expect(stdout + stderr).toMatch(
    /(notCompared|not always logged)\W+currentTerm\W+votedFor\W+role\W+log/i,
  );
  expect(stdout + stderr).toMatch(
    /2 servers \(n1, n2\), terms up to 1, 1 leader, 1 committed entry, 0 restarts|"highestTerm": 1/,
  );
  expect(stdout + stderr).toMatch(/n3 logged nothing|they logged no call: n3/);
});

const tlc = tlcForTests();

test("TLC takes the same steps, and fails at the same ones", {
  timeout: TLC_MILLISECONDS,
}, async () => {
  // One size of cluster is one run of TLC.
  const files = SAMPLES.filter(([name]) => !/^(17|22)/.test(name)).map(([, file]) => file);
  const { valid, invalid, malformed } = await checkTraces(files);
  expect(await checkPaths(files, { engine: tlc(), words: new Map() })).toMatchObject({
    valid,
    invalid,
    malformed,
  });
});

test("if TLC disagrees on one trace, that trace is named and the others keep their verdicts", {
  timeout: TLC_MILLISECONDS,
}, async () => {
  const engine = tlc({
    feed: "literals",
    overrides: { KeepsPromise: "Always" },
    definitions: ["Always(s, n) == TRUE"],
  });
  const files = ["erases-an-entry", "two-leaders", "applied-payload"].map((name) =>
    path(`verdicts/${name}.ndjson`),
  );
  const result = await checkPaths(files, { engine, words: new Map() });
  expect(result).toMatchObject({
    valid: 1,
    invalid: 1,
    malformed: [{ file: files[0], isInternal: true }],
  });
});

test.each([{ engine: "tcl" }, { from: "etcd" }])(
  "checkTraces throws for the option %j",
  async (option) => {
    await expect(checkTraces("spec/examples", option as object)).rejects.toThrow(
      "checkTraces takes",
    );
  },
);
