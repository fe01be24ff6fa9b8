// Installs the packages of a clone, and builds it. This is plain JavaScript, because it runs before
// anything is installed. `npm start`, `npm test` and `npm run build` begin here. An installed
// package never needs it.
// @ts-check
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { BOOK_TRACES, MANUAL } from "./page.mjs";
import { writeParserFiles } from "./parser-files.mjs";

/** The folder of the clone. */
export const ROOT = resolve(dirname(fileURLToPath(import.meta.url)), "../..");

/** The oldest minor versions of Node that the project runs on, by major: package.json's `engines`. */
const OLDEST_NODE = new Map([
  [20, 19],
  [22, 12],
]);

const SOURCES = ["src", "trace-check"];

/** Other inputs of the page and the single file, which tsc does not compile. */
const OTHER_SOURCES = [
  "src/teach/explorer",
  "docs/book",
  "src/support",
  "src/tla/setup",
  "trace-check/search/tlc",
  "spec",
  "loggers",
  "adapters",
  "lab",
];
const STAMP = join(ROOT, "dist", ".stamp");
const BUILD_RECORD = join(ROOT, "dist", ".tsbuildinfo");
const SINGLE_FILE = join(ROOT, "dist", "lockstep.mjs");
const MAIN = join(ROOT, "dist", "src", "cli", "main.js");
const PAGE = join(ROOT, "dist", "src", "teach", "explorer", "page.html");

/** The exit code for a problem of the environment, as in src/cli/command.ts. */
const ENVIRONMENT = 3;

/** Installs and builds what is missing or out of date. If that fails, it exits with a message. */
export function prepare() {
  install();
  if (!isBuilt(SINGLE_FILE, sourceStamp())) build();
}

/**
 * Like `prepare`, but in a fresh clone it builds only the program: no declarations, no page and no
 * single file. Once a clone has those, they are kept up to date.
 */
export function prepareProgram() {
  if (existsSync(SINGLE_FILE)) return prepare();
  install();
  const stamp = `only the program\n${sourceStamp()}`;
  if (isBuilt(MAIN, stamp)) return;
  // This build overwrites files that tsc has on record. The page is built again at its next use.
  for (const file of [BUILD_RECORD, PAGE]) rmSync(file, { force: true });
  compile(["--declaration", "false", "--sourceMap", "false"]);
  writeFileSync(STAMP, stamp);
}

function install() {
  requireNode();
  if (!arePackagesInstalled()) installPackages();
}

function build() {
  const stamp = sourceStamp();
  // tsc trusts its record, and would not write a deleted file again.
  if (!existsSync(MAIN)) rmSync(BUILD_RECORD, { force: true });
  compile(["--incremental", "--tsBuildInfoFile", BUILD_RECORD]);
  ignoreUnreachedDeclarations();
  buildPage();
  bundle();
  writeFileSync(STAMP, stamp);
}

/**
 * Compiles the TypeScript, and makes `npx lockstep` find it.
 * @param {readonly string[]} flags for tsc
 */
function compile(flags) {
  say("building (tsc)");
  const tsc = join(ROOT, "node_modules", "typescript", "bin", "tsc");
  // `npm test` checks the types, so that `npm start` need not wait for that.
  const args = [tsc, "-p", "tsconfig.json", "--noCheck", ...flags];
  const { status } = run(process.execPath, args);
  if (status !== 0) fail(1, "The build failed: tsc says above what is wrong.");
  removeLeftovers();
  writeParserFiles();
  linkProgram();
}

/**
 * Builds the page in another process, because esbuild may not have been installed when this one
 * started.
 */
function buildPage() {
  const { status } = run(process.execPath, [join(ROOT, "src", "support", "page.mjs")]);
  if (status !== 0) fail(1, "The explorer's page could not be built: it says above what is wrong.");
}

function bundle() {
  const { status } = run(process.execPath, [join(ROOT, "src", "support", "bundle.mjs")]);
  if (status !== 0) fail(1, "lockstep.mjs could not be built: it says above what is wrong.");
}

