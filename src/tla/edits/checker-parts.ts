/**
 * All text of the spec that the checker of traces is made from. It certifies only while each part
 * has the digest in certifying.json. So no kind of edit needs a rule of its own to be noticed.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { tokensOf } from "../setup/configuration-tokens.ts";
import { readModules } from "../setup/read-modules.ts";
import { specFile, specFolders } from "../setup/spec-folders.ts";
import { type Accepted, locateTable, readDigests } from "./accepted.ts";
import { digestWords, outlineModule, type Unit } from "./outline.ts";

export const CERTIFYING_FILE = "certifying.json";
export const CONFIGURATIONS = ["TraceRaft.cfg", "SafeSteps.cfg"];

/** Its row for what the proofs state. The checker is not made from that, so the build skips it. */
export const STATEMENTS = "proofs";

/** What the build compiles, and what TLC runs. */
const ROOTS = ["TraceShapes", "SafeShapes", "SafeClients", "TraceRaft", "TraceSafeRaft"];

/** A unit of a module, the rest of a module, or a configuration. */
export interface Part {
  readonly file: string;
  readonly name: string;
  readonly digest: string;
  readonly unit?: Unit;
}

/** The modules of the checker, by name. */
export function readCheckerModules(folders: readonly string[]) {
  return new Map(ROOTS.flatMap((root) => [...readModules(root, folders)]));
}

/** The parts of the checker that a folder like `spec/` gives. */
export function listCheckerParts(home: string): Part[] {
  const folders = specFolders(home);
  // The build writes these again from the other modules.
  const generated = ["TraceActions.tla", "TraceFields.tla"].map((name) =>
    join(home, "generated", name),
  );
  const ofModules = [...readCheckerModules(folders)]
    .filter(([, { file }]) => !generated.includes(file))
    .flatMap(([module, { text }]) => splitModule(module, text));

  const ofConfigurations = CONFIGURATIONS.map((file) => {
    const tokens = tokensOf(readFileSync(specFile(file, folders), "utf8"));
    return { file, name: "the replacements", digest: digestWords(tokens.map(({ text }) => text)) };
  });
  return [...ofModules, ...ofConfigurations];
}

function splitModule(module: string, text: string): Part[] {
  const file = `${module}.tla`;
  const { units, declarations } = outlineModule(module, text);
  return [
    { file, name: "the declarations", digest: digestWords(declarations) },
    ...units.map((unit) => ({
      file,
      name: unit.name || "INSTANCE",
      digest: unit.wholeDigest,
      unit,
    })),
  ];
}

/** The content of certifying.json for these parts. */
export function tabulateParts(parts: readonly Part[]): Accepted {
  const table: Record<string, Record<string, string>> = {};
  // Two infix operators can have one name.
  for (const { file, name, digest } of parts)
    table[file] = { ...table[file], [name]: `${table[file]?.[name] ?? ""}${digest}` };
  return table;
}

/** @throws RefusedError if certifying.json is missing or damaged */
export function compareParts(home: string, parts: readonly Part[]) {
  const before = readDigests(locateTable(home, CERTIFYING_FILE));
  const now = tabulateParts(parts);

  const changed = parts.filter(({ file, name }) => before[file]?.[name] !== now[file]?.[name]);
  const removed: Part[] = Object.entries(before)
    .flatMap(([file, row]) => Object.entries(row).map(([name, digest]) => ({ file, name, digest })))
    .filter(({ file, name }) => file !== STATEMENTS && now[file]?.[name] === undefined);
  return { changed, removed };
}

/** A part with its place, for a message. */
export function showPart({ file, name, unit }: Part): string {
  return unit === undefined ? `${name} (${file})` : `${name} (${file}, line ${unit.line})`;
}
