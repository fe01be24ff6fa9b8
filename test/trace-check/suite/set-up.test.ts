import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { check } from "../reports/run-check.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";
import { good, quiet, saveFiles, toText } from "./traces.ts";

const appointed = () => new Script().copy(1, "2", 1, EMPTY, [entry(1)]);

/** Its leader has asked for votes, and got none. */
function withoutVotes(script: Script, term: number): string {
  const isVote = (it: unknown) =>
    JSON.stringify(it).includes("voteGranted") && JSON.stringify(it).includes(`"term":${term}`);
  return toText({ lines: script.lines.filter((line) => !isVote(line)) });
}
const promoted = () => withoutVotes(good(), 1);
const laterLeader = () =>
  withoutVotes(
    good()
      .elect(2, "3", 2, [1, 1])
      .copy(2, "3", 2, [1, 1], [entry(2)]),
    2,
  );

async function checkFolder(...traces: readonly (Script | string)[]) {
  const files = Object.fromEntries(traces.map((it, at) => [`${at}.ndjson`, it]));
  return (await check(saveFiles(files))).stdout.replace(/\s+/g, " ");
}

test("a folder's report names endSetUp if most traces stop at their first leader", async () => {
  expect(await checkFolder(appointed(), promoted(), good(), quiet())).toMatch(
    /2 of 3 traces stop at their start or at their first leader.*endSetUp/,
  );
  expect(await checkFolder(appointed(), promoted(), good(), good())).not.toContain("traces stop");
});

test("the call then comes before --late-start in the advice", async () => {
  const advice = /to do If the test seeds logs.*endSetUp.*add --late-start/;
  expect(await checkFolder(appointed(), appointed())).toMatch(advice);
  expect(await checkFolder(appointed(), good(), good())).not.toMatch(advice);
});

test("it does not for a later leader without a majority", async () => {
  const report = await checkFolder(laterLeader(), laterLeader());
  expect(report).toMatch(/\(IsMajority\).* \(and 1 more trace\)/);
  expect(report).not.toContain("endSetUp");
});

test("a pass says that the entries of a set-up count as committed", async () => {
  // Without the mark, this commit of an old term's entry would be that of Figure 8.
  const { lines } = new Script("123", { lateStart: true })
    .elect(1, "2", 2, [2, 1])
    .copy(1, "2", 2, [1, 1], [entry(1)], 1)
    .commit(1, 2, [2, 1]);
  expect(await checkTraces({ name: "run", lines })).toMatchObject({
    certified: true,
    assumed: ["a safe start (no leader, 2 committed entries, voters n1 n2 n3) in run"],
  });
});

test("a handler trace of an appointed leader is certified with the advised votes", async () => {
  const checkWith = (votedFor: string | null) => {
    const state = { currentTerm: 1, votedFor: "n1", role: "leader", commitIndex: 0, log: [] };
    const heartbeat = { type: "AppendEntries", from: "n1", to: "n2", term: 1, entries: [] };
    const request = { ...heartbeat, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 };
    const header = { format: "lockstep-raft-handlers", version: 1, lateStart: true };
    const lines = [
      { ...header, servers: ["n1", "n2"] },
      { server: "n1", sent: [request], state },
      { server: "n2", received: request, state: { ...state, role: "follower", votedFor } },
    ];
    return checkTraces({ name: "run", lines });
  };
  const { uncertified } = await checkWith(null);
  expect(uncertified?.[0]?.reason).toContain("give a majority its term and a vote for it");
  expect(await checkWith("n1")).toMatchObject({ certified: true });
});
