/** spec/extensions/Sessions.tla, compiled, so that a test compares with the module itself. */

import { MAX_UNDER_WAY } from "../../../src/store/sessions.ts";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { generate } from "../../../src/tla/compiler/generate.ts";
import { constantsOf, loadSpec, ModelValues } from "../../../src/tla/engine/load.ts";
import { FunctionValue, SetValue, type Value } from "../../../src/tla/engine/values.ts";
import { readTree } from "../../../src/tla/parser/in-node.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";

const NAMES = [
  "Start",
  "Deposit",
  "AfterOpening",
  "AfterExpiry",
  "AfterDropping",
  "AfterWrite",
  "ResultsToSend",
  "Listed",
] as const;

const configuration = parseConfiguration(`CONSTANTS
  Client = {alice}  Read = {}  FirstState = 0  MaxUnderWay = ${MAX_UNDER_WAY}
  Request <- Amounts  State <- Nat  Result <- Nat  StateAfter <- Sum  ResultOf <- Sum
  SessionId <- SomeSessionIds  Number <- SomeNumbers`);

const spec = await readTree("Account", [import.meta.dirname, ...specFolders()]);
const code = generate({ spec, configuration, values: NAMES });

/** The operators of Account.tla. */
export const Account = loadSpec(code, constantsOf(configuration.constants, new ModelValues()))
  .operators as Record<(typeof NAMES)[number], (...operands: Value[]) => Value>;

/** A value with arrays for its tuples and its sets. A set is in ascending order. */
export function toArrays(value: Value): unknown {
  const hasParts = value instanceof FunctionValue || value instanceof SetValue;
  return hasParts ? value.list().map(toArrays) : value;
}
