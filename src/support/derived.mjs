// What a clone derives from its sources, and whether each copy is still true to them. Every command
// of a clone loads this file first, so it reads a source only if its size or time has changed.
// @ts-check
import { createHash } from "node:crypto";
import {
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

/** The folder of the clone. */
export const ROOT = resolve(dirname(fileURLToPath(import.meta.url)), "../..");

/** The folders that tsc compiles. */
export const SOURCES = ["src", "trace-check"];

const SETTINGS = ["package.json", "package-lock.json", "tsconfig.json"];

/** Editors and compilers leave these beside the sources. */
const NO_SOURCE = /^\.|~$|^(node_modules|__pycache__|target|states)$/;

/** What the build makes: its last file, and the folders and files that it is made from. */
export const PRODUCTS = {
  program: { output: "dist/src/cli/main.js", folders: SOURCES, names: /\.(ts|mjs)$/, files: [] },
  page: {
    output: "dist/src/teach/explorer/page.html",
    folders: [...SOURCES, "spec", "docs", "loggers"],
    names: /./,
    files: ["README.md"],
  },
  "single file": {
    output: "dist/lockstep.mjs",
    folders: [...SOURCES, "spec", "docs", "loggers", "adapters", "lab"],
    names: /./,
    files: ["README.md", "LICENSE"],
  },
};

/** @typedef {keyof typeof PRODUCTS} Product */
/** @typedef {Record<string, [size: number, time: number, digest: string]>} Stamp by path */

/**
 * Says why a product must be built.
 * @param {Product} product
 * @returns {string | null} null if it is up to date
 */
export function findWhyStale(product) {
  const before = readStamp(product);
  if (before === null || !existsSync(join(ROOT, PRODUCTS[product].output)))
    return "it is not built";
  const now = stampSources(product, before);
  const changed = findChange(before, now);
  if (changed !== undefined) return `${changed} has changed`;
  try {
    // A checkout or a copy has changed only times. The next command need not read those files.
    if (Object.keys(now).some((path) => now[path] !== before[path])) writeStamp(product, now);
  } catch {
    // A clone that cannot be written is only slower.
  }
  return null;
}

/**
 * The first source that was changed, added or removed.
 * @param {Stamp} before
 * @param {Stamp} now
 */
export function findChange(before, now) {
  return (
    Object.keys(now).find((path) => now[path]?.[2] !== before[path]?.[2]) ??
    // A deployed copy may leave out the settings, and its build is as true as before.
    Object.keys(before).find((path) => !(path in now) && !SETTINGS.includes(path))
  );
}

/**
 * The sources of a product as they are now.
 * @param {Product} product
 * @param {Stamp} known its entries are reused for files of the same size and time
 */
export function stampSources(product, known) {
  const { folders, names, files } = PRODUCTS[product];
  const inFolders = folders.flatMap((folder) => listFiles(folder)).filter((it) => names.test(it));
  /** @type {Stamp} */
  const stamp = {};
  for (const path of [...SETTINGS, ...files, ...inFolders]) {
    const stats = statSync(`${ROOT}/${path}`, { throwIfNoEntry: false });
    if (!stats?.isFile()) continue;
    const entry = known[path];
    const isSame = entry?.[0] === stats.size && entry[1] === stats.mtimeMs;
    stamp[path] = isSame ? entry : [stats.size, stats.mtimeMs, digestFile(path)];
  }
  return stamp;
}

/**
 * The files below a folder of the clone. All paths are relative to the clone, and have slashes.
 * @param {string} folder
 * @param {string[]} found
 */
export function listFiles(folder, found = []) {
  if (!existsSync(`${ROOT}/${folder}`)) return found;
  for (const entry of readdirSync(`${ROOT}/${folder}`, { withFileTypes: true })) {
    if (NO_SOURCE.test(entry.name)) continue;
    if (entry.isDirectory()) listFiles(`${folder}/${entry.name}`, found);
    else found.push(`${folder}/${entry.name}`);
  }
  return found;
}

/**
 * The digest of a file of the clone. It is the same with the line ends of any system.
 * @param {string} path
 */
function digestFile(path) {
  const text = readFileSync(join(ROOT, path), "latin1").replaceAll("\r\n", "\n");
  return createHash("sha256").update(text, "latin1").digest("hex").slice(0, 16);
}

/** A text that changes with each source of the built program. */
export function describeProgram() {
  return Object.values(readStamp("program") ?? {})
    .map(([, , digest]) => digest)
    .join();
}

/** @param {Product} product */
function locateStamp(product) {
  return join(ROOT, "dist", `.${product.replace(" ", "-")}.stamp`);
}

/**
 * @param {Product} product
 * @returns {Stamp | null} null unless the last build has finished
 */
export function readStamp(product) {
  return readJson(locateStamp(product));
}

/**
 * @param {Product} product
 * @param {Stamp} stamp
 */
export function writeStamp(product, stamp) {
  const file = locateStamp(product);
  writeFileSync(`${file}.${process.pid}`, JSON.stringify(stamp));
  renameSync(`${file}.${process.pid}`, file);
}

/** @param {Product} product */
export function removeStamp(product) {
  rmSync(locateStamp(product), { force: true });
}

/** @param {string} file */
function readJson(file) {
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch {
    // What a missing or damaged file describes counts as out of date.
    return null;
  }
}

/** The compiled spec is in git, so that a clone needs no Java. This file says what it was made from. */
export const SPEC_SOURCES = "spec/generated/sources.json";

/**
 * The text of that file.
 * @param {readonly string[]} paths
 */
export function describeSpecSources(paths) {
  const digests = Object.fromEntries([...paths].sort().map((path) => [path, digestFile(path)]));
  return `${JSON.stringify(digests, null, 2)}\n`;
}

/** The error for a compiled spec that is out of date, or null. */
export function findStaleSpec() {
  const digests = readJson(join(ROOT, SPEC_SOURCES));
  const changed =
    digests === null
      ? SPEC_SOURCES
      : Object.keys(digests).find(
          (path) => !existsSync(join(ROOT, path)) || digestFile(path) !== digests[path],
        );
  if (changed === undefined) return null;
  return (
    `the compiled spec is out of date, because ${changed} has changed. ` +
    `Run npx lockstep compile in ${ROOT}, and then this command again.`
  );
}
