/** Values of the compiled spec, and the variables of one server, as plain data. */

import { apply } from "../../src/engine/runtime.ts";
import type { State } from "../../src/engine/spec.ts";
import {
  FunctionValue,
  LazyFunction,
  ModelValue,
  SetValue,
  type Value as SpecValue,
} from "../../src/engine/values.ts";
import {
  LOGGED_VARIABLES,
  type LoggedVariable,
  type VariableValue,
} from "../../src/protocol/index.ts";
import type { Value } from "./engine.ts";
import type { Names } from "./names.ts";
import { inTermsOfTrace } from "./verdict.ts";

/** What the variables of a server are by the spec, as a trace has them; of its log, the terms. */
export type ServerState = {
  readonly [Name in Exclude<LoggedVariable, "log">]: VariableValue<Name>;
} & {
  /** The terms of the entries of its log, from index 1. */
  readonly logTerms: readonly number[];
};

export function serverState(state: State, server: string, names: Names): ServerState {
  const variables = LOGGED_VARIABLES.map((name) => {
    const value = plainValue(apply(state[name] as SpecValue, names.server(server)));
    if (name !== "log") return [name, inTermsOfTrace(value, names)];
    const entries: readonly unknown[] = Array.isArray(value) ? value : [];
    return ["logTerms", entries.map((entry) => Reflect.get(Object(entry), "term"))];
  });
  return Object.fromEntries(variables) as ServerState;
}

/** A value of the spec as plain data: sequences and sets as arrays, functions as objects. */
export function plainValue(value: SpecValue): Value {
  if (typeof value !== "object") return value;
  if (value instanceof ModelValue) return value.name;
  if (value instanceof SetValue) return value.list().map(plainValue);
  if (value instanceof LazyFunction) return null;
  const { domain } = value;
  const values = value.list();
  if (domain.kind === "tuple") return values.map(plainValue);
  return Object.fromEntries(values.map((each, i) => [String(domain.key(i)), plainValue(each)]));
}

/** The elements of a value of the spec that is a sequence. */
export function elementsOf(value: SpecValue): readonly SpecValue[] {
  return value instanceof FunctionValue ? value.list() : [];
}

/** A value of the spec that is a sequence of sequences, as plain data. */
export function plainRows(value: SpecValue): readonly (readonly Value[])[] {
  const rows = plainValue(value);
  if (!Array.isArray(rows)) return [];
  return rows.filter((row): row is readonly Value[] => Array.isArray(row));
}
