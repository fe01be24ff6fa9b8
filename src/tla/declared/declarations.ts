/**
 * The messages and variables that the type invariants of Raft and its extensions declare. The proofs
 * and RaftTyping.tla take them from here, so an edit declares each only once.
 */
import {
  type Argument,
  type Definition,
  definitionsByName,
  type SpecTree,
  subexpressions,
} from "../compiler/tree.ts";
import { RefusedError, type SourceLocation } from "../engine/errors.ts";
import { appliedIn, operandsOf, textOf } from "./syntax.ts";
import { type Fields, isLogged, messageForms, type VariableType, variableTypes } from "./types.ts";

export interface DeclaredMessage {
  readonly type: string;
  readonly invariant: Definition;
  readonly forms: readonly Fields[];
  /** The records in the spec that make such a message. */
  readonly records: readonly MessageRecord[];
}

export interface MessageRecord {
  readonly place: SourceLocation;
  readonly fields: ReadonlyMap<string, Argument>;
}

/** A variable that has a value for each server, of a type that a trace can log. */
export interface DeclaredVariable extends VariableType {
  readonly name: string;
}

export interface Declarations {
  readonly messages: readonly DeclaredMessage[];
  readonly variables: readonly DeclaredVariable[];
}

/** The modules of the protocol that the core implements. */
const MODULES = /^Raft(Snapshots|Reads|Leadership|Membership|Complete)?$/;

const known = new WeakMap<SpecTree, Declarations>();

/** Both lists are empty for a spec that does not extend Raft. */
export function readDeclarations(tree: SpecTree): Declarations {
  const declarations = known.getOrInsertComputed(tree, () => collect(tree));
  return declarations;
}

function collect(tree: SpecTree): Declarations {
  const definitions = [...definitionsByName(tree).values()].filter(
    ({ name, place }) => MODULES.test(place.module) && !name.includes("!"),
  );
  const invariants = definitions.filter(({ name }) => name.includes("TypeOK"));
  const variables = [...variableTypes(invariants, tree)].flatMap(([id, type]) => {
    const name = tree.declarations.get(id)?.name;
    return name !== undefined && isLogged(type) ? { name, ...type } : [];
  });

  const messages = [...groupRecords(definitions, tree)].flatMap(([constant, records]) => {
    const type = textOf(constant.body, tree);
    const invariant = invariants.find(
      ({ name, place }) => name.endsWith("MessageTypeOK") && place.module === constant.place.module,
    );
    if (type === null || invariant === undefined) return [];
    const forms = tryForms(type, invariant, tree);
    return forms === null ? [] : { type, invariant, forms, records };
  });
  return { messages, variables };
}

/** The records with a field `type`, by the definition that names its value. */
function groupRecords(definitions: readonly Definition[], tree: SpecTree) {
  const groups = new Map<Definition, MessageRecord[]>();
  for (const node of definitions.flatMap(({ body }) => [...subexpressions(body)])) {
    const fields = new Map<string, Argument>();
    for (const pair of operandsOf(node, "$RcdConstructor") ?? []) {
      const [name, value] = operandsOf(pair, "$Pair") ?? [];
      if (value !== undefined) fields.set(textOf(name, tree) ?? "", value);
    }
    const constant = appliedIn(fields.get("type"), tree);
    if (constant !== null)
      groups.getOrInsertComputed(constant, () => []).push({ place: node.place, fields });
  }
  return groups;
}

/** Null if the invariant has no types for it. A model or a proof may still take such a spec. */
function tryForms(type: string, invariant: Definition, tree: SpecTree): readonly Fields[] | null {
  try {
    return messageForms(type, invariant, tree);
  } catch (error) {
    if (error instanceof RefusedError) return null;
    throw error;
  }
}

/** The fields that tell a form from the others of its type, such as `success`, with their values. */
export function listFixedFields(form: Fields): (readonly [name: string, value: boolean])[] {
  return Object.entries(form).flatMap(([name, domain]) =>
    domain === "true" || domain === "false" ? [[name, domain === "true"] as const] : [],
  );
}

/** Such as `MessageTypeOK (Raft.tla, line 105)`. */
export function showInvariant({ invariant: { name, place } }: DeclaredMessage): string {
  return `${name} (${place.module}.tla, line ${place.line})`;
}
