/** The pages made from the JSON Schemas of an adapter's protocol and of a handler trace. */
import {
  ACKNOWLEDGEMENT_WORDS,
  MESSAGE_NAMES,
  MESSAGE_TYPES,
  TYPE_BY_FIELD,
} from "../../../trace-check/read/lenient/messages.ts";
import { readDocument } from "../documents.ts";
import { code, codeList, page, table } from "./markdown.ts";

interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly description?: string;
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

const definitionsOf = (name: string): Schema["$defs"] =>
  JSON.parse(readDocument(`spec/${name}.schema.json`)).$defs;

const DEFINITIONS = { ...definitionsOf("handler-trace"), ...definitionsOf("adapter") };

/** The definitions that only say which integers and names are valid. */
const SCALARS: Readonly<Record<string, string>> = {
  count: "integer",
  number: "integer",
  server: "server",
};

const nameIn = (reference: string) => reference.slice(reference.lastIndexOf("/") + 1);

function definition(name: string): Schema {
  const found = DEFINITIONS[name];
  if (found === undefined) throw new Error(`No schema defines ${name}.`);
  return found;
}

function valuesOf(schema: Schema): readonly string[] {
  if (schema.$ref !== undefined) {
    const name = nameIn(schema.$ref);
    return SCALARS[name] === undefined ? valuesOf(definition(name)) : [SCALARS[name]];
  }
  const constants = schema.const === undefined ? schema.enum : [schema.const];
  if (constants !== undefined)
    return constants.filter((value) => value !== null).map((value) => code(JSON.stringify(value)));
  if (schema.type !== undefined) return [schema.type].flat().filter((type) => type !== "null");
  return schema.anyOf?.flatMap(valuesOf) ?? ["any"];
}

function meaningOf({ description, $ref }: Schema): string {
  if (description !== undefined) return description;
  if ($ref === undefined || nameIn($ref) in SCALARS) return "";
  return definition(nameIn($ref)).description ?? "";
}

/** Fields that differ only in their names share a row. */
function joinAlike(rows: readonly (readonly string[])[]): string[][] {
  const joined = new Map<string, string[]>();
  for (const [field = "", ...others] of rows) {
    const key = JSON.stringify([field.endsWith("required") && field, others]);
    const before = joined.get(key)?.[0];
    joined.set(key, [before ? `${before}, ${field}` : field, ...others]);
  }
  return [...joined.values()];
}

function section(title: string, name: string): string {
  const { description = "", properties = {}, required = [] } = definition(name);
  const rows = Object.entries(properties).map(([field, schema]) => [
    code(field) + (required.includes(field) ? ", required" : ""),
    [...new Set(valuesOf(schema))].join(" or "),
    meaningOf(schema),
  ]);
  return [`## ${title}`, description, table(["field", "value", "meaning"], joinAlike(rows))].join(
    "\n\n",
  );
}

function calls(): string {
  const rows = (definition("request").anyOf ?? []).map(({ description = "", properties = {} }) => {
    const { do: kind, server: _, ...others } = properties;
    const fields = Object.entries(others).map(([field, schema]) =>
      schema.description === undefined ? code(field) : `${code(field)} (${schema.description})`,
    );
    return [code(String(kind?.enum?.[0])), description, fields.join(", ")];
  });
  return table(["`do`", "meaning", "more fields"], rows);
}

/** docs/reference/adapters.md */
export function adapterPage(): string {
  return page(
    "# The adapter's protocol",
    "This page is generated from [`adapter.schema.json`](../../spec/adapter.schema.json). [Fuzz your Raft](../fuzz.md) shows how to write an adapter. [Fields and names](trace-fields.md) has states, messages and answers to clients.",
    "Lockstep ends the adapter and its descendants. It spares a daemon, such as that of Gradle: a process with its own session on Linux, or its own group on macOS.",
    "## Calls",
    definition("request").description ?? "",
    calls(),
    section("Answers", "answer"),
    section("Offers", "offers"),
  );
}

function messageNames(): string {
  const rows = MESSAGE_TYPES.map((type) => [
    code(type),
    codeList(MESSAGE_NAMES[type]),
    codeList(Object.keys(TYPE_BY_FIELD).filter((field) => TYPE_BY_FIELD[field] === type)),
  ]);
  return table(["type", "other names", "a field that shows it"], rows);
}

/** One row for each field, with the types that have it. */
function messageFields(): string {
  const typesByField = new Map<string, string[]>();
  for (const type of MESSAGE_TYPES) {
    for (const [field, schema] of Object.entries(definition(type).properties ?? {})) {
      const key = JSON.stringify([code(field), meaningOf(schema)]);
      typesByField.set(key, [...(typesByField.get(key) ?? []), type]);
    }
  }
  const rows = [...typesByField].map(([key, types]) => {
    const [field, meaning] = JSON.parse(key);
    return [field, types.length === MESSAGE_TYPES.length ? "all" : codeList(types), meaning];
  });
  return table(["field", "in", "meaning"], joinAlike(rows));
}

/** docs/reference/trace-fields.md */
export function traceFieldsPage(): string {
  const { subjects, others } = ACKNOWLEDGEMENT_WORDS;
  return page(
    "# Fields and names",
    "This page is generated from [`handler-trace.schema.json`](../../spec/handler-trace.schema.json) and from the checker's names of messages. [Handler traces](../traces.md#handler-traces) says how the check reads them.",
    section("The header", "header"),
    section("A call", "call"),
    section("A state", "state"),
    section("An entry", "entry"),
    section("A write", "write"),
    section("A client's request", "asked"),
    section("An answer to a client", "answered"),
    "## Messages",
    messageNames(),
    messageFields(),
    "### Words of an acknowledgement",
    `- Subjects: ${codeList(subjects.split(" "))}.\n- Other words: ${codeList(others.split(" "))}.`,
  );
}
