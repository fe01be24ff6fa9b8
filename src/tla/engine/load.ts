/** Loads compiled text and the constants of a configuration as a running spec, without a file. */
import { EvaluationError, invalidModel } from "./errors.ts";
import { setOf } from "./listed-set.ts";
import type { Model } from "./model.ts";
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

/** A compiled model as texts, which can be sent to another thread. */
export interface ModelCode {
  readonly plain: string;
  /** The code with caches. Null if the compiler cannot write that. */
  readonly cached: string | null;
  readonly constants: ReadonlyMap<string, WrittenValue>;
}

/** A model that another thread can load too. */
export interface LoadedModel extends Model {
  readonly code: ModelCode;
}

/** The specs that were loaded, by their code. */
export type LoadedSpecs = Map<string, CompiledSpec>;

/**
 * Loads a compiled model. It reads `code.cached` only when a search has become long.
 *
 * @param loaded give the same map for models that differ only in constants, and they run faster.
 * An earlier model with the same code must not be used afterwards.
 */
export function loadModel(code: ModelCode, loaded: LoadedSpecs = new Map()): LoadedModel {
  const models = new ModelValues();
  const constants = constantsOf(code.constants, models);
  loaded.get(code.plain)?.configure(constants);
  const spec = loaded.get(code.plain) ?? loadSpec(code.plain, constants);
  loaded.set(code.plain, spec);
  const usesTlcGet = /\bR\.(readLevel|TLCGet)\(/.test(code.plain);
  const cached: Model["cached"] = () => {
    if (usesTlcGet || code.cached === null) return null;
    const build = new Function("R", "C", "T", `"use strict";\n${code.cached}`);
    return (cache) => build({ ...R }, constants, cache);
  };
  return { ...spec, code, cached, usesTlcGet, modelValues: models.all };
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
  readonly #byName: Map<string, ModelValue>;

  /** @param known those of a model that is loaded already */
  constructor(known: readonly ModelValue[] = []) {
    this.#byName = new Map(known.map((value) => [value.name, value]));
  }

  get all(): readonly ModelValue[] {
    return [...this.#byName.values()];
  }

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
    throw invalidModel(`The configuration's value of ${name} is invalid. ${error.message}`);
  }
}
