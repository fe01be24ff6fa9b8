/** Replaces `CONSTANT F(_)` by the definition that the configuration gives it, throughout the tree. */
import { invalidModel } from "../engine/errors.ts";
import type { Override } from "./configuration.ts";
import { type Argument, type Definition, type Id, type SpecTree, unsupported } from "./tree.ts";

/** @param findDefinition finds a definition of the root module by name, or throws */
export function replaceConstantOperators(
  spec: SpecTree,
  overrides: readonly Override[],
  findDefinition: (name: string) => Definition,
): SpecTree {
  const targets = new Map<Id, Id>();
  for (const { id, name, arity, place } of spec.rootDeclarations.flatMap(
    (id) => spec.declarations.get(id) ?? [],
  )) {
    if (arity === 0) continue;
    const override =
      overrides.find((each) => each.module === null && each.name === name) ??
      unsupported(
        `the constant operator ${name} without ${name} <- … in the configuration`,
        place,
        "invalidModel",
      );
    const target = findDefinition(override.target);
    if (target.parameters.length !== arity) {
      throw invalidModel(
        `The configuration replaces ${name} by ${target.name}, which takes another number of operands.`,
      );
    }
    targets.set(id, target.id);
  }
  if (targets.size === 0) return spec;

  const replace = <Node extends Argument>(node: Node): Node => {
    if (node.kind === "let") return { ...node, body: replace(node.body) };
    if (node.kind === "instantiated") {
      // The root module may extend the module that it instantiates. Both then share the definitions
      // in which the operator is replaced, so the instance must not give it another meaning.
      const shared = node.substitutions.filter((each) =>
        spec.rootDeclarations.includes(each.declaration),
      );
      if (shared.some((each) => targets.has(each.declaration)) && !shared.every(isIdentity)) {
        const what = "an INSTANCE … WITH of an extended module that has a constant operator";
        return { ...node, body: { kind: "unsupported", place: node.place, what } };
      }
      const substitutions = node.substitutions.map((each) => ({
        ...each,
        argument: replace(each.argument),
      }));
      return { ...node, substitutions, body: replace(node.body) };
    }
    if (node.kind !== "apply" && node.kind !== "operator") return node;
    const id = node.operator.kind === "declaration" ? targets.get(node.operator.id) : undefined;
    const operator = id === undefined ? node.operator : { kind: "definition", id };
    if (node.kind === "operator") return { ...node, operator };
    const bounds = node.bounds.map((each) => ({
      ...each,
      domain: each.domain && replace(each.domain),
    }));
    return { ...node, operator, bounds, operands: node.operands.map(replace) };
  };
  return {
    ...spec,
    definitions: new Map(
      [...spec.definitions].map(([id, each]) => [id, { ...each, body: replace(each.body) }]),
    ),
    assumptions: spec.assumptions.map(replace),
  };
}

function isIdentity({ declaration, argument }: { declaration: Id; argument: Argument }): boolean {
  return (
    "operator" in argument &&
    argument.operator.kind === "declaration" &&
    argument.operator.id === declaration
  );
}
