/** Resolves the overrides of a configuration. */
import { RefusedError } from "../engine/errors.ts";
import type { Override } from "./configuration.ts";
import type { Definition, Id, SpecTree } from "./tree.ts";
import { sourceOf } from "./tree.ts";

/**
 * Maps each overridden definition to its replacement. Overridden constants are not included.
 *
 * @param definitionOf finds a definition of the root module by name, or throws
 * @throws RefusedError if the two have different numbers of operands, or a module lacks the
 * definition
 */
export function overriddenBy(
  spec: SpecTree,
  overrides: readonly Override[],
  definitionOf: (name: string) => Definition,
): ReadonlyMap<Id, Id> {
  const found = new Map<Id, Id>();
  for (const override of overrides) {
    const target = definitionOf(override.target);
    const isDeclared = spec.rootDeclarations.some(
      (id) => spec.declarations.get(id)?.name === override.name,
    );
    // It throws for a name that would replace nothing.
    if (override.module === null && !isDeclared) definitionOf(override.name);
    for (const { id, parameters } of overridden(spec, override)) {
      if (parameters.length !== target.parameters.length) {
        throw new RefusedError(
          `The configuration replaces ${override.name} by ${override.target}, which takes another number of operands.`,
        );
      }
      found.set(id, target.id);
    }
  }
  return found;
}

/**
 * The definitions that an override replaces. With a module, this includes their copies in instances
 * of that module, as in TLC. Without one, it is only the root module's definition.
 */
function overridden(spec: SpecTree, { name, module }: Override): readonly Definition[] {
  if (module === null) {
    return spec.rootDefinitions
      .flatMap((id) => spec.definitions.get(id) ?? [])
      .filter((definition) => definition.name === name);
  }
  const found = [...spec.definitions.values()].filter(
    ({ name: fullName, body }) =>
      sourceOf(body).place.module === module &&
      (fullName === name || fullName.endsWith(`!${name}`)),
  );
  if (found.length > 0) return found;
  throw new RefusedError(
    `The configuration replaces ${name} of module ${module}, which does not define it itself. That is not covered by the compiled engine.`,
  );
}
