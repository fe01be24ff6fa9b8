/** Whole servers meet the bound of spec/extensions/RaftRoundTrip.tla. docs/measurements.md states these bounds. */
import { afterAll, expect, onTestFinished, test } from "vitest";
import { estimateBytes } from "../../../../src/server/host/compaction.ts";
import { COMMAND, MINORITIES, type Scenario, SMALL_LIMITS } from "./scenario.ts";
import { startWorker } from "./start-worker.ts";

const [DELAY, FLUSH] = [10, 3];

const IDLE: Scenario = {
  seed: 1,
  servers: 5,
  minority: "healthy",
  delay: DELAY,
  flush: FLUSH,
  commands: 10,
  pause: [40, 140],
  hasSmallLimits: false,
};
const BUSY: Scenario = { ...IDLE, commands: 200, pause: [0, 4] };
const COMPACTING: Scenario = { ...BUSY, commands: 800, hasSmallLimits: true };

const roundTripWith = (flushes: number) => 2 * DELAY + flushes * FLUSH;

const servers = await startWorker();
afterAll(() => servers.close());

// @claim OneRoundACommand
test.each([3, 5])("%i servers answer after two delays and two flushes", async (count) => {
  const { times } = await servers.measure({ ...IDLE, servers: count });
  expect(new Set(times)).toEqual(new Set([roundTripWith(2)]));
});

// @claim SlowMinority
test.each([
  { name: "idle", scenario: IDLE, flushes: 2 },
  { name: "under load", scenario: BUSY, flushes: 3 },
  { name: "with unequal disks", scenario: { ...BUSY, leaderFlush: 2.75 }, flushes: 4 },
])(
  "two slow or stopped servers of five change the time of no command: $name",
  async ({ scenario, flushes }) => {
    const { times } = await servers.measure(scenario);
    expect(Math.max(...times)).toBeLessThanOrEqual(roundTripWith(flushes));
    expect(Math.max(...times)).toBeGreaterThan(roundTripWith(flushes - 1));

    for (const minority of MINORITIES.slice(1)) {
      expect((await servers.measure({ ...scenario, minority })).times, minority).toEqual(times);
    }
  },
);

test.each(MINORITIES)(
  "time and memory stay bounded across snapshots and log files: %s",
  async (minority) => {
    const { times, entries, queuedBytes } = await servers.measure({ ...COMPACTING, minority });
    const longest = roundTripWith(8);
    expect(Math.max(...times)).toBeLessThanOrEqual(longest);

    // On average, less than one command comes in a millisecond.
    const underWay = longest;
    const entryBytes = estimateBytes({ term: 1, command: COMMAND });
    const mostEntries = (2 * SMALL_LIMITS.snapshotBytes) / entryBytes + underWay;
    expect(entries).toBeLessThanOrEqual(mostEntries);
    expect(COMPACTING.commands).toBeGreaterThan(2 * mostEntries);

    // The last request may pass the limit.
    expect(queuedBytes).toBeLessThanOrEqual(2 * SMALL_LIMITS.maxQueueBytes);
    if (minority === "frozen")
      expect(queuedBytes).toBeGreaterThanOrEqual(SMALL_LIMITS.maxQueueBytes);
  },
);

test("a command takes longer while 64 requests to a follower are unanswered", async () => {
  const distant: Scenario = { ...BUSY, commands: 300, delay: 50, flush: 1, pause: [1, 1] };
  const { times } = await servers.measure(distant);
  const bound = 2 * distant.delay + 3 * distant.flush;
  expect(times.findIndex((time) => time > bound)).toBeGreaterThanOrEqual(64);
});

test("a leader that waits for all followers misses the bound, but only if some are slow", async () => {
  const broken = await startWorker({
    file: "src/core/commitment.ts",
    find: "areEnough(server, server.rules.holdersOf, index)",
    by: "server.peers.every((peer) => server.matchIndex.get(peer) >= index)",
  });
  onTestFinished(() => broken.close());

  for (const minority of MINORITIES) {
    const { times } = await broken.measure({ ...IDLE, minority });
    expect(Math.max(...times) > roundTripWith(2), minority).toBe(minority !== "healthy");
  }
});

test("a leader that waits for its next heartbeat answers, but misses the bound", async () => {
  const broken = await startWorker({
    file: "src/core/step.ts",
    find: "for (const peer of server.peers) sendPending(server, peer);",
    by: "",
  });
  onTestFinished(() => broken.close());

  const longest = Math.max(...(await broken.measure(IDLE)).times);
  expect(longest).toBeGreaterThan(roundTripWith(8));
  expect(longest).toBeLessThan(Number.POSITIVE_INFINITY);
});
