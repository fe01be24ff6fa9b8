/**
 * Adds to RaftTyping.tla what an edit of Raft.tla declares. Plain TLC and TLAPS read that module, so
 * it needs the text. Each addition is a marked line, and all other text stays as it is.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readTree } from "../parser/in-node.ts";
import { specFolders } from "../setup/spec-folders.ts";
import {
  type Declarations,
  type DeclaredVariable,
  listFixedFields,
  readDeclarations,
} from "./declarations.ts";
import type { Domain, Fields } from "./types.ts";

export const TYPING_FILE = "RaftTyping.tla";

const MARK = "(* derived *)";
const DERIVED = /\r?\n[^\n]*\(\* derived \*\)/g;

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

/** The text of RaftTyping.tla for what the module Raft declares. */
export function deriveTyping(text: string, { messages, variables }: Declarations): string {
  const lineEnd = text.includes("\r\n") ? "\r\n" : "\n";
  const mark = (line: string) => `${lineEnd}  ${line} ${MARK}`;
  let derived = text.replace(DERIVED, "");

  for (const { type, forms } of messages) {
    for (const form of forms) {
      const set = findSet(derived, type, form);
      if (set === undefined) {
        const whole = `\\cup [${[`type : {${type}}`, ...writeFields(form, "")].join(", ")}]`;
        derived = derived.replace(/^Message ==.*/m, (line) => line + mark(whole));
        continue;
      }
      const added = writeFields(form, set).map((field) => mark(` , ${field}`));
      derived = derived.replace(set, () => `${set.slice(0, -1)}${added.join("")}]`);
    }
  }

  const lines = variables
    .filter(({ name }) => !new RegExp(`/\\\\ ${name}\\b`).test(derived))
    .map((variable) => mark(`/\\ ${writeVariable(variable)}`));
  return derived.replace(/^TypeInvariant ==(\r?\n +\S.*)*/m, (whole) => whole + lines.join(""));
}

/** The set of records for one form, such as `[type : {AppendEntriesResponse}, success : {TRUE}]`. */
function findSet(text: string, type: string, form: Fields): string | undefined {
  const fixed = listFixedFields(form).map(([name, value]) => `${name} : ${SETS[`${value}`]}`);
  return text
    .match(/\[type :[^\]]*\]/g)
    ?.find((set) => [`type : {${type}}`, ...fixed].every((field) => set.includes(field)));
}

/** The fields that the text of a set lacks. */
function writeFields(form: Fields, set: string): string[] {
  return Object.entries(form).flatMap(([name, domain]) =>
    domain === "records" || new RegExp(`\\b${name} *:`).test(set)
      ? []
      : `${name} : ${SETS[domain]}`,
  );
}

function writeVariable({ name, domain, isByPeer }: DeclaredVariable): string {
  if (domain === "records") throw new Error(`${name} has no declared type`);
  const set = isByPeer ? `[Server -> ${SETS[domain]}]` : SETS[domain];
  return `${name} \\in [Server -> ${set}]`;
}

/** Whether the module in a folder like `spec/` has lines that an earlier edit has added. */
export function hasDerivedTyping(home: string): boolean {
  const file = join(home, TYPING_FILE);
  return existsSync(file) && readFileSync(file, "utf8").includes(MARK);
}

/**
 * Writes the module again, for a command that does not compile the spec. If Raft.tla cannot be
 * parsed, it does nothing: the command reports that itself.
 */
export async function renewTyping(home: string): Promise<void> {
  const file = join(home, TYPING_FILE);
  const tree = await readTree("Raft", specFolders(home)).catch(() => null);
  if (tree === null || !existsSync(file)) return;
  const before = readFileSync(file, "utf8");
  const after = deriveTyping(before, readDeclarations(tree));
  if (after !== before) writeFileSync(file, after);
}
