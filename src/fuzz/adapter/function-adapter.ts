/** An adapter that is a function in this process. */
import { setImmediate as yieldToEventLoop } from "node:timers/promises";
import { type Adapter, AdapterError, Interrupted } from "./protocol.ts";

/** Promises alone would starve the timers of the test runner, and that of the time limit. */
const MILLISECONDS_BETWEEN_YIELDS = 20;

/** After the signal, each call rejects with `Interrupted`. So does one that still waits. */
export function adaptFunction<Request>(
  answer: (call: Request) => unknown,
  signal: AbortSignal,
): Adapter {
  let yieldedAt = performance.now();
  let stopWaiting = (_: unknown) => {};
  signal.addEventListener("abort", () => stopWaiting(null), { once: true });

  const ask = (call: string) =>
    new Promise((resolve, reject) => {
      stopWaiting = resolve;
      Promise.resolve(answer(JSON.parse(call))).then(resolve, reject);
    });

  return {
    takeOutput: async () => "",
    call: async (call) => {
      if (performance.now() - yieldedAt > MILLISECONDS_BETWEEN_YIELDS) {
        await yieldToEventLoop();
        yieldedAt = performance.now();
      }
      if (signal.aborted) throw new Interrupted();

      const result = await ask(call).catch((error: unknown) => ({ error: shortStackOf(error) }));
      if (signal.aborted) throw new Interrupted();

      try {
        return JSON.stringify(result, replaceCollections) ?? "undefined";
      } catch (error) {
        throw new AdapterError(`The answer cannot be written as JSON: ${error}`);
      }
    },
  };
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
