/** The election timeout in a program that keeps its thread busy. */
import { performance } from "node:perf_hooks";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ElectionTimer } from "../../../src/server/host/election-timer.ts";

const TIMING = { electionTimeoutMs: 500, heartbeatMs: 100 };

const immediates: (() => void)[] = [];
let now: number;
let timeouts: number[];
let timer: ElectionTimer;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  vi.stubGlobal("setImmediate", (act: () => void) => immediates.push(act));
  vi.spyOn(performance, "now").mockImplementation(() => now);
  vi.spyOn(Math, "random").mockReturnValue(0);
  [now, timeouts] = [0, []];
  timer = new ElectionTimer(TIMING, () => timeouts.push(now));
  timer.reset();
});
afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** One turn of Node's loop: the timer fires at this time, and then the sockets are read. */
function fireAt(time: number, readInput = () => {}): void {
  now = time;
  vi.advanceTimersToNextTimer();
  readInput();
  for (const act of immediates.splice(0)) act();
}

test("a punctual timeout is not extended", () => {
  fireAt(510);
  expect(timeouts).toEqual([510]);
});

test("a late timeout is extended once, also if each timer is late", () => {
  fireAt(800);
  expect(timeouts).toEqual([]);
  fireAt(1300);
  expect(timeouts).toEqual([1300]);
});

test("a paused server that finds its leader alive does not time out", () => {
  fireAt(5000);
  timer.reset();
  fireAt(5200);
  fireAt(9000);
  expect(timeouts).toEqual([]);
});

test("a heartbeat that waits behind a second pause is read first", () => {
  fireAt(5000);
  fireAt(9000, () => timer.reset());
  expect(timeouts).toEqual([]);
});

test("a stopped timer does not time out", () => {
  fireAt(510, () => timer.stop());
  expect(timeouts).toEqual([]);
});
