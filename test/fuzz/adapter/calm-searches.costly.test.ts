/** Searches with the offers of asking-raft.ts. They reach each phase, and save what a replay needs. */
import { expect, test } from "vitest";
import { askingRaft } from "./asking-raft.ts";
import { report } from "./asking-replays.ts";

const OFFERS = { preVotes: true, stickyLeader: true, writesLater: true, stalledDisks: true };

test("a correct Raft passes, and its runs reach what its offers add", async () => {
  const offers = { ...OFFERS, witnesses: ["s3"] };
  const { failures, reach } = await report(askingRaft([], offers), { seed: 21, runs: 40 });
  expect(failures).toEqual([]);
  const names = [
    "preVoteGranted",
    "preVoteWithOldLog",
    "preVoteUnderLeader",
    "serverReturns",
  ] as const;
  for (const name of [...names, "stalledLeader", "stalledFollowers", "witnessDecides"] as const)
    expect(reach?.situations[name], name).toBeGreaterThan(0);
});

test("a pass lists the offers that no run had", async () => {
  const { reach } = await report(askingRaft([], { writesLater: true, witnesses: [] }), { runs: 1 });
  expect(reach?.lacks).toEqual(expect.arrayContaining(["preVotes", "stalledDisks", "witnesses"]));
});

test("the run with seed 20 finds a leak, and only its own phase repeats that", async () => {
  const leaking = () => askingRaft("leaks a place for each command", { longSeries: true });
  const end = new AbortController();
  const options = { seed: 20, runs: 1, servers: [3], signal: end.signal };
  const [failure] = (await report(leaking(), { ...options, onFailure: () => end.abort() }))
    .failures;
  expect(failure?.narrowName).toBe("CommandsCommit@noCommitInSeries");

  const replay = failure?.schedule ?? "";
  expect((await report(leaking(), { replay })).failures).toHaveLength(1);
  const correct = await report(askingRaft([], { longSeries: true }), {
    seed: 20,
    runs: 1,
    servers: [3],
  });
  expect([correct.failures, correct.reach?.situations.seriesEnds]).toEqual([[], 1]);
  const older = JSON.parse(replay);
  delete older.adapter.closingPhase;
  expect((await report(leaking(), { replay: JSON.stringify(older) })).failures).toEqual([]);
});

test("without the offer, no run has a long series, and the pass says so", async () => {
  const limited = askingRaft("leaks a place for each command");
  const { failures, reach } = await report(limited, { seed: 20, runs: 1, servers: [3] });
  expect(failures).toEqual([]);
  expect(reach?.lacks).toContain("longSeries");
});
