/** Why a property is violated: its definition, and the values of the variables that it reads. */
import { parseState, showValue } from "../../engine/printed-value.ts";
import { isRealState } from "../real-state.ts";
import type { TlcReport } from "../tlc-report.ts";
import { type Definition, namesUsedBy, readDefinitions } from "./definitions.ts";
import type { CustomModel } from "./types.ts";

export interface Reason {
  /** The property's definition. Null for a deadlock, or if its module is not found. */
  readonly definition: Definition | null;
  /** The number of the last state of the counterexample. */
  readonly state: number;
  /** The first state of the loop. Null if the behavior has no loop. */
  readonly repeatsFrom: number | null;
  /** For each variable: its value in the last state, or in each state of the loop. */
  readonly values: Readonly<Record<string, readonly string[]>>;
}

/** Returns null if nothing is violated. */
export function reasonOf(
  custom: CustomModel,
  violated: string | null,
  { result, counterexample }: TlcReport,
): Reason | null {
  const last = counterexample.findLast(isRealState);
  if (result !== "fail" || last === undefined) return null;
  const definitions = readDefinitions(custom);
  const definition = definitions.get(violated ?? "") ?? null;
  const ending = counterexample.at(-1);
  // The marker of a loop is not a state. Its number is that of the state to which it goes back.
  const repeatsFrom = ending?.ending === "loop" ? ending.number : null;
  const states = counterexample
    .filter((state) => isRealState(state) && state.number >= (repeatsFrom ?? last.number))
    .map(({ text }) => parseState(text));
  const variables = [...parseState(last.text).keys()];
  // Without a definition, as for a deadlock, all variables are shown.
  const named =
    definition === null ? variables : namesUsedBy(violated ?? "", definitions, variables);
  const valuesOf = (name: string): readonly string[] =>
    states.flatMap((state) => {
      const value = state.get(name);
      return value === undefined ? [] : [showValue(value)];
    });
  return {
    definition,
    state: last.number,
    repeatsFrom,
    values: Object.fromEntries(named.map((name) => [name, valuesOf(name)])),
  };
}
