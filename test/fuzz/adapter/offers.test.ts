/** Orderly stops, a quorum of its own, and a sole voter that commits in memory. */
import { expect, test } from "vitest";
import type { AdapterOffers } from "../../../src/check.ts";
import { failureOf, play, type Raft } from "./replays.ts";
import { type Flaw, smallRaft } from "./small-raft.ts";

function offering(flaws: readonly Flaw[], more: (servers: number) => object): Raft {
  const raft = smallRaft(flaws, false);
  return (call) => {
    const answer = raft(call);
    if (call.do !== "start") return answer;
    return {
      ...answer,
      offers: { ...answer.offers, ...more(call.servers.length) } as AdapterOffers,
    };
  };
}

const exchange = (peer: string, kind: string) => [
  `deliver s1 to ${peer} ${kind}Request`,
  `deliver ${peer} to s1 ${kind}Response`,
];
const elect = (...peers: string[]) => [
  "timeout s1",
  ...peers.flatMap((peer) => exchange(peer, "RequestVote")),
];

test("a stop must not reject a command that may still commit", async () => {
  const moves = [...elect("s2"), "ask c1 s1", "stop s1", "restart s1"];
  const withStop = (...flaws: Flaw[]) => offering(flaws, () => ({ stop: true }));
  expect((await play(withStop(), moves, true)).certificates?.certified).toBe(1);

  const { counterexample } = await failureOf(withStop("rejects its clients at a stop"), moves);
  expect(counterexample.property).toBe("RefusedCannotCommit");
  expect(counterexample.moves.at(-1)?.move).toBe("stop s1");
});

const withHalf = (offers: (servers: number) => object) =>
  offering(["commits with half of the voters"], (servers) => ({
    members: undefined,
    ...offers(servers),
  }));
const COMMIT_BY_TWO = [...elect("s2", "s3"), ...exchange("s2", "AppendEntries")];

test("each run reads commitQuorum for its own size, and a smaller commit still fails", async () => {
  const run = (offers: (servers: number) => object) =>
    play(withHalf(offers), COMMIT_BY_TWO, true, { servers: 4 });
  const half = await run((servers) => ({ commitQuorum: Math.ceil(servers / 2) }));
  expect(half.certificates?.certified).toBe(1);

  await expect(run(() => ({}))).rejects.toThrow(/^IsMajority/);
  await expect(run((servers) => ({ commitQuorum: servers - 1 }))).rejects.toThrow(/^IsMajority/);
  // Three votes do not meet each commit by one server.
  await expect(run(() => ({ commitQuorum: 1 }))).rejects.toThrow(/^IsMajority/);
  await expect(run(() => ({ commitQuorum: 5 }))).rejects.toThrow("is 5 for 4 servers");
  await expect(run(() => ({ commitQuorum: 2, members: "append" }))).rejects.toThrow("fixed voters");
});

/** s1 removes s2, commits that alone, and adds s3. Then it crashes. */
const TWO_CHANGES = [
  "timeout s1",
  "flush s1",
  "deliver s1 to s2 RequestVoteRequest",
  "flush s2",
  "flush s2",
  "deliver s2 to s1 RequestVoteResponse",
  "flush s1",
  "deliver s1 to s2 AppendEntriesRequest",
  "flush s2",
  "deliver s2 to s1 AppendEntriesResponse",
  "change s1 to s1",
  "change s1 to s1,s3",
  "restart s1",
];

test("a sole voter that delays only its commit gets the advice that works", async () => {
  const alone = (flaw: Flaw) => smallRaft(["commits alone in memory", flaw]);
  const dials = { firstVoters: 2 };
  const failed = await failureOf(alone("shows only stored commits"), TWO_CHANGES, false, dials);
  expect(failed.counterexample.property).toBe("RecoveredLog");
  expect(failed.text).toMatch(/--allow soleVoterInMemory.*end in the call that begins them/s);

  const followed = await play(alone("writes at once while it is alone"), TWO_CHANGES, false, dials);
  expect([followed.certificates?.certified, followed.notes]).toEqual([1, []]);
});
