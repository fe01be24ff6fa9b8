// Compiles the TypeScript with tsc. `npm test` checks the types, so that no other command need wait
// for that.
// @ts-check
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, relative, sep } from "node:path";
import { runTool } from "./build-tools.mjs";
import { listFiles, PRODUCTS, ROOT, removeStamp, SETTINGS, SOURCES } from "./derived.mjs";

const TSC = [join(ROOT, "node_modules", "typescript", "bin", "tsc"), "--noCheck"];
const MAIN = join(ROOT, PRODUCTS.program.output);

/** The program has a module of this folder only if it imports that module. */
const PAGE_FOLDER = "src/teach/explorer/";

/**
 * Writes the JavaScript, and makes `npx lockstep` find it.
 * @param {readonly string[] | null} changed null if there is no earlier build
 */
export function compileProgram(changed) {
  unbundleLibrary();
  if (changed === null || changed.some((path) => SETTINGS.includes(path))) {
    // `npm start` does not wait for source maps. They come with the declarations.
    removeStamp("declarations");
    runTool([...TSC, "-p", "tsconfig.json", "--declaration", "false", "--sourceMap", "false"]);
    removeLeftovers(/\.js(\.map)?$/);
  } else {
    const present = changed.filter((path) => existsSync(join(ROOT, path)));
    compileModules(present.filter(isModuleOfProgram));
    if (present.length < changed.length) removeLeftovers(/\.js(\.map)?$/);
  }

  linkProgram();
}

/** The bundle has the old program, and no command waits for a new one. So the library uses the modules. */
function unbundleLibrary() {
  removeStamp("library");
  mkdirSync(join(ROOT, "dist"), { recursive: true });
  writeFileSync(join(ROOT, PRODUCTS.library.output), 'export * from "./src/check.js";\n');
}

/** @param {string} path */
function isModuleOfProgram(path) {
  if (!path.endsWith(".ts")) return false;
  return !path.startsWith(PAGE_FOLDER) || existsSync(join(ROOT, "dist", path.replace(/ts$/, "js")));
}

/**
 * Compiles only these files. With `isolatedModules`, each gives the same text as in a whole build.
 * @param {readonly string[]} paths
 */
function compileModules(paths) {
  if (paths.length === 0) return;

  const mayImportPage = paths.some(
    (path) =>
      path.startsWith(PAGE_FOLDER) || readFileSync(join(ROOT, path), "utf8").includes("/explorer/"),
  );
  const settings = {
    extends: "../tsconfig.json",
    include: [],
    files: paths.map((path) => `../${path}`),
    compilerOptions: { declaration: false, noResolve: !mayImportPage, lib: ["ES5"], types: [] },
  };

  const file = join(ROOT, "dist", ".edited.json");
  writeFileSync(file, JSON.stringify(settings));
  runTool([...TSC, "-p", file]);
}

/**
 * Writes the declaration files and the source maps, which the package and the tests need.
 * @param {readonly string[] | null} changed null if there is no earlier build
 */
export function compileDeclarations(changed) {
  const record = join(ROOT, "dist", ".tsbuildinfo");
  // tsc trusts its record, and would not write a deleted or unfinished file again.
  if (changed === null) rmSync(record, { force: true });

  const flags = ["--incremental", "--tsBuildInfoFile", record];
  runTool([...TSC, "-p", "tsconfig.json", ...flags]);
  removeLeftovers(/\.d\.ts$/);
  if (changed === null || changed.some((path) => path.startsWith("loggers/"))) declareChaosTest();
  writeNpmIgnore();
}

/** Users also copy the chaos test, so it is JavaScript with its types in comments. */
function declareChaosTest() {
  const settings = {
    extends: "../tsconfig.json",
    include: [],
    files: ["../loggers/raft-chaos.mjs"],
    compilerOptions: { allowJs: true, emitDeclarationOnly: true, sourceMap: false },
  };
  const file = join(ROOT, "dist", ".chaos.json");
  writeFileSync(file, JSON.stringify(settings));
  runTool([...TSC, "-p", file]);
}

/**
 * The package has all of dist, except what only a clone uses: the build's records, the source maps,
 * and the declaration files that no export reaches.
 */
function writeNpmIgnore() {
  const { exports } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const entries = Object.values(exports).flatMap(({ types }) => types ?? []);
  const reached = new Set(entries.map((file) => join(ROOT, file)));
  // The loop also visits the files that it adds.
  for (const file of reached) {
    const imports = readFileSync(file, "utf8").matchAll(/(?:from |import[ (])"(\.[^"]*)\.ts"/g);
    for (const [, module] of imports) reached.add(join(dirname(file), `${module}.d.ts`));
  }

  // npm tries each line on each file, so a folder gets only one line.
  const dist = join(ROOT, "dist");
  const kept = [...new Set([...reached].map(dirname))].map((folder) => {
    const names = [...reached].filter((file) => dirname(file) === folder).map((it) => basename(it));
    return `!/${relative(dist, folder).replaceAll(sep, "/")}/@(${names.join("|")})`;
  });
  writeFileSync(join(dist, ".npmignore"), ["*.d.ts", ...kept, "*.map", ".*", ""].join("\n"));
}

/**
 * Removes the output of deleted sources, which would otherwise be packed too.
 * @param {RegExp} ending
 */
function removeLeftovers(ending) {
  for (const path of SOURCES.flatMap((folder) => listFiles(`dist/${folder}`))) {
    const source = path.slice("dist/".length).replace(ending, ".ts");
    if (ending.test(path) && !existsSync(join(ROOT, source))) rmSync(join(ROOT, path));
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
