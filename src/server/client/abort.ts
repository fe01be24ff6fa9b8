/**
 * The part of an AbortSignal that we use, so that our types need neither Node's nor the browser's.
 */
export interface Abort {
  readonly aborted: boolean;
  addEventListener(type: "abort", listener: () => void): void;
  removeEventListener(type: "abort", listener: () => void): void;
}

/** Returns the result of `work`. If the signal aborts first, rejects at once with `abort()`. */
export async function unlessAborted<Result>(
  signal: Abort,
  work: Promise<Result>,
  abort: () => Error,
): Promise<Result> {
  // Avoids an unhandled rejection after an abort.
  work.catch(() => {});
  let onAbort = (): void => {};
  const aborted = new Promise<never>((_, reject) => {
    onAbort = () => reject(abort());
    signal.addEventListener("abort", onAbort);
    if (signal.aborted) onAbort();
  });
  try {
    return await Promise.race([work, aborted]);
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}

/** A timer with a longer time would fire at once. */
export const MAX_TIMER_MILLISECONDS = 2 ** 31 - 1;

/** Returns the result of `work`. If the time is up first, rejects with `late()`. */
export function unlessLate<Result>(
  milliseconds: number,
  work: Promise<Result>,
  late: () => Error,
): Promise<Result> {
  if (milliseconds > MAX_TIMER_MILLISECONDS) return work;
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(late()), Math.max(1, milliseconds));
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** The result of `work`, which never rejects; null if that takes longer. */
export function within<Result>(
  milliseconds: number,
  work: Promise<Result>,
): Promise<Result | null> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(null), milliseconds);
    void work.then((result) => {
      clearTimeout(timer);
      resolve(result);
    });
  });
}

/** Why a call has ended at its signal. */
export const ABORTED = "the request was aborted";

/** The error of a call whose signal has aborted. */
export function describeAbort(): Error {
  return Object.assign(new Error(ABORTED), { name: "AbortError" });
}
