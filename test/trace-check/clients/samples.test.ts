/** Traces with clients that this test did not write. */

import { join } from "node:path";
import { expect, test } from "vitest";
import { fieldsOf } from "../../../trace-check/read/files/fields.ts";
import { checkTraces } from "../assuming.ts";
import { filesOf, linesOf, reportOn, verdictOf } from "../handlers/lines.ts";
import { oldReply } from "./cases.ts";
import { withoutIds } from "./scripted-run.ts";

const sample = (name: string) => linesOf(join(import.meta.dirname, name));

test("etcd's reads pass, also without ids and with a file for each server", async () => {
  const lines = sample("samples/etcd-raft.ndjson.gz");
  for (const each of [lines, withoutIds(lines)]) {
    expect(verdictOf(await checkTraces({ lines: each }))).toBe("passes");
    expect(verdictOf(await checkTraces(filesOf(each)))).toBe("passes");
  }
});

test("raft-rs confirms a read with the reply to a repeated one", async () => {
  const lines = sample("samples/raft-rs-repeated-read.ndjson.gz");
  const { divergences } = await checkTraces({ lines });
  expect(divergences).toMatchObject([{ property: "LeaderIsConfirmed", line: 478 }]);
  expect(verdictOf(await checkTraces(filesOf(lines)))).toBe("LeaderIsConfirmed");
});

test("a new leader that reads too early is not said to have committed", async () => {
  const lines = sample("samples/reads-before-own-commit.ndjson.gz");
  const [failure] = (await checkTraces({ lines })).divergences;
  expect(failure?.property).toBe("ReadSeesCommitIndex");
  expect(JSON.stringify(failure?.because)).toContain("had not committed an entry of its term");
});

test.each([
  ["ReadIndex", []],
  ["PreVote", ["TermWithoutElection"]],
])("a term that is adopted from a %s gives the notes %j", async (type, notes) => {
  const received = { type, from: "n2", term: 3 };
  const state = { currentTerm: 3, votedFor: null, role: "Follower" };
  const { differences } = await reportOn([{ server: "n1", received, state }]);
  expect(differences.map(({ kind }) => kind)).toEqual(notes);
});

test.each([
  ["stale-read", "LeaderIsConfirmed"],
  ["acknowledged-then-lost", "AnswerIsCommitted"],
])("%s fails by %s once its clients' requests are logged", async (name, rule) => {
  const lines = sample(`samples/${name}.ndjson`);
  // Messages of an unknown type claim nothing. A safe run writes the same lines.
  const { passed, basis } = await checkTraces({ lines });
  expect(passed).toBe(true);
  expect(basis.notCompared.join()).toContain("messages of the type");
  const withClients = lines.map((line) => {
    const { received, sent, ...call } = fieldsOf(line);
    const { from, command } = fieldsOf(received);
    if (from !== "client") return line;
    const [reply] = Array.isArray(sent) ? sent : [];
    const asked = [{ id: 1, command, read: command === undefined }];
    return { ...call, asked, answered: [{ id: 1, index: fieldsOf(reply).index }] };
  });
  expect(verdictOf(await checkTraces({ lines: withClients }))).toBe(rule);
});

test("the example of the manual is the run with an old reply", () => {
  expect(sample("../../../docs/examples/old-reply.ndjson")).toEqual(oldReply().lines);
});
