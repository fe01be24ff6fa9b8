/** The traces that etcd's raft writes itself, with a change of the members. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { configurationAfter } from "../../../trace-check/read/etcd-raft/configuration.ts";
import { checkTraces } from "../assuming.ts";
import { verdictOf } from "../handlers/lines.ts";
import { check } from "../reports/run-check.ts";

const FILE = join(import.meta.dirname, "example-start.ndjson.gz");
const lines = gunzipSync(readFileSync(FILE)).toString("utf8").trimEnd().split("\n");

const reportOn = (text: string) => checkTraces({ lines: [text] }, { from: "etcd-raft" });
const textOf = (name: string) =>
  gunzipSync(readFileSync(join(import.meta.dirname, `${name}.ndjson.gz`))).toString("utf8");

test("a change that leaves the members as they are is a command like others", async () => {
  const change = lines.findIndex((line) => line.includes('"ChangeConf"'));
  const until = lines.findIndex((line, at) => at > change && line.includes('"ApplyConfChange"'));
  const text = lines.slice(0, until).join("\n");
  expect(await reportOn(text)).toMatchObject({
    passed: true,
    coverage: { ChangeConfiguration: 1 },
  });
  expect(await reportOn(text.replace("RemoveServer", "AddNewServer"))).toMatchObject({
    passed: true,
    coverage: { ChangeConfiguration: 0 },
  });
});

test.each([
  ["pre-vote", 5],
  ["older-leader", 5],
  ["snapshot", 11],
])("%s passes, but not with too high an acknowledgement", async (name, index) => {
  const text = textOf(name);
  expect(verdictOf(await reportOn(text))).toBe("passes");
  const answer = new RegExp(
    `("type":"MsgAppResp","term":\\d+,"from":"(\\d)","to":"(?!\\2)\\d",.*?"index":)${index}`,
  );
  expect(verdictOf(await reportOn(text.replace(answer, "$199")))).toBe("AcknowledgedIndex");
});

test("a restart may lose no vote that was received", async () => {
  const events = textOf("unchanged/restart-follower").trimEnd().split("\n");
  const start = events.findLastIndex((line) => line.includes("InitState"));
  const stored = events.findIndex((line, at) => at > start && line.includes("BecomeFollower"));
  const forgetful = events.with(
    stored,
    (events[stored] as string).replace(/"vote":"\d"/, '"vote":"0"'),
  );
  expect(verdictOf(await reportOn(forgetful.join("\n")))).toBe("RecoveredVotedFor");
});

test("a restart may lose no entry whose acknowledgement was received", async () => {
  const events = textOf("unchanged/restart-follower").trimEnd().split("\n");
  const start = events.findLastIndex((line) => line.includes("InitState"));
  const shorter = events
    .slice(start, start + 3)
    .map((line) => line.replace(/"(log|commit)":5/g, '"$1":4'));
  const { divergences } = await reportOn([...events.slice(0, start), ...shorter].join("\n"));
  expect(divergences).toMatchObject([{ line: start + 3, action: "Restart" }]);
});

test("without --from, the error names that option", async () => {
  const { exitCode, stdout } = await check(join(import.meta.dirname, "conflict.ndjson.gz"));
  expect(exitCode).toBe(2);
  expect(stdout).toContain("--from etcd-raft");
});

test("lockstep check --from etcd-raft reads the file as it is", async () => {
  const { exitCode, stdout } = await check("--from", "etcd-raft", FILE);
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^PASSED: 1 trace, certified/);
  expect((await check("--from", "etcd-raft", import.meta.filename)).exitCode).toBe(2);
  await expect(check("--from", "etcd-raft", "--lint", FILE)).rejects.toThrow(/leave one out/);
});

test.each([
  [89, '"vote":"2"', '"vote":"3"', "VoteIsFree"],
  [267, '"index":7', '"index":10', "AcknowledgedIndex"],
  [272, '"commit":6', '"commit":9', "IsMajority"],
  [
    lines.findIndex((line) => line.includes('"Commit"')) + 1,
    '"commit":5',
    '"commit":8',
    "IsCommitted",
  ],
])("line %i with %s changed to %s fails there by %s", async (line, from, to, property) => {
  const changed = lines.with(line - 1, (lines[line - 1] as string).replace(from, to));
  expect((await reportOn(changed.join("\n"))).divergences).toMatchObject([{ line, property }]);
});

test("several voters change by way of a joint configuration", () => {
  const before = { voters: ["1", "2", "3"], newVoters: [], learners: [] };
  const changes = [
    { nid: "3", action: "RemoveServer" },
    { nid: "4", action: "AddNewServer" },
  ];
  const joint = { voters: ["1", "2", "3"], newVoters: ["1", "2", "4"], learners: [] };
  expect(configurationAfter(before.voters, changes)).toEqual(joint);
  const learner = [{ nid: "4", action: "AddLearner" }];
  expect(configurationAfter(before.voters, learner)).toEqual(before);
});
