/** The two files that say what the copies in a folder like `spec/` were written for. */
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { packageFolder } from "../../support/environment.ts";
import { decodeText } from "../../support/typed-text.ts";
import { RefusedError } from "../engine/errors.ts";
import { readModules } from "../setup/read-modules.ts";
import { findFile, specFolders, writtenFolders } from "../setup/spec-folders.ts";
import type { Unit } from "./outline.ts";
import { type Modules, Uses } from "./uses.ts";

export const ACCEPTED_FILE = "accepted.json";
export const COPIES_FILE = "copies.json";

/** The digest of each unit, by its module and its name. */
export type Accepted = Readonly<Record<string, Readonly<Record<string, string>>>>;

const FIELDS = ["lists", "groups", "restates", "reduces", "leavesOut"] as const;

/** What a definition says again in its own words. spec/data/README.md explains the fields. */
export type Copy = Partial<Readonly<Record<(typeof FIELDS)[number], readonly string[]>>>;

/** The path of a table, such as copies.json, in a folder like `spec/`. It may be missing. */
export function locateTable(home: string, name: string): string {
  return findFile(name, specFolders(home)) ?? join(home, "data", name);
}

/** The folder like `spec/` that a module's file belongs to. Undefined for a file elsewhere. */
export function findHome(file: string): string | undefined {
  if (!existsSync(file)) return undefined;
  const folder = realpathSync(dirname(file));
  return [folder, dirname(folder), dirname(dirname(folder))].find(
    (each) =>
      existsSync(join(each, "Raft.tla")) &&
      existsSync(locateTable(each, COPIES_FILE)) &&
      specFolders(each).includes(folder),
  );
}

/** The files of the first module that has a home, or else those of the package. */
export function readHome(modules: Modules) {
  const homes = [...modules.values()].flatMap(({ file }) => findHome(file) ?? []);
  const home = homes[0] ?? realpathSync(join(packageFolder(), "spec"));
  const isNames = (value: unknown, field: string) =>
    FIELDS.some((each) => each === field) &&
    Array.isArray(value) &&
    value.every((each) => typeof each === "string");
  return {
    home,
    accepted: readAccepted(home),
    copies: readTable<Copy>(locateTable(home, COPIES_FILE), isNames),
  };
}

/** Whether the written text of a unit is the accepted one. */
export function isAccepted({ module, name, digest, isDerived }: Unit, accepted: Accepted): boolean {
  return isDerived || accepted[module]?.[name] === digest;
}

/** @throws RefusedError if accepted.json is missing or damaged */
export function readAccepted(home: string): Accepted {
  return readDigests(locateTable(home, ACCEPTED_FILE));
}

/** @throws RefusedError unless the file is a table of digests */
export function readDigests(file: string): Accepted {
  return readTable(file, (value) => typeof value === "string");
}

/** @throws RefusedError unless the file has an object of objects, whose fields are all valid */
function readTable<Row>(
  file: string,
  isValid: (value: unknown, field: string) => boolean,
): Readonly<Record<string, Row>> {
  try {
    const table = JSON.parse(decodeText(readFileSync(file)));
    for (const [key, row] of Object.entries<object>(table)) {
      const wrong = Object.entries(row).find(([field, value]) => !isValid(value, field));
      if (wrong !== undefined) throw new Error(`"${wrong[0]}" of "${key}" is not valid`);
    }
    return table;
  } catch (error) {
    const why = error instanceof Error ? error.message : error;
    throw new RefusedError(`${file} cannot be read: ${why}. Correct it, or restore it.`);
  }
}

/**
 * The next text of accepted.json, and what differs from its present one. It has the modules of
 * the specification that a model, a proof or a trace spec uses.
 *
 * @throws RefusedError for a new definition that nothing uses. It would never be reported again.
 */
export function acceptEdits(home: string) {
  const folders = specFolders(home);
  const written = writtenFolders(home);
  const files = folders
    .filter((folder) => !written.includes(folder))
    .flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)));
  // Only the models at the top of the folder use RaftTyping.
  const roots = [...files, join(home, "RaftTyping.tla")]
    .filter((file) => file.endsWith(".tla") && existsSync(file))
    // These extend the first models, which may use a new definition that nothing else checks.
    .filter((file) => !basename(file).startsWith("MCRandomCalm"));
  const modules = new Map(
    roots.flatMap((file) => [...readModules(basename(file, ".tla"), folders)]),
  );
  const uses = new Uses(modules);
  const units = uses.units
    .filter(({ module }) => written.includes(dirname(modules.get(module)?.file ?? "")))
    .filter(({ module, isDerived }) => !isDerived && !module.startsWith("MC"))
    .sort((a, b) => (`${a.module} ${a.name}` < `${b.module} ${b.name}` ? -1 : 1));
  const before = readAccepted(home);
  const edited = units.filter((unit) => !isAccepted(unit, before));
  const used = new Set(uses.units.flatMap(({ module, words }) => uses.find(module, words)));
  const configured = files
    .filter((file) => file.endsWith(".cfg"))
    .flatMap((file) =>
      readFileSync(file, "utf8")
        .replace(/\\\*.*/g, "")
        .split(/\W+/),
    );
  for (const unit of edited) {
    const { kind, module, name, line } = unit;
    // A new module may define more than its models need, such as its Spec.
    const isAdded = before[module] !== undefined && before[module][name] === undefined;
    if (kind !== "definition" || !isAdded || used.has(unit) || configured.includes(name)) continue;
    throw new RefusedError(
      `Nothing uses ${name} (${module}.tla, line ${line}), so nothing checks it. Name a property in a model's .cfg or in a proof. Add an action to the next-state relation.`,
    );
  }
  const accepted: Record<string, Record<string, string>> = {};
  for (const { module, name, digest } of units)
    accepted[module] = { ...accepted[module], [name]: digest };
  const removed = Object.entries(before)
    .flatMap(([module, row]) => Object.keys(row).map((name) => ({ module, name })))
    .filter(({ module, name }) => accepted[module]?.[name] === undefined);
  return { text: `${JSON.stringify(accepted, null, 2)}\n`, edited, removed };
}
