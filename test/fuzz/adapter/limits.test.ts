/** `fuzzRaft` shows a failure at once, and ends at a time limit or a signal. */
import { expect, onTestFinished, test, vi } from "vitest";
import { type FuzzReport, fuzzRaft } from "../../../src/check.ts";
import { alone } from "./alone.mjs";

type Request = Parameters<ReturnType<typeof alone>>[0];
const NEVER = new Promise<never>(() => {});

/** Fuzzes a Raft whose log has little room. So many calls after the failure, it calls `end`, and hangs. */
async function failAndHang(calls: number, end: () => void, options: object) {
  const raft = alone();
  let left = Infinity;
  let found = 0;
  const answer = (request: Request) => {
    if (left-- === 0) {
      end();
      return NEVER;
    }
    const result = raft(request);
    return result.state.log.length > 7 ? { error: "full" } : result;
  };
  const onFailure = ({ moves }: FuzzReport["failures"][number]) => {
    [left, found] = [calls, moves.length];
  };
  const error = await fuzzRaft(answer, { servers: [1], onFailure, ...options }).catch((it) => it);
  return {
    found,
    message: error.message,
    best: (error.cause as FuzzReport).failures[0]?.moves.length,
  };
}

test("a failure is printed before any further call", async () => {
  const stop = new AbortController();
  const write = vi.spyOn(process.stderr, "write").mockImplementation(() => {
    stop.abort();
    return true;
  });
  onTestFinished(() => write.mockRestore());
  await expect(fuzzRaft(alone(), { signal: stop.signal })).rejects.toThrow(
    /^IsMajority.*could not be shrunk/s,
  );
  expect(write.mock.calls.join()).toMatch(
    /run 1 fails by IsMajority.*options \{"seed":1,"runs":1\}/s,
  );
});

test("a signal during shrinking gives the best counterexample so far", async () => {
  const stop = new AbortController();
  const { found, best, message } = await failAndHang(200, () => stop.abort(), {
    signal: stop.signal,
  });
  expect(message).toMatch(/^NeverThrows.*It was interrupted/s);
  expect(best).toBeLessThan(found);
});

test.each([false, true])(
  "a time limit ends a call that hangs (keepGoing: %s)",
  async (keepGoing) => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const timeLimit = 3_600_000;
    const { found, best } = await failAndHang(0, () => vi.advanceTimersByTime(timeLimit), {
      timeLimit,
      keepGoing,
    });
    expect(best).toBe(found);
  },
);

test("without a failure, the runs before the time limit pass", async () => {
  const raft = alone();
  let calls = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => 100_000 * calls);
  onTestFinished(() => clock.mockRestore());
  const counting = (request: Request) => {
    calls++;
    return raft(request);
  };
  const { notes } = await fuzzRaft(counting, { servers: [1], timeLimit: 1_000_000 });
  expect(notes).toContain("Only 1 of 400 runs were made.");
});

test.each([
  [10, "holds"],
  [1_000_000, "NeverHangs"],
])("a call that waits at the time limit for %i ms more gives %s", async (delay, expected) => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const timeLimit = 3_600_000;
  const raft = alone();
  const slowInSecondRun = async (request: Request & { seed?: number }) => {
    if (request.seed === 2) {
      vi.advanceTimersByTime(timeLimit);
      setImmediate(() => void vi.advanceTimersByTimeAsync(5000));
      await new Promise((resolve) => setTimeout(resolve, delay));
    }
    return { ...raft(request), offers: { seed: true } };
  };
  const outcome = await fuzzRaft(slowInSecondRun, { servers: [1], timeLimit }).then(
    ({ verdict }) => verdict,
    ({ message }) => message,
  );
  expect(outcome).toContain(expected);
});

test("no pass comes of no run, or of a signal", async () => {
  await expect(fuzzRaft(() => NEVER, { timeLimit: 1 })).rejects.toThrow("No run ended within");
  const stop = new AbortController();
  const result = fuzzRaft(alone(), { servers: [1], signal: stop.signal });
  stop.abort(new Error("enough"));
  await expect(result).rejects.toThrow("enough");
});

test("an allowed rule needs no certificate", async () => {
  const file = { format: "lockstep-schedule", version: 1, forgotten: null, dials: {} };
  const replay = JSON.stringify({ ...file, moves: ["timeout s1"] });
  const options = { replay, allow: ["IsMajority"] };
  expect((await fuzzRaft(alone(), options)).notes.join()).toContain("UNCERTIFIED");
});
