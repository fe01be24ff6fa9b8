import { expect, onTestFinished, test, vi } from "vitest";
import { readActivity } from "../../src/support/processes/activity.ts";
import { countOwnSeconds } from "../../src/support/processes/patience.ts";
import { showWaits, waitFor } from "../../src/support/processes/waiting.ts";

test("a silent command names the program that it waits for, until that has answered", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  const noteOutput = showWaits((line) => lines.push(line));
  const answer = waitFor("TLC", new Promise((resolve) => setTimeout(resolve, 100_000, "done")));

  await vi.advanceTimersByTimeAsync(10_000);
  noteOutput();
  await vi.advanceTimersByTimeAsync(600_000);

  expect(await answer).toBe("done");
  expect(lines).toEqual(["waiting for TLC (25 s so far)\n", "waiting for TLC (85 s so far)\n"]);
});

test.each([
  ["sleeps", false, 0, 5],
  ["has a core", true, 5, 5],
  ["shares a core with many", true, 0.25, 0.25],
  ["gets no core", true, 0, 0],
])("the own time of a solver that %s", (_, isAwake, used, seconds) => {
  const before = { isAwake, cpuSeconds: 7 };
  expect(countOwnSeconds(before, { isAwake, cpuSeconds: 7 + used }, 5)).toBe(seconds);
});

test.runIf(process.platform === "linux")("/proc and ps both show the CPU time", () => {
  for (const platform of ["linux", "freebsd"]) {
    const { user, system } = process.cpuUsage();
    const shown = readActivity([process.pid], platform);
    expect(shown?.cpuSeconds).toBeGreaterThan((user + system) / 1e6 - 1.1);
  }
});
