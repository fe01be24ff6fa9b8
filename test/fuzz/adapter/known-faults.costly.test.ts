/** Advice, harm and stalls that real libraries have met, each on a few given moves. */
import { expect, test, vi } from "vitest";
import { checkTraces, fuzzRaft } from "../../../src/check.ts";
import type { Packet } from "../../../src/fuzz/targets/adapter/world/move-record.ts";
import { RejectionLoops } from "../../../src/fuzz/targets/adapter/world/rejection-loops.ts";
import { readAdvice, runJob } from "./follow-advice.ts";
import { type JointSwitch, jointRaft } from "./joint-raft.ts";
import { smallRaft } from "./small-raft.ts";

vi.setConfig({ testTimeout: 300_000 });

function formatMoves(moves: readonly string[], adapter: object, dials: object = {}): string {
  const file = { format: "lockstep-schedule", version: 1, forgotten: null, moves };
  return JSON.stringify({
    ...file,
    adapter: { seed: 134, ...adapter },
    dials: { crashEvery: 1, ...dials },
  });
}

const exchange = (from: string, to: string, type: string) => [
  `deliver ${from} to ${to} ${type}`,
  `deliver ${to} to ${from} ${type}Reply`,
];
const HEALS = { heals: true, staysDown: true };
const ROUND = exchange("s2", "s3", "AppendEntries");
/** s2 leads, and has committed its first entry with s3. */
const COMMITTED = ["timeout s2", ...exchange("s2", "s3", "RequestVote"), ...ROUND];

const WITH_MEMBERS = { firstVoters: 3, changeEvery: 1 };
const REMOVAL = [...COMMITTED, "change s2 to s2,s3", ...ROUND];

test("the advice for a safe step keeps a bug that breaks the same rule in another handler", async () => {
  const safe = jointRaft(["changesBeforeEnd"]);
  const replay = formatMoves([...REMOVAL, "change s2 to s1,s2,s3"], { heals: false }, WITH_MEMBERS);
  const red = await runJob(safe, { replay, harmMoves: 1 });
  const allow = red ? readAdvice(red) : [];
  expect(allow).toEqual(["LatestChangeIsCommitted@other"]);
  expect(await runJob(safe, { replay, allow })).toBeNull();

  const both = jointRaft(["changesBeforeEnd", "endsJointAtElection"]);
  const moves = [...REMOVAL.slice(0, -1), "timeout s3", ...exchange("s3", "s2", "RequestVote")];
  const bug = await runJob(both, {
    replay: formatMoves(moves, { heals: false }, WITH_MEMBERS),
    allow,
  });
  expect(bug?.report?.failures[0]?.narrowName).toBe("LatestChangeIsCommitted@election");
});

test("the advice for a stall keeps a bug that misses the same demand in another way", async () => {
  const replay = formatMoves([], HEALS, { handoverEvery: 1 });
  const known = smallRaft("rejects the votes of a transfer");
  const red = await runJob(known, { replay });
  const allow = red ? readAdvice(red) : [];
  expect(allow).toEqual(["TransfersComplete@targetLoses"]);
  expect(await runJob(known, { replay, allow })).toBeNull();

  const both = smallRaft(["rejects the votes of a transfer", "ignores TimeoutNow"]);
  const bug = await runJob(both, { replay, allow });
  expect(bug?.report?.failures[0]?.narrowName).toBe("TransfersComplete@transferWithoutElection");
  expect(await runJob(both, { replay, allow: ["TransfersComplete"] })).toBeNull();
});

test("a leader without a committed entry is harm, which no allowed rule hides", async () => {
  const raft = jointRaft(["fixedVoters", "emptyLogClaimsTerm"]);
  const election = ["restart s1", "timeout s1", ...exchange("s1", "s3", "RequestVote")];
  const moves = ["timeout s1", "timeout s1", ...COMMITTED, ...election];
  const replay = formatMoves(moves, { heals: false });

  const red = await runJob(raft, { replay, harmMoves: 1 });
  const { property, harm, trace = "" } = red?.report?.failures[0] ?? {};
  expect([property, harm?.property]).toEqual(["ClaimsOwnLog", "OneEntryPerIndex"]);
  expect(red?.text).toContain("s1 leads term 3, and has an entry of term 3 there.");
  expect(red && readAdvice(red)).toEqual([]);

  const allow = ["ClaimsOwnLog", "LogIsUpToDate", "MayElect"];
  expect((await runJob(raft, { replay, allow }))?.text).toMatch(/^OneEntryPerIndex/);
  const checked = await checkTraces({ lines: [trace] });
  expect(JSON.stringify(checked.divergences)).toContain("OneEntryPerIndex");
});

/** Two of three voters remain, and then the faults end. */
const SHRUNK = formatMoves([...REMOVAL, ...ROUND], HEALS, WITH_MEMBERS);

test("a Raft that keeps two voters passes, with a note", async () => {
  const raft = jointRaft(["usesNamesOnce", "keepsTwoVoters"]);
  const { notes } = await fuzzRaft(raft, { replay: SHRUNK });
  expect(notes.join()).toContain("With 2 voters, the leader removed none");
});

test("its twin that accepts the change, and never ends it, fails", async () => {
  const raft = jointRaft(["usesNamesOnce", "staysJointBelowTwo"]);
  expect((await runJob(raft, { replay: SHRUNK }))?.text).toMatch(/^ChangesComplete/);
});

test("its twin that adds no new server after a removal fails", async () => {
  const switches: JointSwitch[] = ["usesNamesOnce", "keepsTwoVoters"];
  const replay = formatMoves([...REMOVAL, ...ROUND], HEALS, { ...WITH_MEMBERS, servers: 4 });
  expect(await runJob(jointRaft(switches), { replay })).toBeNull();
  const red = await runJob(jointRaft([...switches, "stopsAfterRemoval"]), { replay });
  expect(red?.text).toMatch(/^ChangesComplete/);
});

test("an endless exchange of rejections takes few calls", async () => {
  const election = ["timeout s3", ...exchange("s3", "s1", "RequestVote")];
  const moves = [...COMMITTED, "ask c1 s2", ...election, "restart s3", ...election];
  const raft = jointRaft(["fixedVoters", "staysAtConflict"]);
  const red = await runJob(raft, { replay: formatMoves(moves, HEALS) });
  const { diagnosis, trace = "" } = red?.report?.failures[0] ?? {};
  expect(diagnosis).toMatch(/rejects the same AppendEntries of s\d again and again/);
  expect(trace.split("\n").length).toBeLessThan(10_000);
});

test("rejections that multiply are not merged, so they still become a storm", () => {
  const rejection = () => ({ from: "s1", to: "s2", sentIn: 0, logged: { success: false } });
  const countCarried = (counts: readonly number[]) => {
    const loops = new RejectionLoops([]);
    const send = (length: number) => Array.from({ length }, rejection) as unknown as Packet[];
    return counts.map((count) => loops.merge(send(count)).length);
  };
  expect(countCarried([30, 30, 30, 30])).toEqual([30, 30, 30, 1]);
  expect(countCarried([8, 16, 32, 64, 128])).toEqual([8, 16, 32, 64, 128]);
});
