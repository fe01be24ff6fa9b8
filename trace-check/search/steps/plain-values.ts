/** Values of the compiled spec, and the variables of one server, as plain data. */
import { apply } from "../../../src/tla/engine/runtime.ts";
import type { State } from "../../../src/tla/engine/spec.ts";
import {
  LazyFunction,
  ModelValue,
  SetValue,
  type Value as SpecValue,
} from "../../../src/tla/engine/values.ts";
import {
  LOGGED_VARIABLES,
  type LoggedVariable,
  type VariableValue,
} from "../../../src/trace/protocol/index.ts";
import { type Names, NIL } from "../../read/steps/names.ts";
import type { Value } from "./engine.ts";

/** A server's variables in the spec, in the form of a trace. The log has only its terms. */
export type ServerState = {
  readonly [Name in Exclude<LoggedVariable, "log">]: VariableValue<Name>;
} & { readonly logTerms: readonly number[] };

/** Reads one server's variables from a state of the spec. */
export function serverState(state: State, server: string, names: Names): ServerState {
  const variables = LOGGED_VARIABLES.map((name) => {
    const value = plainValue(apply(state[name] as SpecValue, names.server(server)));
    if (name !== "log") return [name, inTermsOfTrace(value, names)];
    return ["logTerms", list(value).map((entry) => recordOf(entry).term)];
  });
  return Object.fromEntries(variables);
}

/** A value of the spec as plain data: sequences and sets as arrays, functions as objects. */
export function plainValue(value: SpecValue): Value {
  if (typeof value !== "object") return value;
  if (value instanceof ModelValue) return value.name;
  if (value instanceof LazyFunction) return null;
  const values = value.list().map(plainValue);
  if (value instanceof SetValue || value.domain.kind === "tuple") return values;
  return Object.fromEntries(
    values.map((each, position) => [String(value.domain.key(position)), each]),
  );
}

/** The value if it is an array, otherwise an empty array. */
export function list(value: Value | undefined): readonly Value[] {
  return Array.isArray(value) ? value : [];
}

type ValueRecord = { readonly [field: string]: Value };

function isRecord(value: Value | undefined): value is ValueRecord {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The value if it is a record, otherwise an empty record. */
export function recordOf(value: Value | undefined): ValueRecord {
  return isRecord(value) ? value : {};
}

/** A value of the spec that is a sequence of sequences, as plain data. */
export function plainRows(value: SpecValue): readonly (readonly Value[])[] {
  return list(plainValue(value)).map(list);
}

/** The fields of messages and entries in the order of the trace format; TLC has its own. */
const FIRST_FIELDS = ["type", "from", "to", "term"];

/** Replaces the spec's names for servers and commands with those of the trace. */
export function inTermsOfTrace(value: Value, names: Names): Value {
  if (value === NIL || value === "" || value === null) return null;
  if (typeof value === "string") return names.serverNamed(value) ?? value;
  if (typeof value !== "object") return value;
  if (Array.isArray(value)) return value.map((element) => inTermsOfTrace(element, names));
  const own = new Set([
    ...FIRST_FIELDS.filter((name) => name in value),
    ...Object.keys(value).sort(),
  ]);
  const fields = [...own].map((name) => {
    const field = recordOf(value)[name] ?? null;
    // In the spec a command is a number, so only the name of its field identifies it.
    const isCommand = name === "command" && typeof field === "number";
    const converted = isCommand ? names.commandNumbered(field) : inTermsOfTrace(field, names);
    // The keys of a function on servers, such as nextIndex, are names of servers too.
    return [names.serverNamed(name) ?? name, converted];
  });
  return Object.fromEntries(fields);
}
