/** `T.edits` of cached code: it builds a change edit by edit, and reads the variable through it. */
import { apply, tuple } from "../functions.ts";
import type { FunctionValue, Value } from "../values.ts";
import { changed, EXCEPT, touches } from "./changes.ts";
import { answerOf, HAS_KEY, type Question } from "./questions.ts";

/** How the cache reads a variable, so that its recording has that. */
interface Reader {
  read(state: Int32Array, variable: number): Value;
  readPath(state: Int32Array, variable: number, keys: readonly Value[]): Value;
  ask(question: Question, operand: Value, state: Int32Array, variable: number, keys: []): Value;
}

export class Edits {
  readonly #cache: Reader;

  constructor(cache: Reader) {
    this.#cache = cache;
  }

  /** A change with one more edit: see changes.ts. */
  edit(change: Value, edit: readonly Value[]): Value {
    return tuple([...(change as FunctionValue).list(), tuple(edit)]);
  }

  /**
   * A change with one more clause of an EXCEPT.
   *
   * @param value gives the new element. If it has a parameter, that is `@`.
   */
  clause(
    change: Value,
    now: Int32Array,
    variable: number,
    keys: readonly Value[],
    value: (old?: Value) => Value,
  ): Value {
    const element =
      value.length === 0 ? value() : value(this.readChanged(change, now, variable, keys));
    return this.edit(change, [EXCEPT, ...keys, element]);
  }

  /** `readPath`, in the variable as it is after a change. */
  readChanged(change: Value, now: Int32Array, variable: number, keys: readonly Value[]): Value {
    if (keys.length > 0 && !touches(change, keys)) return this.#cache.readPath(now, variable, keys);
    return keys.reduce(apply, changed(this.#cache.read(now, variable), change));
  }

  /** `key \in DOMAIN variable`, as the variable is after a change. */
  hasChangedKey(key: Value, change: Value, now: Int32Array, variable: number): Value {
    if (!touches(change, [key])) return this.#cache.ask(HAS_KEY, key, now, variable, []);
    return answerOf(HAS_KEY, this.readChanged(change, now, variable, []), key);
  }
}
