/**
 * Code that waits for a file, and does not wait for lines in memory. An async function cannot do
 * that: it always returns a promise, and `HandlerChecker.finish` must return its verdict. So the
 * stages are generators. Read `yield*` as `await`.
 */

/** It resolves when a file can be read further. To `for await` it is an empty batch. */
type Pause = Promise<readonly never[]>;

/** A computation that may pause. It does nothing until `yield*`, `runAsync` or `runSync` gets it. */
export type Work<Result> = Generator<Pause, Result, unknown>;

/** What a function that returns work gives in the end. */
export type ResultOf<Task> = Task extends (...input: never[]) => Work<infer Result>
  ? Result
  : never;

/** Items in batches, with pauses between them. Give each element to `receive`, or use `for await`. */
export type Batches<Item> = Generator<readonly Item[] | Pause, void, unknown>;

/** Work that has its result already. */
// biome-ignore lint/correctness/useYield: it never pauses
export function* finished<Result>(result: Result): Work<Result> {
  return result;
}

/** The items of one element of `Batches`. A pause has none. */
export function* receive<Item>(batch: readonly Item[] | Pause): Work<readonly Item[]> {
  if (!(batch instanceof Promise)) return batch;
  yield batch;
  return [];
}

/** The next batch that has items. Null at the end. */
export function* receiveNext<Item>(batches: Batches<Item>): Work<readonly Item[] | null> {
  for (let next = batches.next(); !next.done; next = batches.next()) {
    const items = yield* receive(next.value);
    if (items.length > 0) return items;
  }
  return null;
}

/** Converts each batch, and passes the pauses on. */
export function* mapBatches<From, To>(
  batches: Batches<From>,
  convert: (items: readonly From[]) => readonly To[],
): Batches<To> {
  for (const batch of batches) yield batch instanceof Promise ? batch : convert(batch);
}

/** Pauses before each batch of an asynchronous source. */
export function* toBatches<Item>(source: AsyncIterable<readonly Item[]>): Batches<Item> {
  const iterator = source[Symbol.asyncIterator]();
  try {
    for (;;) {
      const next = yield* waitFor(iterator.next());
      if (next.done) return;
      yield next.value;
    }
  } finally {
    void iterator.return?.();
  }
}

/** Pauses for a promise. Its error is thrown here, so that each caller on the way can catch it. */
export function* waitFor<Result>(promise: Promise<Result>): Work<Result> {
  const settled: PromiseSettledResult<Result>[] = [];
  yield Promise.allSettled([promise]).then(([result]) => {
    settled.push(result);
    return [];
  });

  const [result] = settled;
  if (result === undefined) throw new RangeError("a reader has skipped a pause");
  if (result.status === "rejected") throw result.reason;
  return result.value;
}

/** Does work that may read files. */
export async function runAsync<Result>(work: Work<Result>): Promise<Result> {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
    await step.value;
  }
}

/** Does work on lines in memory. */
export function runSync<Result>(work: Work<Result>): Result {
  const step = work.next();
  if (!step.done) throw new RangeError("lines in memory have caused a pause");
  return step.value;
}
