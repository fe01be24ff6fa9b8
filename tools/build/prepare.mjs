// Installs the packages of a clone, and builds it. This is plain JavaScript, because it runs before
// anything is installed. `npm start`, `npm test` and `npm run build` begin here. An installed
// package never needs it.
// @ts-check
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { hasCode, withBuildLock } from "./build-lock.mjs";
import { ENVIRONMENT, fail, run, runTool, say } from "./build-tools.mjs";
import { compileDeclarations, compileProgram } from "./compile-program.mjs";
import {
  findWhyStale,
  listChanges,
  listFiles,
  PRODUCTS,
  ROOT,
  readStamp,
  removeStamp,
  SETTINGS,
  stampSources,
  takeReadFiles,
  writeStamp,
} from "./derived.mjs";
import { hasParserFiles, writeParserFiles } from "./parser-files.mjs";

export { ROOT, say };

/** @typedef {import("./derived.mjs").Stamp} Stamp */
/** @typedef {import("./derived.mjs").Product} Product */

/** The oldest Node that the project runs on: package.json's `engines`. */
const OLDEST_NODE = 26;

/** @type {ReturnType<typeof takeReadFiles>} */
const NO_FILES = { read: [], written: [] };

/**
 * How each product is made, from the list of its changed sources. That is null at first.
 * @type {Record<Product, (changed: readonly string[] | null) => void>}
 */
const STEPS = {
  "compiled spec": (changed) => {
    renewParserFiles(changed);
    runScript("compile-spec.mjs");
  },
  program: (changed) => {
    renewParserFiles(changed);
    compileProgram(changed);
  },
  "check command": () => runScript("bundle-command.mjs", "check"),
  "model command": () => runScript("bundle-command.mjs", "model"),
  library: () => runScript("bundle-library.mjs"),
  declarations: compileDeclarations,
  page: () => runScript("page.mjs"),
  "single file": () => runScript("bundle.mjs"),
};

/** Installs and builds all that is missing or out of date. If that fails, it exits with a message. */
export function prepare() {
  install();
  const products = /** @type {Product[]} */ (Object.keys(PRODUCTS));
  const stale = products.find((product) => findWhyStale(product) !== null);
  if (stale === undefined) return;

  // One lock covers all steps. A command that began between two would load half-written modules.
  whileLocked(stale, () => {
    build("single file");
    buildIfStale("check command");
    buildIfStale("model command");
    buildIfStale("declarations");
    buildIfStale("library");
  });
}

/** Installs the packages if they are missing or out of date. */
export function install() {
  requireNode();
  if (!arePackagesInstalled()) installPackages();
}

/**
 * Brings a product up to date, and those that it is made from.
 * @param {Product} product
 */
export function build(product) {
  // `model` and `prove` read spec/ itself. They must also run on a spec that does not compile.
  const hasCompiledSpec = existsSync(join(ROOT, PRODUCTS["compiled spec"].output));
  if (product !== "program" || !hasCompiledSpec) buildIfStale("compiled spec");

  buildIfStale("program");
  if (product === "single file") buildIfStale("page");
  if (product !== "program" && product !== "compiled spec") buildIfStale(product);
}

/** @param {Product} product */
function buildIfStale(product) {
  if (findWhyStale(product) !== null) whileLocked(product, () => makeAndStamp(product));
}

/**
 * @param {Product} product one that is out of date
 * @param {() => void} work
 */
function whileLocked(product, work) {
  try {
    withBuildLock(work, say);
  } catch (error) {
    if (!hasCode(error, "EACCES", "EPERM", "EROFS")) throw error;
    fail(
      ENVIRONMENT,
      `the ${product} is out of date, and this user cannot write to ${ROOT}. ` +
        "Run npm run build there as its owner.",
    );
  }
}

