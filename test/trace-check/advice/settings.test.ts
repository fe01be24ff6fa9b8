/** The advice names the setting that helps, and proposes no expectation in its place. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type CheckTracesOptions, checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { check } from "../reports/run-check.ts";
import { good, saveFiles, toText, voteTwice } from "../suite/traces.ts";
import { EMPTY, entry, names, Script } from "../wire/script.ts";

const findSample = (name: string) => join(import.meta.dirname, "samples", name);

async function checkOne(trace: Parameters<typeof checkTraces>[0], options?: CheckTracesOptions) {
  const report = await checkTraces(trace, { ...options });
  const [row] = report.rows;
  return { ...row, setting: row?.causes[0]?.setting, next: report.uncertified[0]?.next };
}

async function writeMapping(folder: string): Promise<string> {
  const file = join(saveFiles({}), "raft.mapping");
  await check("--write-mapping", file, folder);
  return readFileSync(file, "utf8");
}

/** The leader sends one entry twice. */
const resend = (first: Line, second: Line) =>
  new Script()
    .elect(1, "23", 1)
    .copy(1, "2", 1, EMPTY, [{ term: 1, command: "x", ...first }])
    .copy(1, "3", 1, EMPTY, [{ term: 1, command: "x", ...second }]);

const withFlags = () =>
  resend({ dirty: true, sent: false, op: 1 }, { dirty: false, sent: true, op: 1 });

/** The state machine skips the first of three entries. */
const skipFirst = (...kinds: readonly string[]) =>
  new Script()
    .elect(1, "23", 1)
    .copy(
      1,
      "23",
      1,
      EMPTY,
      kinds.map((kind, at) => ({ term: 1, command: `c${at + 1}`, kind })),
    )
    .commit(1, 1, [3, 1])
    .apply(1, 2, "c2")
    .apply(1, 3, "c3");

const commitBy = (followers: string) =>
  new Script("1234")
    .elect(1, "234", 1)
    .copy(1, followers, 1, EMPTY, [entry(1)])
    .commit(1, 1, [1, 1]);

test.for([
  { script: withFlags(), setting: "entry.ignore=dirty,sent", step: "add % to the mapping" },
  {
    script: skipFirst("start", "user", "user"),
    setting: "entry.empty=kind=start",
    step: "add --read '%'",
  },
])("$setting is advised, left to fill in, and helps", async ({ script, setting, step }) => {
  const folder = saveFiles({ "a.ndjson": script });
  const row = await checkOne(folder);
  expect(row).toMatchObject({ setting, accepted: false });
  expect(row.entry).toBeUndefined();
  expect((await check(folder)).stdout.replace(/\s+/g, " ")).toContain(step.replace("%", setting));

  const [left, ...right] = setting.split("=");
  expect(await writeMapping(folder)).toMatch(new RegExp(`^${left}=\\? .*${right.join("=")}`, "m"));
  expect(await checkOne(folder, { read: [setting] })).toMatchObject({ verdict: "PASSED" });
});

test.for([
  { bug: "two commands at one index", script: resend({ dirty: true }, { command: "y" }) },
  { bug: "a skipped command of a kind that is applied", script: skipFirst("user", "user", "a") },
  { bug: "a commit by one of four", script: commitBy("") },
])("no setting is advised for $bug", async ({ script }) => {
  expect(await checkOne(script)).toMatchObject({ accepted: false, setting: undefined });
});

test("half of the voters commit: the advice names commitQuorum", async () => {
  const folder = saveFiles({ "a.ndjson": commitBy("2") });
  expect(await checkOne(folder)).toMatchObject({ setting: '"commitQuorum":2' });
  expect((await check(folder)).stdout).not.toContain("TODO");
});

/** The lines of each server get a file of their own. */
function splitByServer({ lines: [header, ...lines] }: Script) {
  const files = names("1234").map((name) => {
    const own = lines.filter(({ server }) => server === name);
    return [`${name}.ndjson`, toText({ lines: [{ ...header, execution: "a" }, ...own] })];
  });
  return Object.fromEntries(files);
}

/** n3 applies an entry that it cannot know to be committed. That is before the commit by half. */
const applyEarly = () =>
  new Script("1234")
    .elect(1, "234", 1)
    .apply(3, 1, "set 1")
    .copy(1, "2", 1, EMPTY, [entry(1)])
    .commit(1, 1, [1, 1]);

test.for([
  { next: "a failure of an earlier line", files: { "a.ndjson": applyEarly() } },
  { next: "a failure", files: { "a.ndjson": voteTwice(commitBy("2")) } },
  { next: "a failure in another file", files: splitByServer(voteTwice(commitBy("2"))) },
])("a setting is advised although $next follows", async ({ files }) => {
  const { verdict, setting, entry } = await checkOne(saveFiles(files));
  expect([verdict, setting, entry]).toEqual(["FAILED", '"commitQuorum":2', undefined]);
});

