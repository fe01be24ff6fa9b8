/** Elections without a winner are a stall only if the candidates have had the time to read their replies. */
import { expect, test } from "vitest";
import { Cluster } from "../../src/chaos/plan/cluster.ts";
import type { Message } from "../../src/chaos/plan/message.ts";
import { diagnoseIdleness } from "../../src/chaos/plan/stalls.ts";
import { Watch } from "../../src/chaos/plan/watch.ts";
import { readSettings } from "../../src/chaos/settings.ts";

const EMPTY = { term: 1, index: 0, indexTerm: 0, entries: [], commit: 0, isRejection: false };
const toMessage = (kind: Message["kind"]): Message => ({ ...EMPTY, kind, peer: "" });

/** One of three servers asks for pre-votes at a steady pace, and never leads. Times are in waits. */
function diagnose(pace: number, latency: number) {
  const cluster = new Cluster(1, readSettings({ ordered: false }), () => {});
  const { servers, leader } = cluster;
  const watch = new Watch(cluster, servers, () => cluster.now);
  for (; ; cluster.now++) {
    for (const _ of cluster.others(leader))
      if (cluster.now % pace === 0) watch.noteSent(leader, toMessage("preVote"));
    for (const _ of cluster.others(leader))
      if (cluster.now % pace === latency) watch.noteReceived(leader, toMessage("preVoteReply"));
    const result = diagnoseIdleness(cluster, watch, []);
    if (result !== undefined) return typeof result === "string" ? result : result.name;
  }
}

test.for([
  ["the replies come at once", 10, 0, "MajorityElects"],
  ["the replies come just before the timeout", 10, 9, "starved"],
  ["a wait lasts as long as a timeout", 1, 0, "starved"],
  ["a wait lasts a quarter of a timeout, and a reply half", 4, 2, "starved"],
] as const)("%s", ([, pace, latency, result]) => {
  expect(diagnose(pace, latency)).toBe(result);
});

/** Leaders follow each other, each for 250 waits. A follower gets their requests from these indexes. */
function diagnoseLeaders(indexAt: (age: number) => number) {
  const cluster = new Cluster(1, readSettings({ ordered: false }), () => {});
  const { servers, leader, logs } = cluster;
  const watch = new Watch(cluster, servers, () => cluster.now);
  for (; ; cluster.now++) {
    const [term, age] = [1 + Math.floor(cluster.now / 250), cluster.now % 250];
    const request = { ...toMessage("entries"), term, index: indexAt(age) };
    if (age === 0) logs.add({ ...request, index: 999, entries: [{ term, members: undefined }] });
    if (age === 0) watch.noteSent(leader, { ...toMessage("campaign"), term });
    watch.noteSent(leader, request);
    for (const follower of cluster.others(leader)) {
      watch.noteReceived(follower, request);
      watch.noteSent(follower, { ...toMessage("reply"), term });
    }
    const result = diagnoseIdleness(cluster, watch, []);
    if (result !== undefined) return typeof result === "string" ? result : "stalled";
  }
}

test("a leader that repairs a long log all the time has not stalled, and one that stands still has", () => {
  expect(diagnoseLeaders((age) => age)).toBe("starved");
  expect(diagnoseLeaders(() => 5)).toBe("stalled");
});