/** @param {Product} product */
function makeAndStamp(product) {
  // Another process may have built it while this one waited.
  const why = findWhyStale(product);
  if (why === null) return;

  install();
  const { output, mayRead, writes } = PRODUCTS[product];
  const before = existsSync(join(ROOT, output)) ? readStamp(product) : null;
  // These bundles only save time, so they are no news to the user.
  if (!product.endsWith(" command") && product !== "library")
    say(before ? `rebuilding the ${product}, because ${why}` : `building the ${product}`);

  const candidates = (mayRead ?? []).flatMap((folder) => listFiles(folder));
  const atStart = stampSources(product, { ...readStamp("program"), ...before }, candidates);
  const changed = before && listChanges(before, mayRead ? stampSources(product, before) : atStart);

  // After a failed or killed build, the old stamp would be taken as true once the edit is undone.
  if (before && changed) writeStamp(product, markAsChanged(before, changed));
  else removeStamp(product);
  STEPS[product](changed);

  // If a source was saved during the build, nobody knows which of its texts was read.
  const { read, written } = mayRead ? takeReadFiles(mayRead) : NO_FILES;
  const atEnd = stampSources(product, atStart, read);
  const isSource = (/** @type {string} */ path) => !mayRead || path in atEnd || read.includes(path);
  const isOwn = (/** @type {string} */ path) => writes?.test(path) || written.includes(path);
  const saved = listChanges(atStart, atEnd).filter((path) => isSource(path) && !isOwn(path));
  writeStamp(product, markAsChanged(atEnd, saved));
}

/**
 * A stamp that no text of these sources matches.
 * @param {Stamp} stamp
 * @param {readonly string[]} paths
 */
function markAsChanged(stamp, paths) {
  const marked = { ...stamp };
  for (const path of paths) marked[path] = [-1, 0, "unknown"];
  return marked;
}

/** @param {readonly string[] | null} changed */
function renewParserFiles(changed) {
  const inputs = [...SETTINGS, "tools/build/parser-files.mjs"];
  const mayDiffer = changed === null || changed.some((path) => inputs.includes(path));
  if (mayDiffer || !hasParserFiles()) writeParserFiles();
}

/**
 * Runs a step in another process, because esbuild may not have been installed when this one started.
 * @param {string} name
 * @param {string[]} words its arguments
 */
function runScript(name, ...words) {
  runTool([join(ROOT, "tools", "build", name), ...words]);
}

function requireNode() {
  if (Number.parseInt(process.versions.node, 10) >= OLDEST_NODE) return;
  fail(
    ENVIRONMENT,
    `Node ${process.versions.node} does not run lockstep: it needs ${OLDEST_NODE} or newer. ` +
      `Get it from https://nodejs.org or by your version manager (nvm install ${OLDEST_NODE}).`,
  );
}

/** Whether every package that package-lock.json asks for is installed, in that version. */
function arePackagesInstalled() {
  const installed = lockedPackages(join(ROOT, "node_modules", ".package-lock.json"));
  const wanted = lockedPackages(join(ROOT, "package-lock.json"));
  if (installed === undefined || wanted === undefined) return false;
  // The empty path is the project itself. An optional package may be for another system.
  return Object.entries(wanted).every(
    ([path, { version, optional }]) =>
      path === "" || optional === true || installed[path]?.version === version,
  );
}

/**
 * @param {string} file
 * @returns {Record<string, { version?: string, optional?: boolean }> | undefined}
 */
function lockedPackages(file) {
  if (!existsSync(file)) return undefined;
  return JSON.parse(readFileSync(file, "utf8")).packages;
}

function installPackages() {
  say("installing packages (npm ci)");
  const npm = process.env.npm_execpath;
  // Without scripts: ours would start this program again, and no dependency needs its own.
  const args = ["ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"];
  const { status } = npm?.endsWith(".js")
    ? run(process.execPath, [npm, ...args])
    : run("npm", args, process.platform === "win32");
  if (status === 0) return;
  fail(
    ENVIRONMENT,
    "The packages could not be installed: npm says above why. Connect to the network (npm " +
      "config get registry shows where npm looks) and run the command again.",
  );
}
