/** Finds the parts of a valid configuration that TLC would silently ignore. */
import { readModules } from "../../setup/read-modules.ts";
import type { CustomModel } from "./types.ts";

/** What would be ignored, and what to do; null if nothing would. */
export function ignoredText({
  configuration,
  model,
  folder,
  libraries,
  jars,
}: CustomModel): string | null {
  const { specification, init, next, invariants, properties, constants } = configuration;
  if (specification !== null && (init ?? next) !== null) {
    return "It has SPECIFICATION, and also INIT or NEXT. Keep one of the two forms.";
  }
  const [unchecked] = [...invariants, ...properties, ...(next === null ? [] : [next])];
  if (unchecked !== undefined && (specification ?? init) === null) {
    return `Without states, ${unchecked} would be ignored. Add SPECIFICATION, or INIT and NEXT.`;
  }
  // A module in a jar may have any name.
  if (jars.length > 0) return null;
  const modules = [...readModules(model.module, [folder, ...libraries]).values()];
  const words = new Set(modules.flatMap(({ text }) => text.match(/\w+/g) ?? []));
  for (const [name, value] of constants) {
    // `a = a` only says that there is such a model value.
    if (typeof value === "object" && "modelValue" in value && value.modelValue === name) continue;
    if (!/^\w+$/.test(name) || words.has(name)) continue;
    return `No module has ${name}, so its value would be ignored. Correct the name, or remove it.`;
  }
  return null;
}
