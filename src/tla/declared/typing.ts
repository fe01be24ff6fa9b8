/**
 * Adds to RaftTyping.tla what an edit of Raft.tla declares. Plain TLC and TLAPS read that module, so
 * it needs the text. Each addition is a marked line, and all other text stays as it is.
 */
import { DERIVED_MARK, type Token } from "../edits/outline.ts";
import { type Declarations, type DeclaredVariable, listFixedFields } from "./declarations.ts";
import { dropDerivedLines } from "./draft.ts";
import type { Domain, Fields } from "./types.ts";
import { type RecordSet, WrittenTypes } from "./written-types.ts";

const SETS: Readonly<Record<Exclude<Domain, "records">, string>> = {
  natural: "Nat",
  positive: "Nat",
  boolean: "BOOLEAN",
  true: "{TRUE}",
  false: "{FALSE}",
  server: "Server",
  vote: "Server \\cup {Nil}",
  servers: "SUBSET Server",
  role: "STRING",
  entries: "Seq(Entry)",
};

/** The column of a derived line, unless it is an item of a list. */
const INDENT = 2;

/** The text of RaftTyping.tla for what the module Raft declares. */
export function deriveTyping(text: string, { messages, variables }: Declarations): string {
  let derived = dropDerivedLines(text);
  for (const { type, forms } of messages)
    for (const form of forms) derived = addForm(derived, type, form);
  return addVariables(derived, variables);
}

/** Adds the set of one form of a message, or the fields that its written set lacks. */
function addForm(text: string, type: string, form: Fields): string {
  const written = new WrittenTypes(text);
  const set = findSet(written, type, form);
  if (set !== undefined) {
    const lines = writeFields(form, set).map((field) => `, ${field}`);
    return insertLines(text, locate(text, set.end), INDENT + 1, lines);
  }

  const whole = `\\cup [${[`type : {${type}}`, ...writeFields(form)].join(", ")}]`;
  return appendLines(text, written.readDefinition("Message"), INDENT, [whole]);
}

function addVariables(text: string, variables: readonly DeclaredVariable[]): string {
  const written = new WrittenTypes(text);
  const lines = variables
    .filter(({ name }) => !written.hasVariable(name))
    .map((variable) => `/\\ ${writeVariable(variable)}`);

  const definition = written.readDefinition("TypeInvariant");
  const [, , first] = definition;
  return appendLines(text, definition, first?.text === "/\\" ? first.column : INDENT, lines);
}

/** Adds lines at the end of a definition, if the module has it. */
function appendLines(
  text: string,
  definition: readonly Token[],
  column: number,
  lines: readonly string[],
): string {
  const last = definition.at(-1);
  if (last === undefined) return text;

  // A comment stays on its line, unless that line does not end it.
  const end = locate(text, last) + last.text.length;
  const [comment = ""] = /^[ \t]*(\\\*.*|\(\*.*\*\)[ \t]*)?(?=\r?\n)/.exec(text.slice(end)) ?? [];
  return insertLines(text, end + comment.length, column, lines);
}

function insertLines(text: string, at: number, column: number, lines: readonly string[]): string {
  const lineEnd = text.includes("\r\n") ? "\r\n" : "\n";
  const marked = lines.map((line) => `${lineEnd}${" ".repeat(column)}${line} ${DERIVED_MARK}`);
  return text.slice(0, at) + marked.join("") + text.slice(at);
}

/** Where a token begins in the text. */
function locate(text: string, { line, column }: Token): number {
  return text.split("\n", line - 1).reduce((sum, each) => sum + each.length + 1, column);
}

/** The set of records for one form, such as `[type : {AppendEntriesResponse}, success : {TRUE}]`. */
function findSet(written: WrittenTypes, type: string, form: Fields): RecordSet | undefined {
  const fixed = listFixedFields(form).map(([name, value]) => [name, SETS[`${value}`]] as const);
  return written.listMessageSets().find(({ fields }) => {
    const spell = (name: string) => fields.get(name)?.join("");
    // A set that several types share must not get the fields of one.
    const isOfType = [`{${type}}`, `{"${type}"}`].includes(spell("type") ?? "");
    return isOfType && fixed.every(([name, set]) => spell(name) === set);
  });
}

/** The fields of a form that the module's text lacks. */
export function listNewFields(text: string, type: string, form: Fields) {
  return listLacking(form, findSet(new WrittenTypes(text), type, form));
}

function listLacking(form: Fields, set?: RecordSet): [name: string, domain: Domain][] {
  return Object.entries(form).filter(([name]) => !set?.fields.has(name));
}

/** The fields that a written set lacks. */
function writeFields(form: Fields, set?: RecordSet): string[] {
  return listLacking(form, set).flatMap(([name, domain]) =>
    domain === "records" ? [] : `${name} : ${SETS[domain]}`,
  );
}

function writeVariable({ name, domain, isByPeer }: DeclaredVariable): string {
  if (domain === "records") throw new Error(`${name} has no declared type`);
  const set = isByPeer ? `[Server -> ${SETS[domain]}]` : SETS[domain];
  return `${name} \\in [Server -> ${set}]`;
}
