/** Checks at run time what the compiler could not show: that a value has its variable's type. */
import { EvaluationError } from "./errors.ts";
import { asFunction } from "./functions.ts";
import { elements } from "./sets.ts";
import { show } from "./show.ts";
import type { Value } from "./values.ts";

/** The way to some parts of a value. A step is a field, "*" for all values, or "{}" for all elements. */
export type PartPath = readonly string[];

/** @returns the value, if all parts at the end of each path have that type of JavaScript */
export function typed(
  value: Value,
  variable: string,
  parts: readonly (readonly [PartPath, string])[],
): Value {
  for (const [path, type] of parts) {
    const wrong = path.reduce(listParts, [value]).find((part) => typeof part !== type);
    if (wrong !== undefined)
      throw new EvaluationError(`${variable} gets ${show(wrong)} where it must have a ${type}.`);
  }
  return value;
}

function listParts(values: readonly Value[], step: string): Value[] {
  return values.flatMap((value) => {
    if (step === "{}") return elements(value);
    const whole = asFunction(value);
    return whole.list().filter((_, at) => step === "*" || whole.domain.key(at) === step);
  });
}