test("a setting is advised although a question follows", async () => {
  const folder = saveFiles({ "a.ndjson": readFileSync(findSample("skips-then-asks.ndjson")) });
  const setting = "entry.empty=!write_payload";
  const row = await checkOne(folder);
  expect([row.verdict, row.setting, row.entry]).toEqual(["FAILED", setting, undefined]);
  expect((await checkOne(folder, { read: [setting] })).verdict).toBe("NO VERDICT");
});

test("the next step names firstIndex, or the missing log", async () => {
  expect((await checkOne(findSample("counts-from-zero.ndjson"))).next).toContain('"firstIndex":0');
  expect((await checkOne(findSample("lacks-log.ndjson"))).next).toMatch(/^Add `log`/);
});

test("a question gets no proposal, and an earlier expectation still accepts it", async () => {
  const folder = saveFiles({ "a.ndjson": readFileSync(findSample("last-voter-batches.ndjson")) });
  const row = await checkOne(folder);
  expect([row.verdict, row.entry]).toEqual(["NO VERDICT", undefined]);
  const stored = { expect: "a AcknowledgedIsCommitted # it was FAILED" };
  expect((await checkTraces(folder, stored)).accepted).toBe(true);
});

test("a failure beside an unknown type of message gets no proposal", async () => {
  const lines = [...voteTwice().lines, { server: "n1", sent: { type: "Zork", to: "n2", load: 3 } }];
  const folder = saveFiles({ "a.ndjson": toText({ lines }) });
  expect((await checkOne(folder)).entry).toBeUndefined();
  expect((await checkOne(folder, { read: ["Zork=ignore"] })).entry).toContain("VoteIsFree");
});

test("an expected rule also accepts the leader that lacks an entry because of it", async () => {
  const report = await checkTraces(findSample("leader-lacks-entry.ndjson"), {
    expect: "* LogIsUpToDate # known",
  });
  expect(report).toMatchObject({
    accepted: true,
    divergences: [{ harm: { isConsequence: true } }],
  });
});

test("a proposal says if its name may be another test's in the next run", async () => {
  const folder = saveFiles({ "cluster-2.ndjson": voteTwice(), "test_a.ndjson": voteTwice() });
  const { rows } = await checkTraces(folder);
  expect(rows.map((row) => row.entry?.includes("record_as"))).toEqual([true, false]);
});

test("a proposal does not ignore a digest, although the runs of its folder differ", async () => {
  const folder = findSample("checksums");
  const mapping = await writeMapping(folder);
  expect(mapping).toMatch(/^applied\.stateDigest=checksum /m);
  const { rows } = await checkTraces(folder, { mapping });
  expect(rows.map(({ verdict }) => verdict)).toEqual(["PASSED", "PASSED", "FAILED"]);
});

test("a type that is known only by its fields is a guess", async () => {
  const message = { type: "TakeOver", term: 1, lastLogIndex: 1, lastLogTerm: 1, to: "n2" };
  const lines = [...good().lines, { server: "n1", sent: message }];
  const mapping = await writeMapping(saveFiles({ "a.ndjson": toText({ lines }) }));
  expect(mapping).toMatch(/^TakeOver \{.*=RequestVoteRequest {2}# guess/m);
});

const [HEADER = {}] = good().lines;
const PRE_VOTE = { type: 17, term: 1, index: 0, logTerm: 0, entries: [], commit: 0, reject: false };
const LATE_REPLY = { type: "AppendEntriesResponse", term: 1, success: true, from: "n2", id: 7 };

test.for([
  {
    has: "pre-votes in etcd's names",
    part: [HEADER, { server: "n1", sent: { ...PRE_VOTE, rejectHint: 0, to: "n2" } }],
    verdict: "NOTHING TO CHECK",
  },
  {
    has: "one late reply",
    part: [
      { ...HEADER, lateStart: true },
      { server: "n1", received: LATE_REPLY },
    ],
    verdict: "NOTHING TO CHECK",
  },
  {
    has: "a message of an unknown type",
    part: [HEADER, { server: "n1", sent: { type: "Zork", to: "n2", term: 1, load: 3 } }],
    verdict: "NO VERDICT",
  },
])("a part with only $has is $verdict", async ({ part, verdict }) => {
  const { rows } = await checkTraces({ lines: [...good().lines, ...part] });
  expect(rows.map((row) => row.verdict)).toEqual(["PASSED", verdict]);
});
