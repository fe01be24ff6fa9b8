// Installs the packages of a clone, and builds it. This is plain JavaScript, because it runs before
// anything is installed. `npm start`, `npm test` and `npm run build` begin here. An installed
// package never needs it.
// @ts-check
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { hasCode, withBuildLock } from "./build-lock.mjs";
import {
  findChange,
  findStaleSpec,
  findWhyStale,
  listFiles,
  PRODUCTS,
  ROOT,
  readStamp,
  removeStamp,
  SOURCES,
  stampSources,
  writeStamp,
} from "./derived.mjs";
import { writeParserFiles } from "./parser-files.mjs";

export { ROOT };

/** @typedef {import("./derived.mjs").Product} Product */

/** The oldest minor versions of Node that the project runs on, by major: package.json's `engines`. */
const OLDEST_NODE = new Map([
  [20, 19],
  [22, 12],
]);

const BUILD_RECORD = join(ROOT, "dist", ".tsbuildinfo");
const DECLARATIONS = join(ROOT, "dist", "src", "index.d.ts");
const MAIN = join(ROOT, PRODUCTS.program.output);

/** Exit codes, as in src/cli/command.ts. */
const BAD_INPUT = 2;
const ENVIRONMENT = 3;

/** Installs and builds all that is missing or out of date. If that fails, it exits with a message. */
export function prepare() {
  install();
  if (!existsSync(DECLARATIONS)) removeStamp("program");
  build("single file", { hasDeclarations: true });
}

/** Installs the packages if they are missing or out of date. */
export function install() {
  requireNode();
  if (!arePackagesInstalled()) installPackages();
}

/**
 * Brings a product up to date, and those that it is made from. `npm start` does not wait for
 * declarations. Once a clone has them, they are kept up to date.
 * @param {Product} product
 */
export function build(product, { hasDeclarations = existsSync(DECLARATIONS) } = {}) {
  buildIfStale("program", (wasWhole) => {
    // tsc trusts its record, and would not write a deleted or unfinished file again.
    if (!wasWhole) rmSync(BUILD_RECORD, { force: true });
    compile({ hasDeclarations });
  });
  if (product === "program") return;
  // The other products leave the clone, and nothing can check them there.
  const staleSpec = findStaleSpec();
  if (staleSpec !== null) fail(ENVIRONMENT, staleSpec);
  // These run in other processes, because esbuild may not have been installed when this one started.
  buildIfStale("page", () => runTool([join(ROOT, "src", "support", "page.mjs")]));
  if (product === "page") return;
  buildIfStale("single file", () => runTool([join(ROOT, "src", "support", "bundle.mjs")]));
}

/**
 * @param {Product} product
 * @param {(wasWhole: boolean) => void} make is told whether the last build has finished
 */
function buildIfStale(product, make) {
  const makeAndStamp = () => {
    // Another process may have built it while this one waited.
    const why = findWhyStale(product);
    if (why === null) return;
    install();
    const before = readStamp(product);
    const wasWhole = before !== null && existsSync(join(ROOT, PRODUCTS[product].output));
    say(wasWhole ? `rebuilding the ${product}, because ${why}` : `building the ${product}`);
    const stamp = stampSources(product, before ?? {});
    // After a failed or killed build, the old stamp would be taken as true once the edit is undone.
    removeStamp(product);
    make(wasWhole);
    // If a source was saved during the build, nobody knows which of its texts was read.
    if (findChange(stamp, stampSources(product, stamp)) === undefined) writeStamp(product, stamp);
  };
  try {
    if (findWhyStale(product) !== null) withBuildLock(makeAndStamp, say);
  } catch (error) {
    if (!hasCode(error, "EACCES", "EPERM", "EROFS")) throw error;
    fail(
      ENVIRONMENT,
      `the ${product} is out of date, and this user cannot write to ${ROOT}. ` +
        "Run npm run build there as its owner.",
    );
  }
}

/**
 * Compiles the TypeScript, and makes `npx lockstep` find it.
 * @param {{ hasDeclarations: boolean }} options
 */
function compile({ hasDeclarations }) {
  const tsc = join(ROOT, "node_modules", "typescript", "bin", "tsc");
  const flags = hasDeclarations
    ? ["--incremental", "--tsBuildInfoFile", BUILD_RECORD]
    : ["--declaration", "false", "--sourceMap", "false"];
  // `npm test` checks the types, so that no other command need wait for that.
  runTool([tsc, "-p", "tsconfig.json", "--noCheck", ...flags]);
  removeLeftovers();
  writeParserFiles();
  linkProgram();
  if (hasDeclarations) ignoreUnreachedDeclarations();
}

/** @param {readonly string[]} args for Node */
function runTool(args) {
  const { status } = run(process.execPath, args);
  if (status !== 0) fail(BAD_INPUT, "The build failed. Correct the error above, and try again.");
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
  for (const name of SOURCES) {
    const folder = join(ROOT, "dist", name);
    const files = listFiles(`dist/${name}`).map((path) => join(ROOT, path));
    const unreached = files.filter((it) => it.endsWith(".d.ts") && !reached.has(it));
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

/** Removes the output of deleted sources, which would otherwise be packed too. */
function removeLeftovers() {
  for (const path of SOURCES.flatMap((folder) => listFiles(`dist/${folder}`))) {
    const [, module] = /^dist\/(.*?)(\.d\.ts|\.js)(\.map)?$/.exec(path) ?? [];
    if (module !== undefined && !existsSync(join(ROOT, `${module}.ts`))) rmSync(join(ROOT, path));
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
  symlinkSync(relative(folder, MAIN), link);
}

/**
 * Runs a program in the clone's folder, and waits for it. All that it prints goes to standard error,
 * because standard output may be a command's report.
 * @param {string} program
 * @param {readonly string[]} args
 */
function run(program, args, shell = false) {
  return spawnSync(program, args, { cwd: ROOT, stdio: ["ignore", 2, 2], shell });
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
