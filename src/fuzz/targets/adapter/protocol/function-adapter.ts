/** An adapter that is a function in this process. */
import { setImmediate as yieldToEventLoop } from "node:timers/promises";
import { excerpt } from "../../../../support/text.ts";
import type { FuzzSignal } from "../../../engine/signal.ts";
import { type Adapter, AdapterError, Interrupted } from "./protocol.ts";

/** Promises alone would starve the timers of the test runner, and that of the time limit. */
const MILLISECONDS_BETWEEN_YIELDS = 20;

/** As long as the command waits for an answer by default. */
const SECONDS_FOR_AN_ANSWER = 5;

/** As long as the command waits for its first answer by default. */
const MILLISECONDS_FOR_A_CALL = 30_000;

/** A call hangs if it waits during so many looks. A pause of the whole process counts as one. */
const LOOKS_FOR_A_HANG = 20;
const HANG = Symbol("hang");

interface FunctionAdapter extends Adapter {
  /** Lets the process exit. */
  end(): void;
  /**
   * Waits for the call that was interrupted, if there is one. Otherwise a Raft with a deadlock
   * would pass by the runs before it.
   *
   * @param signal ends the wait
   * @throws Error if the answer does not come
   */
  requireLastAnswer(signal?: FuzzSignal): Promise<void>;
}

/** After the signal, each call rejects with `Interrupted`. So does one that still waits. */
export function adaptFunction<Request>(
  answer: (call: Request) => unknown,
  signal: AbortSignal,
  callTimeLimit = MILLISECONDS_FOR_A_CALL,
): FunctionAdapter {
  let yieldedAt = performance.now();
  let stopWaiting = (_: unknown) => {};
  let last: { call: string; since: number; result: Promise<unknown> } | null = null;
  signal.addEventListener("abort", () => stopWaiting(null), { once: true });

  // This timer also keeps the process alive. Without it, a script with a deadlock exits with 0.
  let looks = 0;
  const watchdog = setInterval(() => {
    if (++looks > LOOKS_FOR_A_HANG) stopWaiting(HANG);
  }, callTimeLimit / LOOKS_FOR_A_HANG);

  const ask = (call: string) =>
    new Promise((resolve, reject) => {
      stopWaiting = resolve;
      looks = 0;
      const result = Promise.resolve(answer(JSON.parse(call)));
      last = { call, since: performance.now(), result };
      result.then(resolve, reject);
    });

  return {
    end: () => clearInterval(watchdog),
    takeOutput: async () => "",
    requireLastAnswer: async (stop) => {
      if (last === null || !signal.aborted || stop?.aborted) return;
      const left = last.since + 1000 * SECONDS_FOR_AN_ANSWER - performance.now();
      if (await isLate(last.result, Math.max(0, left), stop))
        throw new Error(
          `NeverHangs: the time limit has passed, and a call got no answer within ${SECONDS_FOR_AN_ANSWER} s. Look for a deadlock, or a promise that is never resolved.\nThe call: ${excerpt(last.call)}`,
        );
    },
    call: async (call) => {
      if (performance.now() - yieldedAt > MILLISECONDS_BETWEEN_YIELDS) {
        await yieldToEventLoop();
        yieldedAt = performance.now();
      }
      if (signal.aborted) throw new Interrupted();

      const result = await ask(call).catch((error: unknown) => ({ error: shortStackOf(error) }));
      if (signal.aborted) throw new Interrupted();
      if (result === HANG)
        throw new AdapterError(
          `A call got no answer within ${callTimeLimit / 1000} s. Look for a deadlock, or a promise that is never resolved. If it is only slow, raise callTimeLimit.`,
          "NeverHangs",
        );

      try {
        return JSON.stringify(result, replaceCollections) ?? "undefined";
      } catch (error) {
        throw new AdapterError(`The answer cannot be written as JSON: ${error}`);
      }
    },
  };
}

/** Whether the time passes before the promise settles, and before the signal. */
function isLate(
  result: Promise<unknown>,
  milliseconds: number,
  signal?: FuzzSignal,
): Promise<boolean> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve(false);
    };
    const timer = setTimeout(resolve, milliseconds, true);
    signal?.addEventListener("abort", end);
    result.then(end, end);
  });
}

function shortStackOf(error: unknown): string {
  if (error instanceof Error && error.stack) return error.stack.split("\n", 4).join("\n");
  return `"${error}"`;
}

/** JSON would write a Map or a Set as an empty object. */
function replaceCollections(_key: string, value: unknown): unknown {
  if (value instanceof Map) return Object.fromEntries(value);
  return value instanceof Set ? [...value] : value;
}
