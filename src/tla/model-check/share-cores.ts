/** Runs as many tasks at the same time as fit on the cores. */

export interface Task<Result> {
  /** How many cores it needs. A task that needs more than the machine has runs alone. */
  readonly cores: number;
  /** A long task starts first, so that the short ones finish while it runs. */
  readonly isLong?: boolean;
  run(): Promise<Result>;
}

/**
 * Runs the tasks, the long ones first, and yields their results in the order of the tasks. After an
 * error no more tasks start, and the running ones finish.
 */
export async function* shareCores<Result>(
  tasks: readonly Task<Result>[],
  cores: number,
): AsyncGenerator<Result> {
  const waiting = [...tasks.entries()].sort(
    ([, a], [, b]) => Number(b.isLong === true) - Number(a.isLong === true),
  );
  const results = new Map<number, Promise<Result>>();
  const running = new Set<Promise<void>>();
  let free = cores;
  let isOver = false;

  const startWhatFits = (): void => {
    for (let next = waiting[0]; next !== undefined; next = waiting[0]) {
      const [index, task] = next;
      if (isOver || (task.cores > free && running.size > 0)) return;
      waiting.shift();
      results.set(index, start(task));
    }
  };
  const start = (task: Task<Result>): Promise<Result> => {
    const result = task.run();
    // `end` never rejects. An error is thrown below, when the task's result has its turn.
    const end = result.then(
      () => undefined,
      () => undefined,
    );
    free -= task.cores;
    running.add(end);
    end.then(() => {
      free += task.cores;
      running.delete(end);
      startWhatFits();
    });
    return result;
  };

  try {
    startWhatFits();
    for (let index = 0; index < tasks.length; index++) {
      // A task that has not started yet will start when enough running tasks have ended.
      while (!results.has(index)) await Promise.race(running);
      yield await (results.get(index) as Promise<Result>);
    }
  } finally {
    isOver = true;
    await Promise.all(running);
  }
}
