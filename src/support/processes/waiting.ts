/** Shows for which program a command waits, so that a long call never looks like a hang. */

const TICK_SECONDS = 5;
const FIRST_NOTICE_SECONDS = 15;
const NEXT_NOTICE_SECONDS = 60;

/** The calls that have not ended, the oldest first. */
const calls = new Set<{ readonly program: string; readonly begunAt: number }>();

/** A process that runs one command after another shows only the waits of the last. */
let timer: NodeJS.Timeout | undefined;

/** Returns the result of another program's work. Until then, `showWaits` may name the program. */
export async function waitFor<Result>(program: string, work: Promise<Result>): Promise<Result> {
  const call = { program, begunAt: performance.now() };
  calls.add(call);
  try {
    return await work;
  } finally {
    calls.delete(call);
  }
}

/**
 * From now on, names the oldest call whenever the command has been silent for a while. It writes
 * whole lines, which suit a terminal and a log alike.
 *
 * @returns the function to call when the command itself has written something
 */
export function showWaits(write: (text: string) => void): () => void {
  let secondsLeft = FIRST_NOTICE_SECONDS;
  const tick = (): void => {
    const [oldest] = calls;
    if (oldest === undefined) return;
    secondsLeft -= TICK_SECONDS;
    if (secondsLeft > 0) return;

    const seconds = Math.ceil((performance.now() - oldest.begunAt) / 1000);
    write(`waiting for ${oldest.program} (${seconds} s so far)\n`);
    secondsLeft = NEXT_NOTICE_SECONDS;
  };
  clearInterval(timer);
  timer = setInterval(tick, TICK_SECONDS * 1000).unref();

  return () => {
    secondsLeft = FIRST_NOTICE_SECONDS;
  };
}
