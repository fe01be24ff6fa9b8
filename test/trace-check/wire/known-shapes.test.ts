/** The name of a known bug fits that bug, and not another one that breaks the same rule. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { DiskScript } from "./disks/twins.ts";
import { change, EMPTY, entry, Script } from "./script.ts";

const ALL = ["n1", "n2", "n3", "n4", "n5"];

/** n2 replaces the leader n1, and sends it a snapshot. `answer` writes what n1 does then. */
function replace(answer: (run: Script, snapshot: Script["lines"][number]) => void): Script {
  const run = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, []);
  run.elect(2, "3", 2).copy(2, "3", 2, EMPTY, [entry(2)]);
  answer(run, run.receive(run.snapshot(2, 1, 2, [1, 2])));
  run.snapshot(1, 3, 1, [1, 2]);
  return run;
}

const keepsTerm = (success: boolean) => replace((run, it) => run.agree(it, { term: 1, success }));

/** n1 has two entries of term 1. It acknowledges entry 1 of term 2, and campaigns with the old ones. */
function claimTail(isInstalled: boolean): Script {
  const run = new Script().elect(1, "2", 1);
  run.append(1, 2, 1, EMPTY, [entry(1), entry(1)]);
  run.elect(2, "3", 2).copy(2, "3", 2, EMPTY, [entry(2)]);
  run.agree(run.receive(run.snapshot(2, 1, 2, [1, 2])), { success: isInstalled });
  run.copy(2, "1", 2, EMPTY, [entry(2)]).restart(1);
  run.ask(1, 3, 3, [2, 1]);
  return run;
}

/** n5 is removed. n2 then gets a snapshot that still has it, and leads with these votes. */
function leadAfterSnapshot(votes: string): Script {
  const run = new Script("123456", { voters: ["n1", "n2", "n3", "n4", "n5"] }).elect(1, "23", 1);
  run.copy(1, "23", 1, EMPTY, [entry(1)]).copy(1, "23", 1, [1, 1], [change(1, "1234")], 1);
  run.accept(run.snapshot(1, 2, 1, [1, 1], "12345"));
  return run.elect(2, votes, 2, [2, 1]).commit(2, 2, [2, 1], 0);
}

/** The same snapshot, or none, and n2 then stores one of its own with these voters. */
function storeAfterSnapshot(isReceived: boolean, voters: readonly string[]): Script {
  const header = { voters: ALL, stores: ["snapshots"] };
  const run = new DiskScript("12345", header).elect(1, "23", 1);
  run.copy(1, "23", 1, EMPTY, [entry(1)]).copy(1, "23", 1, [1, 1], [change(1, "1234")], 1);
  if (isReceived) run.accept(run.snapshot(1, 2, 1, [1, 1], "12345"));
  return run.store(2, { snapshot: 2, snapshotTerm: 1, configuration: { voters } });
}

/** n2 has voted for n1, and has an entry of n3. It votes for n1 again, whose log is empty. */
function voteForStaleLog(isTorn: boolean): Script {
  const run = new DiskScript("12345", { stores: ["term", "vote"] }).win(1, "24", 1).win(3, "45", 2);
  run.store(2, isTorn ? { term: 2 } : { term: 2, vote: "" }).copy(3, "2", 2, EMPTY, [entry(2)]);
  run.restart(2).store(1, { term: 2, vote: "n1" });
  return run.serve(run.ask(1, 2, 2), ...(isTorn ? [] : [{ vote: "n1" }]));
}

/** The leader of this term ends a joint phase that n1 has begun in term 1. */
function endJointPhase(term: number): Script {
  const run = new Script("1234", { voters: ["n1", "n2", "n3"] }).elect(1, "2", 1);
  run.copy(1, "2", 1, EMPTY, [entry(1)]).append(1, 2, 1, [1, 1], [change(1, "123", "124")], 1);
  if (term > 1) run.elect(1, "2", term, [2, 1]);
  run.append(1, 2, term, [2, 1], [change(term, "124")], 1);
  return run;
}

