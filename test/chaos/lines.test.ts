/** What the plan makes of single lines of a trace. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { LineReader } from "../../src/chaos/read-line.ts";
import { Run } from "../../src/chaos/run.ts";
import { readSettings } from "../../src/chaos/settings.ts";
import { makeTemporaryFolder } from "../temporary.ts";

// A scenario drops the campaigns of all servers but one. That one still needs its replies.
test.for([
  [{ type: "PreVoteRequest", lastLogIndex: 0, lastLogTerm: 0 }, "preVote"],
  [{ type: "PreVoteResponse", voteGranted: true }, "preVoteReply"],
  [{ type: "MsgPreVote", index: 3, logTerm: 1, reject: false }, "preVote"],
  [{ type: "MsgPreVoteResp", index: 0, logTerm: 0, reject: false }, "preVoteReply"],
  [{ type: "RequestVoteRequest", preVote: true, lastLogIndex: 0, lastLogTerm: 0 }, "preVote"],
  [{ type: "RequestVoteResponse", preVote: true, voteGranted: true }, "preVoteReply"],
] as const)("%j is a %s", ([fields, kind]) => {
  const reader = new LineReader({ format: "lockstep-raft-wire", servers: ["n1", "n2"] }, []);
  const { sent } = reader.read({ server: "n1", sent: { to: "n2", term: 2, ...fields } });
  expect(sent).toMatchObject([{ kind }]);
});

test("a write that ends after the step unplug may be on the disk, or not", () => {
  const stem = join(makeTemporaryFolder(), "run");
  const settings = readSettings({ ordered: false, header: { stores: ["term"] } });
  const script = { id: 1, seed: 1, name: "run", shape: { count: 3, voters: 3 } };
  const run = new Run(script, { settings, mapping: [], stem, isWired: true });
  run.log('{"server":"n1","stored":{"term":1}}', false);
  for (const server of run.servers) server.isUnplugged = true;
  run.log('{"server":"n1","stored":{"term":2}}', false);
  run.recording?.flush();
  const [, ...lines] = readFileSync(`${stem}.ndjson`, "utf8").trimEnd().split("\n");
  expect(lines.map((line) => JSON.parse(line).stored)).toEqual([{ term: 1 }, { unlogged: true }]);
});
