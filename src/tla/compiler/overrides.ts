/** Resolves the overrides of a configuration. */
import { invalidModel, RefusedError, showLocation } from "../engine/errors.ts";
import type { Analysis } from "./analysis.ts";
import type { Override } from "./configuration.ts";
import type { Definition, Expression, Id, SpecTree } from "./tree.ts";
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
    const declared = spec.rootDeclarations
      .map((id) => spec.declarations.get(id))
      .find((each) => each?.name === override.name);
    if (declared?.kind === "variable") {
      throw invalidModel(
        `The configuration replaces the variable ${override.name}. Only a constant or a definition can be replaced.`,
      );
    }
    // It throws for a name that would replace nothing.
    if (override.module === null && declared === undefined) definitionOf(override.name);
    for (const { id, parameters } of overridden(spec, override)) {
      if (parameters.length !== target.parameters.length) {
        throw invalidModel(
          `The configuration replaces ${override.name} by ${override.target}, which takes another number of operands.`,
        );
      }
      found.set(id, target.id);
    }
  }
  return found;
}

/**
 * SANY has checked the levels without the configuration. This checks them with its replacements.
 *
 * @param constants the declared constants that it replaces by definitions
 * @throws RefusedError if one of them, or an ASSUME, is no longer constant
 */
export function requireConstantLevels(
  { reads, spec }: Analysis,
  constants: readonly { readonly name: string; readonly target: Definition }[],
): void {
  const usesVariables = (formula: Expression) => {
    const { state, next } = reads.in(formula, null);
    return state || next;
  };
  for (const { name, target } of constants) {
    const replaces = `The configuration replaces the constant ${name} by ${target.name}`;
    if (target.parameters.length > 0)
      throw invalidModel(`${replaces}, which takes another number of operands.`);
    if (usesVariables(target.body))
      throw invalidModel(`${replaces}, which uses a variable. Name a definition without one.`);
  }
  for (const { place } of spec.assumptions.filter(usesVariables)) {
    throw invalidModel(
      `With the replacements of the configuration, an ASSUME uses a variable (${showLocation(place)}).`,
      place,
    );
  }
}

/**
 * The definitions that an override replaces. With a module, this includes their copies in instances
 * of that module, as in TLC. Without one, it is only the root module's definition.
 */
export function overridden(
  spec: SpecTree,
  { name, module }: Omit<Override, "target">,
): readonly Definition[] {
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
