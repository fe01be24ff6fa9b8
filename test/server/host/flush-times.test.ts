import { performance } from "node:perf_hooks";
import { expect, onTestFinished, test, vi } from "vitest";
import { FlushTimes } from "../../../src/server/host/flush-times.ts";

/** The bounds after flushes of 100 ms, of which the thread was `busy`. */
function measure({ count = 12, busy = 0, characters = 1, idleAfter = 0 }) {
  let [now, active] = [0, 0];
  vi.spyOn(performance, "now").mockImplementation(() => now);
  vi.spyOn(performance, "eventLoopUtilization").mockImplementation(() => ({
    active,
    idle: 0,
    utilization: 0,
  }));
  onTestFinished(() => void vi.restoreAllMocks());

  const times = new FlushTimes();
  for (let done = 0; done < count; done++) {
    const end = times.begin([{ term: 1, command: "x".repeat(characters) }]);
    now += 100;
    active += busy;
    end?.();
  }
  now += idleAfter;
  return [times.usualMinimum, times.usualMaximum];
}

test.each([
  ["a slow disk", {}, [100, 100]],
  ["a busy thread", { busy: 99 }, [1, 100]],
  ["large batches", { characters: 1024 * 1024 }, [25, 100]],
  ["too few flushes", { count: 11 }, [null, null]],
  ["old flushes", { idleAfter: 120_000 }, [null, null]],
])("the bounds of a disk's time with %s", (_, given, bounds) => {
  expect(measure(given)).toEqual(bounds);
});
