/** Prints a state of the compiled engine. */
import { show } from "../engine/show.ts";
import type { State } from "../engine/spec.ts";
import type { Value } from "../engine/values.ts";

/** A state as TLC prints it. */
export function stateText(state: State): string {
  return Object.entries(state)
    .map(([name, value]) => `/\\ ${name} = ${show(value as Value)}`)
    .join("\n");
}
