/** Which servers the plan takes away when a majority must commit. */
import { expect, test } from "vitest";
import { Cluster } from "../../src/chaos/plan/cluster.ts";
import { chooseMinority, listMembers } from "../../src/chaos/plan/quorums.ts";
import { LineReader } from "../../src/chaos/read-line.ts";
import { readSettings } from "../../src/chaos/settings.ts";

/** These have five servers. */
const SEEDS = Array.from({ length: 40 }, (_, turn) => 3 * (turn + 1));

function createCluster(seed: number, header: object, requests: readonly object[] = []): Cluster {
  const cluster = new Cluster(seed, readSettings({ ordered: false, header }), () => {});
  const reader = new LineReader({ format: "lockstep-raft-wire", servers: ["n1"] }, []);
  for (const request of requests) {
    const sent = {
      type: "AppendEntriesRequest",
      to: "n2",
      prevLogIndex: 0,
      prevLogTerm: 0,
      ...request,
    };
    for (const message of reader.read({ server: "n1", sent }).sent) cluster.logs.add(message);
  }
  return cluster;
}

function listMinorities(header: object, requests: readonly object[] = []): readonly string[] {
  const all = SEEDS.map((seed) => chooseMinority(createCluster(seed, header, requests)));
  return [
    ...new Set(
      all.map((it) =>
        it
          .map(({ name }) => name)
          .sort()
          .join(" "),
      ),
    ),
  ].sort();
}

const change = (term: number, configuration: object) => ({ term, configuration });

test("five voters lose any two, and often the leader", () => {
  expect(listMinorities({})).toHaveLength(10);
  const clusters = SEEDS.map((seed) => createCluster(seed, {}));
  const withLeader = clusters.filter((it) => chooseMinority(it).includes(it.leader)).length;
  expect(withLeader).toBeGreaterThan(SEEDS.length / 3);
  expect(withLeader).toBeLessThan(SEEDS.length);
});

test.for([2, 4])("with a commitQuorum of %i, they lose one", (commitQuorum) => {
  expect(listMinorities({ commitQuorum })).toEqual(["n1", "n2", "n3", "n4", "n5"]);
});

test("witnesses alone are no majority", () => {
  const header = { voters: ["n1", "n2", "n3"], witnesses: ["n2", "n3"] };
  expect(listMinorities(header)).toEqual(["n2", "n3"]);
});

test("each set of a joint configuration keeps its majority", () => {
  const entries = [change(1, { voters: ["n1", "n2", "n3"], newVoters: ["n1", "n2"] })];
  expect(listMinorities({}, [{ term: 1, entries }])).toEqual(["n3"]);
});

test("the members are those of the newest leader's log, also if it sends that from its end", () => {
  const first = change(1, { voters: ["n1", "n2", "n3", "n4"] });
  const requests = [
    { term: 1, entries: [first, change(1, { voters: ["n1", "n2", "n3"] })] },
    { term: 3, prevLogIndex: 2, prevLogTerm: 2, entries: [{ term: 3 }] },
    { term: 3, prevLogIndex: 1, prevLogTerm: 1, entries: [{ term: 2 }] },
  ];
  const members = listMembers(createCluster(3, {}, requests)).map(({ name }) => name);
  expect(members).toEqual(["n1", "n2", "n3", "n4"]);
});

test("a change that the newest leader has replaced does not count, although its end is not known", () => {
  const requests = [
    { term: 1, entries: [change(1, { voters: ["n1", "n2", "n3", "n4"] }), { term: 1 }] },
    {
      term: 2,
      prevLogIndex: 1,
      prevLogTerm: 1,
      entries: [change(2, { voters: ["n1", "n2", "n3"] })],
    },
    { term: 3, prevLogIndex: 9, prevLogTerm: 3, entries: [{ term: 3 }] },
    { term: 3, prevLogIndex: 1, prevLogTerm: 1, entries: [{ term: 1 }] },
  ];
  const members = listMembers(createCluster(3, {}, requests)).map(({ name }) => name);
  expect(members).toEqual(["n1", "n2", "n3", "n4"]);
});