/** Keeps the declaration files that no export reaches out of the package. Tests need them in dist. */
function ignoreUnreachedDeclarations() {
  const { exports } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const entries = Object.values(exports).flatMap(({ types }) => types ?? []);
  const reached = new Set(entries.map((file) => join(ROOT, file)));
  // The loop also visits the files that it adds.
  for (const file of reached) {
    const imports = readFileSync(file, "utf8").matchAll(/(?:from |import[ (])"(\.[^"]*)\.ts"/g);
    for (const [, module] of imports) reached.add(join(dirname(file), `${module}.d.ts`));
  }
  for (const folder of SOURCES.map((name) => join(ROOT, "dist", name))) {
    const unreached = filesUnder(folder).filter((it) => it.endsWith(".d.ts") && !reached.has(it));
    const lines = unreached.map((file) => `/${relative(folder, file).replaceAll(sep, "/")}\n`);
    writeFileSync(join(folder, ".npmignore"), lines.join(""));
  }
}

function requireNode() {
  const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
  if (major > 22 || minor >= (OLDEST_NODE.get(major) ?? Number.POSITIVE_INFINITY)) return;
  fail(
    ENVIRONMENT,
    `Node ${process.versions.node} does not run lockstep: it needs 20.19, 22.12 or newer. ` +
      "Get it from https://nodejs.org or by your version manager (nvm install 22).",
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

/**
 * @param {string} last the last file that this kind of build writes
 * @param {string} stamp
 */
function isBuilt(last, stamp) {
  const isComplete = [MAIN, last, STAMP].every((file) => existsSync(file));
  return isComplete && readFileSync(STAMP, "utf8") === stamp;
}

/**
 * The name, size and modification time of every source. If this text changes, the build is stale.
 */
function sourceStamp() {
  const others = OTHER_SOURCES.flatMap((folder) => filesUnder(join(ROOT, folder)));
  const files = new Set([
    join(ROOT, "tsconfig.json"),
    join(ROOT, "package.json"),
    join(ROOT, "package-lock.json"),
    ...[...MANUAL, ...BOOK_TRACES].map((path) => join(ROOT, path)),
    ...sources(),
    ...others,
  ]);
  const lines = [...files].map((file) => {
    const { size, mtimeMs } = statSync(file);
    return `${relative(ROOT, file)} ${size} ${mtimeMs}`;
  });
  return lines.sort().join("\n");
}

function sources() {
  return SOURCES.flatMap((folder) => filesUnder(join(ROOT, folder))).filter((file) =>
    file.endsWith(".ts"),
  );
}

/**
 * @param {string} folder
 * @returns {string[]}
 */
function filesUnder(folder) {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? filesUnder(path) : [path];
  });
}

/** Removes the output of deleted sources, which would otherwise be packed too. */
function removeLeftovers() {
  const expected = new Set(
    sources().map((file) => join(ROOT, "dist", relative(ROOT, file)).replace(/\.ts$/, "")),
  );
  for (const folder of SOURCES) {
    for (const file of filesUnder(join(ROOT, "dist", folder))) {
      if (file === PAGE) continue;
      if (!expected.has(file.replace(/(\.d\.ts|\.js)(\.map)?$/, ""))) rmSync(file);
    }
  }
}

/** npm links the programs of packages it installs, but not the clone's own. */
function linkProgram() {
  chmodSync(MAIN, 0o755);
  if (process.platform === "win32") return;
  const folder = join(ROOT, "node_modules", ".bin");
  const link = join(folder, "lockstep");
  mkdirSync(folder, { recursive: true });
  rmSync(link, { force: true });
  try {
    symlinkSync(relative(folder, MAIN), link);
  } catch (error) {
    // Another build at the same time made the very same link.
    if (!existsSync(link)) throw error;
  }
}

/**
 * Runs a program in the clone's folder, shows its output, and waits for it.
 * @param {string} program
 * @param {readonly string[]} args
 */
export function run(program, args, shell = false) {
  return spawnSync(program, args, { cwd: ROOT, stdio: "inherit", shell });
}

/** @param {string} line */
export function say(line) {
  process.stderr.write(`lockstep: ${line}\n`);
}

/**
 * @param {number} code
 * @param {string} line
 * @returns {never}
 */
function fail(code, line) {
  say(line);
  process.exit(code);
}
