/** The faults, the reading and the check of wire traces together, in virtual time. */
import { mkdtempSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkAnswers } from "../../../src/fuzz/maelstrom/checkers.ts";
import { readRun } from "../../../src/fuzz/maelstrom/read-run.ts";
import { Dialect } from "../../../src/fuzz/maelstrom/reading/dialect.ts";
import type { RunOptions } from "../../../src/fuzz/maelstrom/run.ts";
import { LinesFile } from "../../../src/fuzz/maelstrom/run-folder.ts";
import { forgetRule } from "../../../src/fuzz/moves/forgotten-rules.ts";
import { listSeeds } from "../../sample.ts";
import { checked, failureWithout, folder } from "./messages.setup.ts";
import { type Json, type MockOptions, virtualRun } from "./virtual.ts";

const withoutIds = ({ msg_id: _id, in_reply_to: _request, ...body }: Json) => body;

test.each<[string, MockOptions]>([
  ["with ids", {}],
  ["without ids", { respell: withoutIds }],
])(
  "the messages of a correct node pass, %s",
  async (_name, mock) => {
    for (const seed of listSeeds({ daily: 1, long: 6, soak: 100 }))
      expect(await checked(seed, mock), `seed ${seed}`).toMatchObject({ verdict: "holds" });
  },
  600_000,
);

test("messages that show no commit do not pass, also in a packed file", async () => {
  const respell = ({ leaderCommit: _commit, ...body }: Json) => body;
  expect(await checked(1, { respell }, 0)).toMatchObject({ verdict: "undecided", isUnread: false });
  expect(readdirSync(folder)).toEqual(["wire.ndjson.gz"]);
});

function readWithUnknownNames(mock: MockOptions, more: Json = {}) {
  const respell = ({ success, prevLogIndex, ...body }: Json) => ({
    ...body,
    indexBeforeEntries: prevLogIndex,
    ...(success !== undefined && { outcome: success ? 1 : 2, ...more }),
  });
  return runAndRead({ ...mock, respell }, { scenarios: ["rivals", "rivals"] });
}

async function runAndRead(mock: MockOptions, options: Partial<RunOptions>) {
  const dialect = new Dialect([]);
  const { logged, servers, schedule, history } = await virtualRun(1, mock, { ...options, dialect });
  const log = new LinesFile(join(mkdtempSync(join(folder, "run-")), "messages.log"));
  for (const line of logged) log.write(line);
  log.close();
  const read = await readRun({ log, servers, mapping: [], allow: [] }, dialect, []);
  return { ...read, schedule, answers: checkAnswers(history) };
}

test("a node gets the scenarios for snapshots once it has sent one", async () => {
  const { schedule, messages } = await runAndRead(
    { snapshotEvery: 5 },
    { faults: new Set(["split"]) },
  );
  expect(schedule.map(({ scenario }) => scenario).join()).toContain("snapshot");
  expect(messages.verdict).toBe("holds");
});

test("the scenarios write enough for a node that takes few snapshots", async () => {
  const scenarios = ["snapshot-over-conflict", "snapshot-again"] as const;
  const { tested, messages, answers } = await runAndRead(
    { snapshotEvery: 60 },
    { snapshotEvery: 60, scenarios },
  );
  expect([messages.verdict, answers.verdict]).toEqual(["holds", "holds"]);
  expect(tested.snapshotOverConflict).toBeGreaterThan(0);
  expect(tested.snapshotBeyondLog).toBeGreaterThan(0);
});

test("no run passes by a guessed verdict of a reply, if another field may be it", async () => {
  const { messages, reading } = await readWithUnknownNames({}, { status: 7 });
  expect(messages).toMatchObject({ verdict: "undecided", isUnread: true });
  expect(reading.proposals.join()).toContain(":success=");
});

test("guessed names let a correct node pass, and let a wrong one neither pass nor fail", async () => {
  const guesses = [
    "AppendEntriesRequest:prevLogIndex=indexBeforeEntries",
    "AppendEntriesResponse:success=outcome=1",
  ];
  expect(await readWithUnknownNames({})).toMatchObject({ guesses, messages: { verdict: "holds" } });
  const rules = forgetRule("VoteIsFree") ?? expect.fail("VoteIsFree is not a rule");
  expect(await readWithUnknownNames({ rules })).toMatchObject({
    reading: { proposals: guesses },
    messages: {
      verdict: "undecided",
      isUnread: true,
      explanation: expect.stringContaining("would break"),
    },
  });
});

test.each([
  ["EntriesAgree", /KeepsPromise|LogIsUpToDate/],
  ["RecoveredVotedFor", /VoteIsFree/],
])("the messages of a node without %s fail", async (rule, broken) => {
  expect(await failureWithout(rule, 10)).toMatch(broken);
});
