// What a clone derives from its sources, and whether each copy is still true to them. Every command
// of a clone loads this file first, so it reads a source only if its size or time has changed.
// @ts-check

import {
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";

/** The folder of the clone. */
export const ROOT = resolve(dirname(fileURLToPath(import.meta.url)), "../..");

/** The folders that tsc compiles. */
export const SOURCES = ["src", "trace-check", "tools"];

export const SETTINGS = ["package.json", "package-lock.json", "tsconfig.json"];

/** Editors and compilers leave these beside the sources. */
const NO_SOURCE = /^\.|~$|^(node_modules|__pycache__|target|states)$/;

/**
 * @typedef {object} Recipe
 * @property {string} output the last file that is written
 * @property {string[]} folders their files are sources, if they have one of the `names`
 * @property {RegExp} [names]
 * @property {string[]} files further sources
 * @property {string[]} [mayRead] a file in these folders is a source if the last build has read it
 * @property {RegExp} [writes] the sources that the build writes itself
 */

/** @typedef {"compiled spec" | "program" | "check command" | "model command" | "library" | "declarations" | "page" | "single file"} Product */

/** The folder of the compiled spec. It is not in git. */
export const COMPILED_SPEC = "src/tla/engine/generated";

const PAGE_FOLDERS = ["src/core", "tools/build", "src/teach", "spec", "docs", "loggers"];

const COMMAND_BUNDLER = ["tools/build/bundle-command.mjs", "tools/build/constants.mjs"];

/** What the build makes. @type {Record<Product, Recipe>} */
export const PRODUCTS = {
  "compiled spec": {
    output: `${COMPILED_SPEC}/edits.ts`,
    folders: [],
    files: [
      "tools/build/compile-spec.mjs",
      "spec/data/accepted.json",
      "spec/data/certifying.json",
      "spec/data/copies.json",
    ],
    mayRead: ["src", "tools", "spec"],
    writes: /\/generated[/.]|^spec\/trace\.schema\.json$/,
  },
  program: { output: "dist/src/cli/main.js", folders: SOURCES, names: /\.(ts|mjs)$/, files: [] },
  "check command": {
    output: "dist/check.cjs",
    folders: [],
    files: COMMAND_BUNDLER,
    mayRead: SOURCES,
  },
  "model command": {
    output: "dist/model.cjs",
    folders: [],
    files: COMMAND_BUNDLER,
    mayRead: SOURCES,
  },
  library: { output: "dist/check-library.mjs", folders: SOURCES, names: /\.(ts|mjs)$/, files: [] },
  declarations: {
    output: "dist/src/index.d.ts",
    folders: SOURCES,
    names: /\.ts$/,
    files: ["loggers/raft-chaos.mjs", "loggers/raft-trace.mjs"],
  },
  page: {
    output: "dist/src/teach/explorer/page.html",
    folders: PAGE_FOLDERS,
    files: ["README.md"],
    mayRead: SOURCES,
  },
  "single file": {
    output: "dist/lockstep.mjs",
    folders: [...PAGE_FOLDERS, "adapters", "lab", "src/fuzz/labrpc"],
    files: ["README.md", "LICENSE"],
    mayRead: SOURCES,
  },
};

/** @typedef {Record<string, [size: number, time: number, digest: string]>} Stamp by path */

/**
 * Says why a product must be built.
 * @param {Product} product
 * @returns {string | null} null if it is up to date
 */
export function findWhyStale(product) {
  const before = readStamp(product);
  const output = statSync(join(ROOT, PRODUCTS[product].output), { throwIfNoEntry: false });
  if (before === null || !output?.size) return "it is not built";
  const now = stampSources(product, before);
  const [changed] = listChanges(before, now);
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
 * The sources that were changed, added or removed.
 * @param {Stamp} before
 * @param {Stamp} now
 */
export function listChanges(before, now) {
  return [
    ...Object.keys(now).filter((path) => now[path]?.[2] !== before[path]?.[2]),
    // A deployed copy may leave out the settings, and its build is as true as before.
    ...Object.keys(before).filter((path) => !(path in now) && !SETTINGS.includes(path)),
  ];
}

/**
 * The sources of a product as they are now.
 * @param {Product} product
 * @param {Stamp} known its entries are reused for files of the same size and time
 * @param {readonly string[]} read the files that its build has read
 */
export function stampSources(product, known, read = Object.keys(known)) {
  const { folders, names = /./, files, mayRead } = PRODUCTS[product];
  const inFolders = folders.flatMap((folder) => listFiles(folder)).filter((it) => names.test(it));
  /** @type {Stamp} */
  const stamp = {};
  for (const path of new Set([...SETTINGS, ...files, ...inFolders, ...(mayRead ? read : [])])) {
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
  // Most commands read no source, and this module is slow to load.
  /** @type {typeof import("node:crypto")} */
  const { createHash } = createRequire(import.meta.url)("node:crypto");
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

/** A step of the build runs in another process, and leaves its list here. */
const READ_FILES = join(ROOT, "dist", ".read.json");

/**
 * Reports the files that this step of the build has read. Another module can get into a bundle only
 * through an edit of one of these.
 * @param {Iterable<string>} paths absolute, or relative to the clone
 * @param {readonly string[]} written the sources that the step has written before it read them
 */
export function reportReadFiles(paths, written = []) {
  const locate = (/** @type {string} */ it) =>
    relative(ROOT, resolve(ROOT, it)).replaceAll(sep, "/");
  const report = { read: [...paths].map(locate), written: written.map(locate) };
  writeFileSync(READ_FILES, JSON.stringify(report));
}

/**
 * The sources among the files that the last step has reported.
 * @param {readonly string[]} folders
 */
export function takeReadFiles(folders) {
  /** @type {{ read: string[], written: string[] }} */
  const { read, written } = JSON.parse(readFileSync(READ_FILES, "utf8"));
  rmSync(READ_FILES);
  const isSource = (/** @type {string} */ path) => folders.some((it) => path.startsWith(`${it}/`));
  return { read: read.filter(isSource), written };
}
