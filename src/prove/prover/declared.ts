/**
 * What a proof takes from the spec's type invariants, so that a new field, type of message or
 * variable needs no edit of the proof. None of it is trusted: each assignment is checked against its
 * shape, and each added claim is proved by the same induction as the others.
 */
import { type Argument, reachDefinitions, subexpressions } from "../../tla/compiler/tree.ts";
import {
  type DeclaredMessage,
  listFixedFields,
  readDeclarations,
  showInvariant,
} from "../../tla/declared/declarations.ts";
import { operandsOf } from "../../tla/declared/syntax.ts";
import type { Domain, Fields } from "../../tla/declared/types.ts";
import { withoutNeeds } from "./definedness.ts";
import { anyValue, type Shape } from "./shapes.ts";
import type { Expressions, State } from "./states.ts";
import { bodyOf, invalid, isInProof, type Syntax } from "./syntax.ts";
import { and, FALSE, implies, not, string, type Term, TRUE } from "./terms.ts";
import * as V from "./values.ts";

/** The claim of RaftLemmas.tla that each message has its fields. It gets the new ones. */
export const FIELDS_CLAIM = "MessageFields";

/** Its set of the types that MessageTypeOK is about. */
const TYPES_OF_RAFT = "RaftMessageTypes";

const INT: Shape = { kind: "term", sort: "Int" };
const BOOL: Shape = { kind: "term", sort: "Bool" };
const NODE: Shape = { kind: "term", sort: "Node" };
const ENTRY: Shape = {
  kind: "record",
  fields: [
    { name: "term", isOptional: false, of: INT },
    { name: "command", isOptional: false, of: { kind: "term", sort: "Cmd" } },
  ],
};

const SHAPES: Readonly<Record<Exclude<Domain, "records">, Shape>> = {
  natural: INT,
  positive: INT,
  boolean: BOOL,
  true: BOOL,
  false: BOOL,
  server: NODE,
  vote: NODE,
  servers: { kind: "servers" },
  role: { kind: "term", sort: "Str" },
  entries: { kind: "sequence", of: ENTRY },
};

function shapeOfDomain(domain: Domain): Shape {
  if (domain === "records") throw new Error("Records are declared without a type.");
  return SHAPES[domain];
}

const byServer = (of: Shape): Shape => ({ kind: "function", domain: "Server", of });

/** Adds the declared variables and fields that `Shapes` lacks. */
export function addDeclaredShapes({ tree }: Syntax, shapes: Map<string, Shape>): void {
  const { messages, variables } = readDeclarations(tree);
  for (const { name, domain, isByPeer } of variables) {
    const shape = shapeOfDomain(domain);
    if (!shapes.has(name)) shapes.set(name, byServer(isByPeer ? byServer(shape) : shape));
  }

  const network = shapes.get("messages");
  if (network?.kind !== "set" || network.of.kind !== "record") return;
  const fields = [...network.of.fields];
  const declared = messages.flatMap(({ forms }) => forms.flatMap((form) => Object.entries(form)));
  for (const [name, domain] of declared) {
    if (fields.some((field) => field.name === name)) continue;
    fields.push({ name, isOptional: true, of: shapeOfDomain(domain) });
  }
  shapes.set("messages", { kind: "set", of: { kind: "record", fields } });
}

/** A value for `RaftMessageTypes`, if Raft.tla has a type that this set of the proof lacks. */
export function widenMessageTypes(expressions: Expressions): [id: number, V.Value] | undefined {
  const { syntax } = expressions;
  const definition = syntax.byName.get(TYPES_OF_RAFT);
  if (definition?.place.module !== "RaftLemmas") return undefined;

  const listed = V.as("set", expressions.value(bodyOf(syntax.definition(TYPES_OF_RAFT)), {}));
  const added = readDeclarations(syntax.tree)
    .messages.filter(({ invariant }) => invariant.place.module === "Raft")
    .map(({ type }) => string(type))
    .filter((type) => listed.has(type) === FALSE);
  if (added.length === 0) return undefined;
  return [definition.id, V.enumerated([...listed.parts().map(({ value }) => value), ...added])];
}

