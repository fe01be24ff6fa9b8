import * as fc from "fast-check";
import { expect, test } from "vitest";
import { electionTimeout, heartbeat, propose, receive, type Server } from "../../src/core/index.ts";
import { progressOf } from "../../src/core/progress.ts";
import { collect, createCluster, deliver, logOf, serverOf, without } from "./cluster.ts";

const IDS = ["s1", "s2", "s3"];
const MAX_IN_FLIGHT = 2;

const MOVES = fc.array(fc.tuple(fc.nat(19), fc.nat(1000)), { minLength: 300, maxLength: 300 });

test("the invariants of Progress hold while messages are lost, repeated and late", async () => {
  const seen = new Set<string>();
  const run = (moves: readonly (readonly [kind: number, pick: number])[]): void => {
    const matched = new Map<string, number>();
    const observer = (server: Server): void => {
      for (const peer of server.role === "Leader" ? server.peers : []) {
        const { matchIndex, nextIndex, isProbed, requestsInFlight } = progressOf(server, peer);
        const key = `${server.currentTerm} ${peer}`;
        const holds =
          (matched.get(key) ?? 0) <= matchIndex &&
          matchIndex < nextIndex &&
          nextIndex <= server.log.lastIndex + 1 &&
          requestsInFlight <= MAX_IN_FLIGHT;
        if (!holds)
          throw new Error(`${server.id} of ${peer}: ${JSON.stringify(progressOf(server, peer))}`);
        matched.set(key, matchIndex);
        if (matchIndex > 0) seen.add(isProbed ? "probed again" : `${requestsInFlight} in flight`);
      }
    };
    const options = { observer, maxRequestsInFlight: MAX_IN_FLIGHT, maxEntriesPerRequest: 2 };
    const cluster = createCluster(IDS, options);
    for (const [kind, pick] of moves) {
      const server = serverOf(cluster, `s${1 + (pick % IDS.length)}`);
      const position = pick % Math.max(1, cluster.inFlight.length);
      const message = cluster.inFlight[position];
      if (kind === 0 && pick % 4 === 0) electionTimeout(server);
      else if (kind < 3) heartbeat(server);
      else if (kind < 7) propose(server, ["x"]);
      else if (message !== undefined) {
        // On 7 the message is lost, and on 8 it may arrive again.
        if (kind !== 8) cluster.inFlight.splice(position, 1);
        if (kind !== 7) receive(serverOf(cluster, message.to), message);
      }
      collect(cluster);
    }
  };
  await fc.assert(fc.property(MOVES, run), { seed: 1, numRuns: 50 });
  expect([...seen].sort()).toEqual(["0 in flight", "1 in flight", "2 in flight", "probed again"]);
});

test.each([0, 1, 2, 5])(
  "a follower with wrong entries catches up if a round trip takes %i heartbeats",
  (heartbeats) => {
    const cluster = createCluster(IDS, { maxEntriesPerRequest: 2 });
    const [old, first, second] = IDS.map((id) => serverOf(cluster, id)) as [Server, Server, Server];
    electionTimeout(old);
    deliver(cluster);
    propose(old, ["lost", "lost"]);
    deliver(cluster, () => false);
    electionTimeout(first);
    deliver(cluster, without("s1"));
    propose(first, Array(20).fill("x"));
    deliver(cluster, without("s1"));
    electionTimeout(second);
    deliver(cluster, without("s1"));
    // Nothing is lost from here on. Each answer arrives after the next heartbeats.
    const deliverOnce = () => {
      collect(cluster);
      for (const message of cluster.inFlight.splice(0))
        receive(serverOf(cluster, message.to), message);
    };
    heartbeat(second);
    for (let round = 0; round < 40; round++) {
      deliverOnce();
      collect(cluster);
      const answers = cluster.inFlight.splice(0);
      for (let beat = 0; beat < heartbeats; beat++) heartbeat(second);
      for (const answer of answers) receive(second, answer);
    }
    expect(logOf(old)).toEqual(logOf(second));
  },
);

test("a member without progress is an error, not an index of 0", () => {
  const server = serverOf(createCluster(IDS), "s1");
  server.matchIndex.delete("s2");
  expect(() => progressOf(server, "s2")).toThrow("the progress of member s2 is missing");
});
