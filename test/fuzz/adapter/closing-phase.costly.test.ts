/** Bugs that only the closing phase of a run shows, and changes that a Raft never makes. */
import { describe, expect, test } from "vitest";
import { fuzzRaft } from "../../../src/check.ts";
import { adapterParameters } from "../../../src/fuzz/targets/adapter/faults/run.ts";
import {
  connectAdapter,
  runAdapterCampaign,
} from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { listNeverDone } from "../../../src/fuzz/targets/adapter/world/checks/request-counts.ts";
import { sample } from "../../sample.ts";
import type { Raft } from "./replays.ts";
import { smallRaft } from "./small-raft.ts";

const correct = () => smallRaft([], false);

/** A follower holds back its answers to reads, until it applies an entry. */
function answerReadsLate(): Raft {
  const raft = correct();
  const held = new Map<string, NonNullable<ReturnType<Raft>["answered"]>>();
  return (call) => {
    const answer = raft(call);
    if (call.do === "start") {
      held.delete(call.server);
      return { ...answer, offers: { ...answer.offers, everyRead: false } };
    }
    if ((answer.state as { role?: string } | undefined)?.role !== "Follower") return answer;

    const all = [...(held.get(call.server) ?? []), ...(answer.answered ?? [])];
    const kept = call.do === "apply" ? [] : all.filter(({ id }) => id.startsWith("r"));
    held.set(call.server, kept);
    return { ...answer, answered: all.filter((each) => !kept.includes(each)) };
  };
}

/** Short runs of three servers, without shrinking. */
async function search(raft: Raft, firstVoters: number, runs = 60) {
  const call = async (line: string) => JSON.stringify(raft(JSON.parse(line)));
  const subject = await connectAdapter({ call, takeOutput: async () => "" }, "safety");
  const usual = adapterParameters([3], subject.offers);
  const members = { firstVoters, changeEvery: Math.sign(firstVoters) };
  const parametersOf = (seed: number) => ({ ...usual(seed), ...members, steps: 100 });
  return await runAdapterCampaign(subject, { seed: 1, runs, parametersOf, shrinks: false });
}

const BUGS = [
  [
    "forgets itself",
    () => smallRaft("forgets itself in its quorum", false),
    0,
    "QuorumKeepsLeader",
  ],
  [
    "counts learners",
    () => smallRaft("counts learners in its quorum", false),
    2,
    "QuorumKeepsLeader",
  ],
  ["keeps a follower's reads", answerReadsLate, 0, "ReadsNeedNoWrite"],
] as const;

// The first two break the same rule.
describe.each(sample(BUGS, (_, position) => position > 0))(
  "a Raft that %s",
  (_, make, firstVoters, property) => {
    test(`fails by ${property}, and only in a schedule with that phase`, async () => {
      const { failures } = await search(make(), firstVoters);
      expect(failures).toMatchObject([{ property }]);

      const replay = failures[0]?.schedule ?? "";
      await expect(fuzzRaft(make(), { replay })).rejects.toThrow(property);

      const older = JSON.parse(replay);
      delete older.adapter.closingPhase;
      for (const report of [
        await fuzzRaft(correct(), { replay }),
        await fuzzRaft(make(), { replay: JSON.stringify(older) }),
        await fuzzRaft(make(), { replay, allow: [property] }),
      ])
        expect(report.verdict).toBe("holds");
    });
  },
);

test("a follower may reject its reads, unless it has served one before", async () => {
  /** Nobody writes, so a follower may serve a read from what it has applied. */
  const serving = (isServed: (server: string, id: string) => boolean): Raft => {
    const raft = correct();
    return (call) => {
      const answer = raft(call);
      if (call.do === "start") return { ...answer, offers: { ...answer.offers, reads: "lease" } };
      const isRejected = answer.answered?.some(({ refused }) => refused);
      if (call.do !== "read" || !isRejected || !isServed(call.server, call.id)) return answer;
      const { lastApplied } = answer.state as { lastApplied: number };
      return { ...answer, answered: [{ id: call.id, index: lastApplied }] };
    };
  };
  const phase = { heals: true, staysDown: true, demandsLastEntry: true, closingPhase: "reads" };
  const replay = JSON.stringify({
    format: "lockstep-schedule",
    version: 1,
    forgotten: null,
    dials: {},
    adapter: { seed: 1, ...phase },
    moves: ["read c1 s1", "read c1 s2"],
  });

  for (const witness of ["s1", "s2"]) {
    const raft = serving((server) => server !== witness);
    expect((await fuzzRaft(raft, { replay })).verdict).toBe("holds");
  }
  const onlyAtFirst = serving((_, id) => id === "r1" || id === "r2");
  await expect(fuzzRaft(onlyAtFirst, { replay })).rejects.toThrow(
    /^ReadsNeedNoWrite.* rejects its/,
  );
});

test("a leader that never removes itself gets a note, although it removes others", async () => {
  const raft = correct();
  const staying: Raft = (call) =>
    call.do === "change" && !call.voters.includes(call.server)
      ? raft({ do: "tick", server: call.server })
      : raft(call);
  const { notes, requests } = await search(staying, 3, 40);

  expect(requests?.removeFollower?.doneAlone).toBeGreaterThan(0);
  expect(notes.filter((note) => note.includes("did not remove"))).toEqual([
    expect.stringContaining("did not remove the leader"),
  ]);
});

test("a change that is made only together with another gets a note", () => {
  const promote = { asked: 50, askedWhileStable: 40, done: 9, askedAlone: 20, doneAlone: 0 };
  expect(listNeverDone({ promote }).notes).toEqual([
    expect.stringContaining("did not promote a learner in 20 requests that asked"),
  ]);
  expect(listNeverDone({ promote: { ...promote, doneAlone: 1 } }).notes).toEqual([]);
});
