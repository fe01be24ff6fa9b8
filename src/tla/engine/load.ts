/** Loads compiled text and the constants of a configuration as a running spec, without a file. */
import { EvaluationError, RefusedError } from "./errors.ts";
import { setOf } from "./listed-set.ts";
import * as R from "./runtime.ts";
import type { CompiledSpec, Constants, Foreign } from "./spec.ts";
import { ModelValue, type Value } from "./values.ts";

/**
 * Runs the text that src/tla/compiler/generate.ts gives. It is code: only give it text that this
 * compiler wrote.
 */
export function loadSpec(text: string, constants: Constants, foreign: Foreign = {}): CompiledSpec {
  const build = new Function("R", "C", "H", `"use strict";\n${text}`);
  return build(R, constants, foreign);
}

/** A value of a .cfg: a number, a string, TRUE or FALSE, a name (a model value), or a set of them. */
export type WrittenValue =
  | number
  | string
  | boolean
  | { readonly modelValue: string }
  | { readonly set: readonly WrittenValue[] };

/**
 * Model values by name, in the order in which they are first named. They are compared with `===`, so
 * all values of one model must come from one `ModelValues`.
 */
export class ModelValues {
  readonly #byName = new Map<string, ModelValue>();

  get(name: string): ModelValue {
    let value = this.#byName.get(name);
    if (value === undefined) {
      value = new ModelValue(name, this.#byName.size);
      this.#byName.set(name, value);
    }
    return value;
  }
}

/**
 * The constants' values, with the model values that they are made of.
 *
 * @throws RefusedError for a set whose elements cannot be compared, which TLC rejects too
 */
export function constantsOf(
  written: ReadonlyMap<string, WrittenValue>,
  models: ModelValues,
): Constants {
  const value = (each: WrittenValue): Value => {
    // TLC orders model values by where their names first occur, even as strings.
    if (typeof each === "string") models.get(each);
    if (typeof each !== "object") return each;
    if ("modelValue" in each) return models.get(each.modelValue);
    return setOf(each.set.map(value));
  };
  return new Map(
    [...written].map(([name, each]) => [name, valueOfConstant(name, () => value(each))]),
  );
}

function valueOfConstant(name: string, value: () => Value): Value {
  try {
    return value();
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    throw new RefusedError(`The configuration's value of ${name} is invalid. ${error.message}`);
  }
}
