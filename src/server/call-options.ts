/** Lets a program end its wait for a server in its own process. */
import { ABORTED, type Abort, describeAbort, unlessAborted } from "./client/abort.ts";
import { READ_SETTINGS } from "./client/client-options.ts";
import type { Outcome } from "./running-server.ts";
import { checkSettings, faultOf, isObject, SettingError } from "./settings/settings.ts";

/** How long to wait for a call of a server. */
export interface CallOptions {
  /** An AbortSignal, such as `AbortSignal.timeout(5000)`. It ends the wait, but not the work. */
  readonly signal?: Abort;
}

/**
 * Begins a request, and resolves to its outcome. It never rejects.
 *
 * @param afterAbort the status if the signal aborts after the request has begun
 */
export function outcomeOf(
  begin: (done: (outcome: Outcome) => void) => void,
  options: CallOptions | undefined,
  afterAbort: "unknown" | "refused",
): Promise<Outcome> {
  // As the callback of `map`, a method gets a number here.
  if (typeof options !== "object" || options === null) return new Promise(begin);
  const fault = faultOf(READ_SETTINGS, options);
  const { signal } = options;
  if (fault !== null || signal?.aborted === true) {
    return Promise.resolve({ status: "refused", reason: fault ?? ABORTED });
  }
  return new Promise((resolve) => {
    const abort = () => resolve({ status: afterAbort, reason: ABORTED });
    signal?.addEventListener("abort", abort);
    begin((outcome) => {
      signal?.removeEventListener("abort", abort);
      resolve(outcome);
    });
  });
}

/** The result of some work. Rejects with an error of the name `AbortError` if the signal aborts. */
export async function resultOf<Result>(
  begin: () => Promise<Result>,
  options: CallOptions,
): Promise<Result> {
  checkSettings(READ_SETTINGS, options);
  const { signal } = options;
  if (signal?.aborted === true) throw describeAbort();
  return await (signal === undefined ? begin() : unlessAborted(signal, begin(), describeAbort));
}

/** Throws a SettingError for options in the place of a server's name. */
export function checkServerName(given: unknown): void {
  if (!isObject(given)) return;
  throw new SettingError(
    "the first argument is a server's name, or undefined. Give options second.",
  );
}
