/** Each sample has its verdict, by the compiled spec and by TLC. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { FORMATS } from "../../../src/cli/check/arguments.ts";
import { checkPaths } from "../../../trace-check/index.ts";
import { check } from "../reports/run-check.ts";
import { TLC_MILLISECONDS, tlcForTests } from "../tlc.ts";
import { verdictOf } from "./lines.ts";

const path = (name: string) => join(import.meta.dirname, "samples", name);

/** The line and the rule. All other samples pass, or are in MALFORMED. */
const FAILURES: Readonly<Record<string, string>> = {
  "01-reply-of-figure-2.unsafe": "7 PreviousEntryExists",
  "02-candidate-gives-up.unsafe": "5 VoteIsFree",
  "03-commit-index-on-disk.unsafe": "9 IsCommitted",
  "04-smaller-leader-commit.unsafe": "9 IsMajority",
  "05-follower-commits-later.unsafe": "9 IsCommitted",
  "06-sticky-leader.unsafe": "10 TermIsLarger",
  "07-answers-with-commit-index.unsafe": "11 AcknowledgedIndex",
  "08-takes-a-part.unsafe": "7 AcknowledgedIndex",
  "09-term-from-pre-vote.unsafe": "6 VoteIsFree",
  "11-entries-kept-behind-snapshot.unsafe": "9 sent",
  "12-snapshot-ahead-of-compaction.unsafe": "9 IsMajority",
  "13-snapshot-in-parts.unsafe": "10 AcknowledgedIndex",
  "16-snapshot-without-last-applied.unsafe": "6 MayCompact",
  "17-even-cluster-quorum.safe": "9 IsMajority",
  "17-even-cluster-quorum.unsafe": "9 IsMajority",
  "18-match-index-goes-back.unsafe": "11 IsMajority",
  "20-cuts-at-rejection.unsafe": "10 EntriesAgree",
  "21-leader-writes-late.unsafe": "8 RecoveredLog",
  "28-lost-term-hidden.unsafe": "8 RecoveredCurrentTerm",
  "applied-uncommitted": "5 MayApply",
  "applied-without-lastApplied": "8 applied",
  banner: "7 log",
  "big-integer": "6 log",
  "commits-too-far": "6 CommitIndexWithin",
  "entry-op-key-value": "6 log",
  "entry-payload": "6 log",
  "erased-entry-comes-back": "12 RecoveredLog",
  "erases-an-entry": "7 EntriesAgree",
  "follower-sends-heartbeat": "7 FollowersIssueNoRequests",
  "match-index-kept": "11 MatchIndexIsTrue",
  "matchIndex-kept": "10 MatchIndexIsTrue",
  "snapshot-wrong-term": "9 snapshotTerm",
  "stays-leader": "6 RoleInLargerTerm",
  "string-or-number": "6 log",
  "two-leaders": "7 IsMajority",
  "wrong-success": "6 PreviousEntryExists",
};

const MALFORMED: Readonly<Record<string, RegExp>> = {
  "other-names": /would break OneLeaderPerTerm/,
  "split-brain": /the same servers/,
  "id-hides-sender-and-term": /there is no call of n3/,
  "huge-lastLogIndex": /:5: .* more than 100,000 entries/,
};

const SAMPLES = ["variants", "verdicts"].flatMap((folder) =>
  readdirSync(path(folder)).map(
    (file) => [file.replace(".ndjson", ""), path(`${folder}/${file}`)] as const,
  ),
);

test.each(SAMPLES)("%s", async (name, file) => {
  const report = await checkTraces(file);
  const [failure] = report.divergences;
  expect(failure && `${failure.line} ${failure.property}`).toBe(FAILURES[name]);
  if (failure === undefined) expect(verdictOf(report)).toMatch(MALFORMED[name] ?? "passes");
  if (name.endsWith(".unsafe")) expect(report.invalid).toBe(1);
  expect(JSON.stringify(failure ?? "")).not.toContain("undefined");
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

test.each(readdirSync(path("corners")))("%s", async (name) => {
  const { valid, invalid, malformed } = await checkTraces(path(`corners/${name}`));
  expect([valid, invalid]).toEqual(
    [".safe", ".unsafe"].map((label) => Number(name.includes(label))),
  );
  expect(malformed.filter(({ isInternal }) => isInternal)).toEqual([]);
});

test("all runs of unchanged raft-rs pass", async () => {
  expect(await checkTraces(path("raft-rs"))).toMatchObject({ passed: true, valid: 21 });
});

test.each([
  ["commits-too-far", "raised commitIndex to 1, beyond leaderCommit 0", "MayApply"],
  ["follower-sends-heartbeat", "sent AppendEntries as a follower", "became leader"],
  ["erases-an-entry", "erased entry 3", "wrote"],
  ["stays-leader", "stayed leader", "became leader"],
  ["match-index-kept", "A new leader should reset every matchIndex", "fault of Lockstep"],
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
  expect(stdout + stderr).toContain("they logged no call: n3");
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
