import { expect, test } from "vitest";
import { electionTimeout, positionIn, propose } from "../../src/core/index.ts";
import { createCluster, deliver, serverOf, without } from "./cluster.ts";

// @claim AnswersReachTheirClients
test("a command whose index another leader has filled gets no answer", () => {
  const cluster = createCluster(["s1", "s2", "s3"], { appendsNoOp: false });
  const [s1, s2] = [serverOf(cluster, "s1"), serverOf(cluster, "s2")];
  electionTimeout(s1);
  deliver(cluster);
  const lost = { first: propose(s1, ["a", "b"]) ?? 0, count: 2, term: s1.currentTerm };
  deliver(cluster, without("s1"));
  electionTimeout(s2);
  deliver(cluster, without("s1"));
  const kept = { first: propose(s2, ["x", "y"]) ?? 0, count: 2, term: s2.currentTerm };
  deliver(cluster, without("s1"));

  expect([lost.first, kept.first, s2.lastApplied]).toEqual([1, 1, 2]);
  const positions = (receipt: typeof lost) =>
    [1, 2].map((index) => positionIn(receipt, index, s2.log.entryAt(index)));
  expect(positions(lost)).toEqual([null, null]);
  expect(positions(kept)).toEqual([0, 1]);
});

test("an entry before or after the proposed commands is none of them", () => {
  const receipt = { first: 5, count: 2, term: 1 };
  const entry = { term: 1, command: "x" };
  expect([4, 5, 6, 7].map((index) => positionIn(receipt, index, entry))).toEqual([
    null,
    0,
    1,
    null,
  ]);
});