/** This server answers a heartbeat of term 2 with index 1. Only n1 has such an entry, of term 1. */
function acknowledgeOne(server: number): Script {
  const run = new Script().elect(1, "2", 1);
  run.append(1, 2, 1, EMPTY, [entry(1)]);
  run.elect(2, "3", 2).agree(run.receive(run.append(2, server, 2, EMPTY)), { matchIndex: 1 });
  return run;
}

test.for([
  ["a replaced leader sends late", replace((run, it) => run.agree(it)), "replacedLeaderSends"],
  [
    "the same, with a first reply that was filled in early",
    replace((run, it) => {
      run.agree(it, { term: 1 });
      run.copy(2, "1", 2, [1, 2], []);
    }),
    "replacedLeaderSends",
  ],
  ["a leader rejects a later term", keepsTerm(false), undefined],
  ["a leader accepts a later term's snapshot, and keeps its own term", keepsTerm(true), undefined],
  [
    "a leader loses the later term in a restart",
    replace((run, it) => run.accept(it).restart(1)),
    undefined,
  ],
  ["a tail survives a snapshot", claimTail(true), "keepsConflictingTail"],
  ["a restart loses entries, after a rejected snapshot", claimTail(false), undefined],
  ["a snapshot's voters elect", leadAfterSnapshot("35"), "lateSnapshotResetsMembers"],
  ["too few of any voters elect", leadAfterSnapshot("3"), undefined],
  ["a server that never voted elects", leadAfterSnapshot("36"), undefined],
  ["a snapshot's voters are stored", storeAfterSnapshot(true, ALL), "lateSnapshotResetsMembers"],
  ["other voters are stored", storeAfterSnapshot(true, ["n1", "n2"]), undefined],
  ["old voters are stored without a late snapshot", storeAfterSnapshot(false, ALL), undefined],
  ["a new leader ends a joint phase", endJointPhase(2), "jointPhaseEndsEarly"],
  ["a leader does not wait for its own joint entry", endJointPhase(1), undefined],
  ["a follower acknowledges its stale entry", acknowledgeOne(1), "acknowledgesStaleLog"],
  ["a follower acknowledges one more than it has", acknowledgeOne(3), undefined],
] as const)("%s", async ([, { lines }, name]) => {
  const [row] = (await checkTraces({ lines })).rows;
  expect(row?.verdict).toBe("FAILED");
  expect(row?.causes[0]?.fits, JSON.stringify(row)).toBe(name);
});

test.for([
  ["a torn vote is granted", true, "grantsTornVote"],
  ["a voter does not compare the logs", false, undefined],
] as const)("%s", async ([, isTorn, name]) => {
  const { lines } = voteForStaleLog(isTorn);
  const { uncertified } = await checkTraces({ lines }, { allow: ["VoteWasAsked"] });
  expect(uncertified?.map((it) => [it.cause, it.knownFault])).toEqual([
    ["unexplainedElection", name],
  ]);
});

test.for([
  [1, "replacedLeaderSends"],
  [2, undefined],
] as const)(
  "a snapshot of term 2 comes in term %i, and is stored in term 1",
  async ([term, name]) => {
    const run = new DiskScript("123", { stores: ["term", "vote", "snapshots"] }).win(1, "23", 1);
    run.win(1, "2", 2).copy(1, "2", 2, EMPTY, [entry(2)]);
    run.receive(run.snapshot(1, 3, term, [1, 2]));
    const [row] = (await checkTraces(run.store(3, { snapshot: 1, snapshotTerm: 2 }))).rows;
    expect(row?.causes.filter((it) => it.name === "TermIsStored").map((it) => it.fits)).toEqual([
      name,
    ]);
  },
);

test("the report of an ignored term shows the reply, and says to adopt the term", async () => {
  const [failure] = (await checkTraces(keepsTerm(false))).divergences;
  expect(failure?.before.map(({ text }) => text).join("\n")).toContain("and keeps its own");
  expect(failure?.instead).toContain("adopt the later term");
});
