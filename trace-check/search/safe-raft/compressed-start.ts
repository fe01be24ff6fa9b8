/**
 * An initial snapshot is a long run of one entry. IsStart and Init of SafeRaft treat all indexes of
 * such a run alike, so they get each run as one entry. Their cost then follows the lines of a
 * trace.
 */
import { field, fieldName, replaced, tuple } from "../../../src/tla/engine/runtime.ts";
import type { FunctionValue, Value } from "../../../src/tla/engine/values.ts";

type SpecLog = readonly Value[];

const listIn = (start: Value, name: string) =>
  (field(start, fieldName(name)) as FunctionValue).list();

/** Two compressed forms of the constant Start, and a function that expands the result. */
export function compressStart(start: Value) {
  const committed = listIn(start, "committed");
  const logs = listIn(start, "log").map((log) => (log as FunctionValue).list());
  const commitIndexes = listIn(start, "commitIndex") as readonly number[];
  const ends = endsOfRuns([committed, ...logs], commitIndexes);
  const compress = (log: SpecLog) => tuple(ends.flatMap((end) => log[end - 1] ?? []));
  const forInit = withFields(start, { committed: compress(committed) });
  return {
    /** IsStart holds for this form exactly if it holds for the original. */
    forIsStart: withFields(forInit, {
      log: tuple(logs.map(compress)),
      commitIndex: tuple(commitIndexes.map((index) => ends.indexOf(index) + 1)),
    }),
    /** Init gives the same state for this form, except for the variable `committed`. */
    forInit,
    /** Expands the runs of `committed` to their full length. */
    expanded(variable: Value): Value {
      const all = new Array<Value>(committed.length);
      for (const [run, value] of (variable as FunctionValue).list().entries())
        all.fill(value, ends[run - 1] ?? 0, ends[run]);
      return tuple(all);
    },
  };
}

/** The indexes, in order, after which a log changes or ends, or its committed part ends. */
function endsOfRuns(logs: readonly SpecLog[], commitIndexes: readonly number[]): readonly number[] {
  const ends = new Set(commitIndexes);
  for (const log of new Set(logs)) {
    for (let index = 1; index < log.length; index++)
      if (log[index] !== log[index - 1]) ends.add(index);
    ends.add(log.length);
  }
  // An empty log has no run.
  ends.delete(0);
  return [...ends].sort((a, b) => a - b);
}

/** A copy of a record, with other values in some fields. */
function withFields(original: Value, fields: Readonly<Record<string, Value>>): Value {
  let result = original as FunctionValue;
  for (const [name, value] of Object.entries(fields))
    result = replaced(result, result.domain.position(name), value);
  return result;
}
