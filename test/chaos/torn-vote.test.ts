/** The plan crashes a server between the two writes of its vote, and at no other write. */
import { expect, test } from "vitest";
import { Cluster } from "../../src/chaos/plan/cluster.ts";
import { Disks } from "../../src/chaos/plan/disks.ts";
import type { Server } from "../../src/chaos/plan/server.ts";
import { findTearable } from "../../src/chaos/plan/torn-vote.ts";
import { readSettings } from "../../src/chaos/settings.ts";

/** n2 of five servers votes for its leader n1, and then for n3. Each vote has these writes. */
function voteTwice(listWrites: (term: number, vote: string) => readonly object[]) {
  const cluster = new Cluster(3, readSettings({ ordered: false }), () => {});
  const [leader, voter] = cluster.servers as [Server, Server];
  const disks = new Disks(cluster);
  cluster.leader = leader;
  voter.begin(0);
  voter.disk.noteAsked("n1", 1);
  for (const write of listWrites(1, "n1")) disks.noteStored(voter, write);
  const isTearable = findTearable(cluster) === voter;

  voter.disk.writes = 0;
  cluster.scenario = { doubter: voter };
  disks.chooseAims();
  voter.disk.noteAsked("n3", 2);
  const faults = listWrites(2, "n3").map((write) => {
    const number = disks.numberWrite(voter);
    const fault = disks.decide(voter, { fail: false, wait: false });
    disks.noteStored(voter, write);
    return fault && `${fault} in write ${number}`;
  });
  return { isTearable, faults };
}

test("a vote's term comes before its candidate", () => {
  expect(
    voteTwice((term, vote) => [{ term, voteTerm: term - 1 }, { voteTerm: term }, { vote }]),
  ).toEqual({
    isTearable: true,
    faults: [undefined, undefined, "crash in write 3"],
  });
});

test("a vote is one write", () => {
  expect(
    voteTwice((term, vote) => [
      { term, vote: "" },
      { term, vote },
    ]),
  ).toEqual({
    isTearable: false,
    faults: [undefined, undefined],
  });
});
