/** What a model evaluates, for the search for edits that a pass would ignore. */
import type { Configuration } from "../compiler/configuration.ts";
import type { Check } from "../edits/unchecked.ts";
import { readModules } from "../setup/read-modules.ts";

/** A model evaluates what its configuration names. */
export function describeModel(
  root: string,
  configuration: Configuration,
  folders: readonly string[],
): Check {
  const { specification, init, next, constraints, actionConstraints } = configuration;
  const { invariants, properties, symmetry, view, postcondition } = configuration;
  const given = (...names: (string | null)[]) => names.filter((name) => name !== null);
  return {
    ...configuration,
    subject: "this model",
    root,
    modules: readModules(root, folders),
    behavior: given(specification, init, next, ...constraints, ...actionConstraints),
    claims: given(...invariants, ...properties, symmetry, view, postcondition),
  };
}
