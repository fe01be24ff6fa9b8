/** A step trace is its own certificate. It must count each value that nothing compares. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { checkPaths, createCompiledEngine, createFileEngine } from "../../../trace-check/index.ts";

const ELECTION = readFileSync(
  new URL("../../../spec/examples/election.ndjson", import.meta.url),
  "utf8",
);

/** The counts of the example with one change. A streamed and a loaded trace must agree. */
async function countsWith(from = "", to = "") {
  expect(ELECTION).toContain(from);
  const source = { file: "steps", content: Buffer.from(ELECTION.replace(from, to)) };
  const results = [];
  for (const engine of [createFileEngine(1), createCompiledEngine()]) {
    const { certifiedTraces, values, unread } = await checkPaths([source], { engine });
    results.push({ certifiedTraces, values, unread });
  }
  expect(results[0]).toEqual(results[1]);
  return results[0];
}

const FOLLOWER = '"changed":{"currentTerm":1,"votedFor":"s1"';
const LEADER = '"changed":{"role":"Leader"';

test.each([
  ["note", 1, '"seq":1,', '"note":"early",'],
  ["clock", 3, '"seq":1,', '"clock":{"wall":5,"vector":[1,2]},'],
  ["changed.mood", 1, LEADER, ',"mood":[]'],
  ["RequestVoteRequest.hops", 1, '"lastLogIndex":0,', '"hops":2,'],
  ["changed.matchIndex", 1, LEADER, ',"matchIndex":{"s1":9}'],
  ["changed.nextIndex", 2, '"voteGranted":true}],"changed":{', '"nextIndex":{"s1":9,"s2":9},'],
  ["changed.votesGranted", 1, LEADER, ',"votesGranted":["s2"]'],
])("%s is unread", async (kind, count, place, added) => {
  const exact = await countsWith();
  expect(exact).toMatchObject({ certifiedTraces: 1, unread: [] });
  expect(await countsWith(place, place + added)).toEqual({
    certifiedTraces: 1,
    values: (exact?.values ?? 0) + count,
    unread: [{ kind, count }],
  });
});

test("a trace that diverges is not certified", async () => {
  const counts = await countsWith(FOLLOWER, FOLLOWER.replace("1", "7"));
  expect(counts).toEqual({ certifiedTraces: 0, values: 0, unread: [] });
});
