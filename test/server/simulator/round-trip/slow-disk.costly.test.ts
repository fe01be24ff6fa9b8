/** A leader with a slow disk hands over, and no other leader does. */
import { afterAll, expect, onTestFinished, test } from "vitest";
import { isLong } from "../../../sample.ts";
import { at } from "../defects.ts";
import type { DiskResult, DiskScenario } from "./slow-disk-worker.ts";
import { startProgram } from "./start-worker.ts";

const start = startProgram<DiskScenario, DiskResult>;
const worker = await start("slow-disk-worker.ts");
afterAll(() => worker.close());

const SLOW: DiskScenario = { servers: 3, seconds: 10, pause: 50, slow: { disks: 1, flush: 50 } };
const UNMOVED = { elections: 0, counted: 0, lost: [] };

test.each([
  { servers: 3, disks: 1 },
  { servers: 5, disks: 1 },
  { servers: 5, disks: 2 },
])(
  "$servers servers with $disks slow disks are fast within ten seconds",
  async ({ servers, disks }) => {
    const result = await worker.measure({ ...SLOW, servers, pause: 5, slow: { disks, flush: 50 } });
    if (process.env.LOCKSTEP_MEASURE) console.log(result);
    expect(result).toMatchObject({ elections: 1, counted: 1, lost: [] });
    expect(result.lastMedian).toBeLessThanOrEqual(1.2 * result.healthyMedian);
  },
);

test.each<[string, Partial<DiskScenario>]>([
  ["half of its flushes take 200 ms", { slow: { disks: 1, flush: 200 }, share: 0.5 }],
  ["it stands still for 400 ms of 500", { slow: { disks: 1, flush: 400 }, period: 500, pause: 5 }],
  [
    "it stands still every five seconds",
    { slow: { disks: 1, flush: 350 }, period: 5000, pause: 100, seconds: 110 },
  ],
])("the leader hands over if %s", async (_, scenario) => {
  const result = await worker.measure({ ...SLOW, ...scenario });
  if (process.env.LOCKSTEP_MEASURE) console.log(result);
  expect(result).toMatchObject({ elections: 1, counted: 1, lost: [], leaderFlush: 1 });
});

test("a transfer to any voter avoids the one with a slow disk", async () => {
  const result = await worker.measure({ ...SLOW, isFollowerSlow: true });
  expect(result).toMatchObject({ elections: 1, leaderFlush: 1 });
});

test.each([0.004, 0.07])(
  "the leader stays if each disk is slow in %f of its flushes",
  async (share) => {
    // About every third slot is then slow, in one of the two spans. Chance is most misleading there.
    const seconds = isLong ? 3600 : 30;
    const slow = { disks: 3, flush: 350 };
    expect(await worker.measure({ servers: 3, seconds, pause: 100, slow, share })).toMatchObject({
      counted: 0,
      lost: [],
    });
  },
);

test.each<[string, Partial<DiskScenario>]>([
  ["equally slow disks", { slow: { disks: 3, flush: 50 } }],
  ["a fast minority", { servers: 5, slow: { disks: 3, flush: 50 } }],
  ["two servers", { servers: 2 }],
  ["a slightly slower disk", { slow: { disks: 1, flush: 5 } }],
  ["one long flush", { slow: { disks: 1, flush: 300, lasts: 60 } }],
  ["three slow seconds", { slow: { disks: 1, flush: 50, lasts: 3000 } }],
  ["the setting turned off", { slowDiskHandover: false }],
])("the leader stays with %s", async (_, scenario) => {
  expect(await worker.measure({ ...SLOW, ...scenario })).toMatchObject(UNMOVED);
});

test.each([3, 5])("the leader of %i servers stays with equal, noisy disks", async (servers) => {
  const seconds = isLong ? 3600 : 60;
  const result = await worker.measure({ servers, seconds, pause: 100, isNoisy: true });
  expect(result).toMatchObject(UNMOVED);
  expect(result.lastMedian).toBeGreaterThan(5);
});

test("a leader that an operator has chosen stays for a minute", async () => {
  const { handovers } = await worker.measure({ ...SLOW, seconds: 65, isChosen: true });
  expect(handovers).toHaveLength(1);
  expect(handovers[0]).toBeGreaterThan(57_000);
});

test("peers that report no times do not count as fast", async () => {
  const noReport = at(
    "transport/pong",
    "diskCosts: { recent, lasting }",
    "diskCosts: { recent: null, lasting: null }",
  );
  const silent = await start("slow-disk-worker.ts", [noReport]);
  onTestFinished(() => silent.close());
  expect(await silent.measure(SLOW)).toMatchObject(UNMOVED);
});
