/** The result of a call: a promise if the state machine is async. */
export type MaybePromise<Value> = Value | Promise<Value>;

/** Whether `await` would wait for a value: a promise of any class, or anything else with `then`. */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  const hasFields = typeof value === "function" || (typeof value === "object" && value !== null);
  return hasFields && "then" in value && typeof value.then === "function";
}

/** Converts the result of a state machine: at once, or when it is there if it is a thenable. */
export function mapResult<Value, Mapped>(
  result: Value | PromiseLike<Value>,
  map: (value: Value) => MaybePromise<Mapped>,
): MaybePromise<Mapped> {
  if (!isThenable(result)) return map(result);
  return Promise.resolve(result as PromiseLike<Value>).then(map);
}
