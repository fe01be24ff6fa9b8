/** A trace may have any number of names. A cache begins again when it has so many. */
const MAX_REMEMBERED = 20_000;

/**
 * Computes a result once for each key, in all traces. The result must depend only on the key. Then
 * no verdict depends on which trace came first, or on its thread.
 */
export function remember<Input, Result>(
  compute: (input: Input) => Result,
  writeKey: (input: Input) => string = String,
): (input: Input) => Result {
  const results = new Map<string, Result>();

  return (input) => {
    const key = writeKey(input);
    if (results.size === MAX_REMEMBERED) results.clear();
    if (!results.has(key)) results.set(key, compute(input));
    return results.get(key) as Result;
  };
}