/** A field of one form of a message. */
export interface DeclaredField {
  readonly message: DeclaredMessage;
  readonly form: Fields;
  readonly name: string;
}

/**
 * The declared fields that the proof's types read, but do not demand. The unedited spec has none.
 *
 * @throws RefusedError if the spec makes a message without one of them
 */
export function listNewFields(expressions: Expressions, types: readonly string[]): DeclaredField[] {
  const { syntax, shapes } = expressions;
  const claim = types.includes(FIELDS_CLAIM) ? syntax.definition(FIELDS_CLAIM) : undefined;
  const network = shapes.get("messages");
  if (claim?.place.module !== "RaftLemmas" || network?.kind !== "set") return [];
  const anyMessage = V.as("record", anyValue(network.of, "any-message"));

  const claims = types.map((name) => syntax.definition(name));
  const read = reachDefinitions(
    syntax.tree,
    claims.map(({ body }) => body),
  );
  const aboutFields = claims.filter((each) => isInProof(each) && asksForDomain(syntax, each.body));
  // A claim demands a field if it is false of a network whose only message lacks that field.
  const isDemanded = (field: DeclaredField) => {
    const messages = V.enumerated([omitField(anyMessage, field)]);
    const now = new Map(expressions.state).set("messages", messages);
    return aboutFields.some(
      (each) => withoutNeeds(() => expressions.truth(bodyOf(each), { now })) === FALSE,
    );
  };

  const added = readDeclarations(syntax.tree)
    .messages.filter(({ invariant }) => read.has(invariant))
    .flatMap((message) =>
      message.forms.flatMap((form) => Object.keys(form).map((name) => ({ message, form, name }))),
    )
    .filter((field) => V.fieldOf(anyMessage, field.name).present !== TRUE && !isDemanded(field));
  for (const field of added) requireSent(field);
  return added;
}

function asksForDomain(syntax: Syntax, body: Argument): boolean {
  const inner = [...reachDefinitions(syntax.tree, [body])].filter(isInProof);
  return [body, ...inner.map((each) => each.body)]
    .flatMap((each) => [...subexpressions(each)])
    .some((node) => operandsOf(node, "DOMAIN") !== null);
}

/** A message of the field's form, with all other fields. */
function omitField(any: V.RecordValue, { message, form, name }: DeclaredField): V.RecordValue {
  const fixed = new Map<string, V.Value>([
    ["type", string(message.type)],
    ...listFixedFields(form).map(([flag, value]) => [flag, value ? TRUE : FALSE] as const),
  ]);
  const fields = [...any.fields].map(([each, { value }]): [string, V.Field] => [
    each,
    { present: each === name ? FALSE : TRUE, value: fixed.get(each) ?? value },
  ]);
  return { kind: "record", fields: new Map(fields) };
}

/** Otherwise z3 would only say that some action does not keep `MessageFields`. */
function requireSent({ message, form, name }: DeclaredField): void {
  for (const { fields, place } of message.records) {
    const isOfForm = listFixedFields(form).every(
      ([flag, value]) => operandsOf(fields.get(flag), value ? "TRUE" : "FALSE") !== null,
    );
    if (!isOfForm || fields.has(name)) continue;
    invalid(
      `Add the field ${name} to this ${message.type}, because ${showInvariant(message)} declares it`,
      place,
    );
  }
}

/** That each message of the network has these fields, if it is of their form. */
export function haveFields(fields: readonly DeclaredField[], state: State): Term {
  const network = V.as("set", state.get("messages") ?? V.enumerated([]));
  const claims = fields.map(({ message, form, name }) =>
    V.every(network, (each) => {
      const read = (field: string) => V.fieldOf(V.as("record", each), field);
      const flags = listFixedFields(form).filter(([flag]) => flag !== name);
      const isOfForm = and(
        V.equal(read("type").value, string(message.type)),
        ...flags.flatMap(([flag, value]) => {
          const isSet = V.equal(read(flag).value, TRUE);
          return [read(flag).present, value ? isSet : not(isSet)];
        }),
      );
      return implies(isOfForm, read(name).present);
    }),
  );
  return and(...claims);
}
