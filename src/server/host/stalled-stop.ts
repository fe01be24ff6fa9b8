import { CALL_MILLISECONDS } from "./last-call.ts";

const POLL_MILLISECONDS = 500;

/**
 * Waits for a stop, unless one operation on the disk takes as long as a call of the state machine may. A stop
 * whose writes make progress may take any time: it may be writing the only copy of the state.
 *
 * @param waitingSince when the oldest unfinished operation began; null if there is none
 * @returns an error if the disk has stalled, otherwise null
 */
export async function unlessDiskStalls(
  closing: Promise<void>,
  waitingSince: () => number | null,
): Promise<Error | null> {
  const begunAt = performance.now();
  let timer: NodeJS.Timeout | undefined;
  const stalled = new Promise<Error>((resolve) => {
    timer = setInterval(() => {
      const now = performance.now();
      if (now - Math.max(begunAt, waitingSince() ?? now) < CALL_MILLISECONDS) return;
      const what = `the disk has not finished a write or a read within ${CALL_MILLISECONDS / 1000} s of the stop`;
      const advice =
        "The folder stays locked until that ends or this process ends. Check the disk, then start the server again.";
      resolve(new Error(`${what}. ${advice}`));
    }, POLL_MILLISECONDS);
  });
  return await Promise.race([closing.then(() => null), stalled]).finally(() =>
    clearInterval(timer),
  );
}
