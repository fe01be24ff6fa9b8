/** Finds the parts of a valid configuration that a check would silently ignore. */

import type { Configuration } from "../../compiler/configuration.ts";
import type { WrittenValue } from "../../engine/load.ts";

/** Which section would be ignored, and what to do; null if none would. */
export function ignoredSection(configuration: Configuration): string | null {
  const { specification, init, next, invariants, properties } = configuration;
  if (specification !== null && (init ?? next) !== null) {
    return "It has SPECIFICATION, and also INIT or NEXT. Keep one of the two forms.";
  }
  // A configuration without states is allowed, as long as it names nothing that needs them.
  const [unchecked] = [...invariants, ...properties, ...(next === null ? [] : [next])];
  if (unchecked !== undefined && (specification ?? init) === null) {
    return `Without states, ${unchecked} would be ignored. Add SPECIFICATION, or INIT and NEXT.`;
  }
  return null;
}

/** The same for the value of a constant, given the texts of all modules. */
export function ignoredConstant(
  { constants }: Configuration,
  texts: readonly string[],
): string | null {
  const words = new Set(texts.flatMap((text) => text.match(/\w+/g) ?? []));
  const listModelValues = (value: WrittenValue): string[] => {
    if (typeof value !== "object") return [];
    return "set" in value ? value.set.flatMap(listModelValues) : [value.modelValue];
  };
  const modelValues = new Set([...constants.values()].flatMap(listModelValues));
  for (const name of constants.keys()) {
    // `a = a` only says that there is such a model value. Some write `a = 1` for that.
    if (modelValues.has(name)) continue;
    // A name that is not one word cannot be found in `words`, so it is accepted.
    if (!/^\w+$/.test(name) || words.has(name)) continue;
    return `No module has ${name}, so its value would be ignored. Correct the name, or remove it.`;
  }
  return null;
}
