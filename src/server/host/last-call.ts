/** A stopping server keeps its folder while a call of its state machine runs. */
import type { Log } from "../monitoring/log.ts";
import type { MachineTurns } from "./machine-turns.ts";

/** How long a stop, or a command after a hand-over, waits for one call of the state machine. */
export const CALL_MILLISECONDS = 10_000;

/**
 * Frees the folder when the state machine is idle. Otherwise a new server could start on it, and
 * apply the same command beside the old call.
 *
 * @returns an error if the call takes too long; the folder is freed whenever that call ends
 */
export async function freeAfterLastCall(
  turns: Pick<MachineTurns, "overdue" | "silentCursor" | "close" | "skipping">,
  free: () => Promise<void>,
  log: Log,
): Promise<Error | null> {
  const anyDuration = Number.NEGATIVE_INFINITY;
  const reason = turns.overdue(anyDuration);
  if (reason !== null) log("warn", `the stop waits, because ${reason}`);
  let timer: NodeJS.Timeout | undefined;
  const isLate = new Promise<boolean>((resolve) => {
    timer = setTimeout(() => resolve(true), CALL_MILLISECONDS);
  });
  const idle = turns.close();
  const freed = idle.then(() => Promise.all(turns.skipping)).then(free);
  const hangs = await Promise.race([isLate, idle.then(() => false)]);
  clearTimeout(timer);
  if (hangs) {
    return new Error(
      `${reason ?? turns.silentCursor(anyDuration)}. The folder stays locked until that call returns or this process ends. Then start the server again.`,
    );
  }
  await freed;
  return null;
}
