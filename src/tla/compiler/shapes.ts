/**
 * The types that a spec declares. `Shapes` is a conjunction of `name \in set`, for constants,
 * variables and foreign definitions. `Operands` is a set of records with a field for each parameter
 * of the exported definitions. The compiler checks each assignment against them, and infers the rest.
 */
import { atom, type Code, code } from "./code.ts";
import { formOf } from "./operators.ts";
import type { Context } from "./scope.ts";
import {
  type Application,
  type Argument,
  type Definition,
  operandAt,
  unsupported,
} from "./tree.ts";
import { kindOf, partOf, type RecordType, type Type } from "./types.ts";
import type { ExpressionWriter } from "./writer.ts";

/** The constant of a shape is named after its first fields. */
const MAX_FIELDS_IN_NAME = 8;

/** The constant whose elements the generated code knows by their positions. */
export const SERVER = "Server";

/** Gives `declare` each name of `Shapes` with its type, in order: later sets may use earlier names. */
export function readShapes(
  writer: ExpressionWriter,
  shapes: Definition,
  elementsOf: (set: Argument) => Type,
  declare: (name: string, type: Type) => void,
): void {
  const { analysis } = writer;
  const { body } = shapes;
  for (const line of body.kind === "apply" && formOf(body) === "and" ? body.operands : [body]) {
    if (
      line.kind === "apply" &&
      line.operator.kind === "definition" &&
      line.operands.length === 0
    ) {
      readShapes(writer, analysis.definition(line.operator.id), elementsOf, declare);
      continue;
    }
    const named = line.kind === "apply" && formOf(line) === "member" ? operandAt(line, 0) : null;
    if (line.kind !== "apply" || named?.kind !== "apply" || named.operator.kind === "builtin")
      unsupported("a shape that is not `name \\in set`", line.place);
    const { id } = named.operator;
    // The name is that of a constant or a variable, or else of a foreign definition.
    const { name } = analysis.spec.declarations.get(id) ?? analysis.definition(id);
    const type = elementsOf(operandAt(line, 1));
    // Only here do elements get the kind "server", which lets the code use their positions.
    const server: Type = { kind: "server", of: partOf("set", type) };
    declare(name, name === SERVER ? { kind: "set", of: server } : type);
  }
}

/**
 * Whether this is the constant Server itself, with a declared type. The type alone would also fit a
 * subset, so the text is compared. That relies on generate.ts, which calls the constant `Server` in
 * JavaScript too.
 */
export function isAllServers({ js, type }: Code): boolean {
  return js === SERVER && kindOf(partOf("set", type)) === "server";
}

/** The JavaScript of the list of the servers, and of the domain of functions on them. */
export function serversIn({ output }: ExpressionWriter) {
  return {
    list: output.derived("servers", `R.elements(${SERVER})`),
    domain: output.derived("serverDomain", `R.domainOfSet(${SERVER})`),
  };
}

/** The server at a position. */
export function serverAt(writer: ExpressionWriter, position: string, type: Type): Code {
  return { js: `${serversIn(writer).list}[${position}]`, type, isAtomic: true, position };
}

/** The position of a value whose type is that of a server. */
export function positionOf(writer: ExpressionWriter, server: Code): string {
  return server.position ?? `${serversIn(writer).domain}.position(${server.js})`;
}

/** `Server \ {s}` from a table, if the position of s is known. Null for any other difference. */
export function allBut(
  writer: ExpressionWriter,
  difference: Application,
  context: Context,
): Code | null {
  const [left, right] = difference.operands;
  // Without shapes no position is known, so the operands need not be compiled again.
  if (writer.declared.size === 0 || left === undefined || right?.kind !== "apply") return null;
  if (formOf(right) !== "set" || right.operands.length !== 1) return null;
  const all = writer.value(left, context);
  const { position } = writer.value(operandAt(right, 0), context);
  if (!isAllServers(all) || position === undefined) return null;
  const parameter = writer.output.isTyped ? "s: Value" : "s";
  // It has `Server \ {s}` for each s, in the order of the positions.
  const table = `${serversIn(writer).list}.map((${parameter}) => R.difference(${SERVER}, R.setOf([s])))`;
  return atom(`${writer.output.derived("allBut", table)}[${position}]`, all.type);
}

/**
 * A value that the caller of the spec gives. A server and a record with exact fields are checked,
 * because the generated code uses their positions. Any other value is trusted to have its type.
 */
export function fromOutside(writer: ExpressionWriter, js: string, type: Type = "unknown"): Code {
  if (kindOf(type) === "server") {
    const position = `R.positionIn(${serversIn(writer).domain}, ${js})`;
    return { ...serverAt(writer, position, type), isAtomic: false };
  }
  if (typeof type === "string" || type.kind !== "record" || !type.isExact) return code(js, type);
  return code(`R.shaped(${shapeOf(writer, type.fields)}, ${js})`, type);
}

/** The constant for the shape of records with these fields. */
export function shapeOf({ output }: ExpressionWriter, fields: RecordType["fields"]): string {
  const names = fields.map(([name]) => name);
  return output.constant(
    `shape_${names.slice(0, MAX_FIELDS_IN_NAME).join("_")}`,
    `R.recordShape(${JSON.stringify(names)})`,
  );
}
