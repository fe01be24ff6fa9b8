/** Brings the names of one module into another, by EXTENDS or INSTANCE. */
import {
  type Argument,
  applied,
  type Declaration,
  type Definition,
  type Expression,
  type Id,
  type Instantiated,
} from "../compiler/tree.ts";
import type { SourceLocation } from "../engine/errors.ts";
import { type Definitions, headOf, type Start } from "./definitions.ts";
import { builtin } from "./expressions.ts";
import { mistake, unread } from "./mistake.ts";
import type { Meaning, ModuleScope, Scope } from "./names.ts";
import { nameOf } from "./references.ts";
import { partAt, partsOfType, type Syntax } from "./syntax.ts";

/** Resolves the module that a node names. */
export type ModuleFinder = (name: Syntax) => ModuleScope;

function hasDeclarations(module: ModuleScope | undefined): boolean {
  return module !== undefined && module.idsOf("declaration").length > 0;
}

/** Adds a name of another module. Returns false if the scope has the same definition already. */
function include(scope: Scope, meaning: Meaning, place: SourceLocation): boolean {
  const known = scope.find(meaning.name);
  if (known === undefined) {
    scope.add(meaning);
    return true;
  }
  // A definition may arrive by two ways, as those of Naturals do. Two copies mean the same only if
  // their module has nothing that an INSTANCE could substitute.
  const source = meaning.source ?? meaning;
  const isSameSource = source === (known.source ?? known) && !hasDeclarations(source.home);
  if (known === meaning || (isSameSource && known.arities.length === meaning.arities.length))
    return false;
  // SANY only warns about some of these, and takes the first.
  return unread(`a second definition of ${meaning.name}, from another module,`, place);
}

export function extend(scope: ModuleScope, extended: ModuleScope, place: SourceLocation): void {
  for (const meaning of extended.own.values()) if (!meaning.isLocal) include(scope, meaning, place);
  for (const each of extended.assumptions) scope.assumptions.add(each);
  for (const each of extended.formulas) scope.formulas.add(each);
}

/**
 * Resolves `INSTANCE M WITH …` or `I(x) == INSTANCE M WITH …`. Each definition of M is copied, with
 * the substitutions around its body.
 *
 * @returns the substitutions around TRUE, so that their levels can be checked
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function instantiate(
  node: Syntax,
  { place, isLocal }: Start,
  into: Definitions,
  findModule: ModuleFinder,
): Instantiated {
  const { tables } = into.expressions;
  into.requireNoneAwaited("INSTANCE", place);
  // The `I(x)` before `==`. Null for an INSTANCE without a name.
  const head = node.type === "module_definition" ? headOf(node) : null;
  const instance = head === null ? node : partAt(node, -1);
  const { inner, parameters } = into.withParameters(head?.parameters ?? []);
  const module = findModule(partAt(instance, 0));
  const substitutions = substitutionsOf(instance, module, place, inner, into);
  // levels.ts finds the module by this array itself, so each copy below must hold the same array.
  tables.instantiated.set(substitutions, module);
  const arities = head?.parameters.map(({ arity }) => arity) ?? [];
  const prefix = head === null ? "" : `${head.name}!`;
  for (const meaning of module.own.values()) {
    const operator = meaning.kind === "operator" ? meaning.operator : null;
    if (meaning.isLocal || operator?.kind === "declaration") continue;
    // Whether the copy's body gets the substitutions around it. An INSTANCE without a name leaves
    // them out for a definition from a module that declares nothing, such as Naturals.
    const isSubstituted = head === null ? hasDeclarations(meaning.home) : substitutions.length > 0;
    // Neither its name, its meaning nor its visibility changes, so it needs no copy.
    if (head === null && !isSubstituted && !isLocal) {
      include(into.scope, meaning, place);
      continue;
    }
    const name = prefix + meaning.name;
    const copy = {
      name,
      place,
      isLocal,
      source: meaning.source ?? meaning,
      arities: [...arities, ...meaning.arities],
      home: head === null && !isSubstituted ? (meaning.home ?? module) : into.home,
    };
    const substitute = (body: Expression): Expression =>
      isSubstituted ? { kind: "instantiated", place, substitutions, body } : body;
    if (meaning.kind === "fact") {
      include(into.scope, { ...meaning, ...copy, body: substitute(meaning.body) }, place);
      continue;
    }
    // An instance has no body in the tree, so only its name is copied.
    if (operator?.kind !== "definition") {
      include(into.scope, { ...meaning, ...copy }, place);
      continue;
    }
    const id = tables.newId();
    const copied = { ...copy, kind: "operator", operator: { kind: "definition", id } } as const;
    if (!include(into.scope, copied, place)) continue;
    const { body, parameters: own } = tables.definitions.get(operator.id) as Definition;
    into.record({
      id,
      name,
      place,
      isRecursive: false,
      parameters: [...parameters, ...own],
      body: substitute(body),
    });
  }
  if (head !== null)
    into.scope.add({ kind: "instance", name: head.name, place, arities, isLocal, home: into.home });
  return { kind: "instantiated", place, substitutions, body: builtin("TRUE", place, []) };
}

/** What replaces each constant and variable: what WITH gives, or else the same name. */
function substitutionsOf(
  instance: Syntax,
  module: ModuleScope,
  place: SourceLocation,
  scope: Scope,
  { expressions }: Definitions,
): Instantiated["substitutions"] {
  const moduleName = nameOf(partAt(instance, 0));
  const declarations = module
    .idsOf("declaration")
    .map((id) => expressions.tables.declarations.get(id) as Declaration);
  const given = new Map<Id, Argument>();
  for (const node of partsOfType(instance, "substitution")) {
    const name = nameOf(partAt(node, 0));
    const { id, arity } =
      declarations.find((each) => each.name === name) ??
      mistake(node.place, `Module ${moduleName} has no constant or variable ${name}.`);
    if (given.has(id)) mistake(node.place, `${name} is replaced twice.`, "Keep one.");
    given.set(id, expressions.references.argument(partAt(node, -1), arity, scope));
  }
  const sameName = ({ name, arity, kind }: Declaration): Argument => {
    const meaning = scope.find(name);
    // It must take as many operands as the declaration, and each of them must be a value.
    const fits = meaning?.arities.length === arity && meaning.arities.every((each) => each === 0);
    if (!fits || meaning.kind !== "operator") {
      const message = `Nothing here can replace the ${kind} ${name} of module ${moduleName}.`;
      return mistake(instance.place, message, `Declare ${name} first, or add WITH ${name} <- ….`);
    }
    const operator = expressions.references.symbol(name, place, scope);
    return arity === 0 ? applied(operator, place) : { kind: "operator", place, operator };
  };
  return declarations.map((each) => ({
    declaration: each.id,
    argument: given.get(each.id) ?? sameName(each),
  }));
}
