import { performance } from "node:perf_hooks";
import { expect, onTestFinished, test, vi } from "vitest";
import { DiskCost } from "../../../src/server/host/disk-cost.ts";
import { DiskClock } from "../../../src/server/storage/disk-clock.ts";
import { system } from "../../../src/server/storage/node-files.ts";

/** The costs after batches of 100 ms, one right after the other. A command waits for one and a half. */
function measure({
  count = 100,
  blocks = 0,
  busy = 0,
  pool = 0,
  characters = 1,
  idleAfter = 0,
  watchedFrom = 0,
}) {
  let [now, idle] = [0, 0];
  const visits: (() => void)[] = [];
  vi.spyOn(performance, "now").mockImplementation(() => now);
  vi.spyOn(performance, "eventLoopUtilization").mockImplementation(() => ({
    idle,
    active: 0,
    utilization: 0,
  }));
  vi.spyOn(system, "visitPool").mockImplementation((done) => void visits.push(done));
  onTestFinished(() => void vi.restoreAllMocks());

  const clock = new DiskClock();
  const cost = new DiskCost(clock);
  for (let done = 0; done < count; done++) {
    cost.watchPool(done >= watchedFrom);
    cost.begin([{ term: 1, command: "x".repeat(characters) }]);
    void clock.run(async () => (now += blocks), now);
    expect(visits.length > 0).toBe(done >= watchedFrom);
    idle += pool;
    for (const end of visits.splice(0)) end();
    idle += 100 - blocks - busy - pool;
    now += 100 - blocks;
    cost.end();
  }
  now += idleAfter;
  return [cost.findUsual("recent", "disk"), cost.findUsual("recent", "pool"), cost.report.recent];
}

test.each([
  ["slow flushes", {}, [150, 0, 150]],
  ["writes that block the thread", { blocks: 100 }, [150, 0, 150]],
  ["a busy thread", { busy: 100 }, [0, 0, 150]],
  ["a busy pool", { pool: 100 }, [0, 150, 150]],
  ["a busy pool that nobody watches", { pool: 100, watchedFrom: 100 }, [0, 0, 150]],
  ["a busy pool, watched for a part of a slot", { pool: 100, watchedFrom: 98 }, [0, 0, 150]],
  ["a busy pool, watched for one slot", { pool: 100, watchedFrom: 95 }, [0, 0, 150]],
  ["slow flushes, watched for one slot", { watchedFrom: 95 }, [150, 0, 150]],
  ["large batches", { characters: 5 * 256 * 1024 }, [22, 0, 150]],
  ["five slow seconds", { count: 50 }, [0, 0, 150]],
  ["too few writes", { count: 15 }, [0, 0, null]],
  ["old writes", { idleAfter: 300_001 }, [0, 0, null]],
])("the costs of the disk, of the pool and of all with %s", (_, given, costs) => {
  expect(measure(given)).toEqual(costs);
});
