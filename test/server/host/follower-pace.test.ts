import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { FollowerPace } from "../../../src/server/host/follower-pace.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("a follower pauses after a few entries, and is called when the pause ends", () => {
  const onDue = vi.fn();
  const pace = new FollowerPace(onDue);
  pace.noteCaughtUp(1);
  expect(pace.isPaused).toBe(true);
  vi.runAllTimers();
  expect([pace.isPaused, onDue.mock.calls.length]).toEqual([false, 1]);
});

test.each([0, 1000])("it does not pause after %i entries", (entries) => {
  const pace = new FollowerPace(() => {});
  pace.noteCaughtUp(entries);
  expect(pace.isPaused).toBe(false);
});

test("a stopped server leaves no timer", () => {
  const pace = new FollowerPace(() => {});
  pace.noteCaughtUp(1);
  pace.stop();
  expect(vi.getTimerCount()).toBe(0);
});
