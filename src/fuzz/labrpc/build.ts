/** Builds host.go with the user's Raft. Go's overlay keeps every change out of the user's folder. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { readPackageFile } from "../../support/environment.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { runChild } from "../../support/processes/children.ts";
import { goFilesIn, SolutionError } from "./solution.ts";

type Env = Readonly<Record<string, string | undefined>>;
/** Texts by their paths. */
type Files = Readonly<Record<string, string>>;

/** The paths of the built programs. */
export interface Host {
  readonly plain: string;
  /** Null if Go has no race detector here. It needs a C compiler on most systems. */
  readonly withRaceDetector: string | null;
  /** Null if the Raft uses a part of `sync` that locks.go lacks. */
  readonly simulated: string | null;
}

/** The folder below the Raft's in which Go sees host.go. It does not exist. */
export const HOST_FOLDER = "lockstep_host";
const IMPORT_OF_LABRPC = /^\s*(?:import\s+)?(?:\w+\s+)?"([^"\n]*\/)?labrpc"/m;
const IMPORT_OF_SYNC = /^(\s*(?:import\s+)?(?:\w+\s+)?)"sync"(?=\s*(?:$|\/\/))/m;
const CLIENT_END = /^type ClientEnd struct \{/m;
const CALL = /^func \((\w+) \*ClientEnd\) Call\((\w+) string, (\w+)[^,]*, (\w+) [^)]*\) bool \{/m;
const TESTER_CALL = /^func \((\w+) \*RPCClnt\) RPCMarshall\(.*\) bool \{/m;
const NO_NETWORK = /dial tcp|module lookup disabled|toolchain not available|proxyconnect/;

/**
 * @param folder the Raft's package
 * @param scratch an empty folder, which gets the program
 * @throws SolutionError or EnvironmentError
 */
export async function buildHost(folder: string, scratch: string, userEnv: Env): Promise<Host> {
  const layout = readLayout(folder);
  // With -mod=mod, Go would rewrite the user's go.mod.
  const GOFLAGS = userEnv.GOFLAGS?.replace(/-mod=mod\b/, "-mod=readonly");
  const env = { ...userEnv, ...(GOFLAGS && { GOFLAGS }), ...layout.env };
  const go = (...args: string[]) => runGo(args, folder, env);
  const listed = await go(
    "list",
    "-overlay",
    writeOverlay(layout.files, scratch),
    "-deps",
    "-f",
    "{{.ImportPath}}\t{{.Dir}}",
    ".",
  );
  if (listed.error !== null) throw buildError(folder, listed.error);
  const packages = listed.stdout
    .trim()
    .split(/\r?\n/)
    .map((line) => line.split("\t"));
  // A package outside a module and GOPATH has no path by which it can be imported.
  const [path = ""] = packages.at(-1) ?? [];
  const findPackage = (name: string) => packages.find(([it = ""]) => basename(it) === name)?.[1];
  const host = readPackageFile("src/fuzz/labrpc/host.go");
  const files = {
    ...layout.files,
    [join(folder, HOST_FOLDER, "main.go")]: host.replace("LOCKSTEP_RAFT_PACKAGE", () =>
      path.startsWith("_") ? ".." : path,
    ),
    ...divertedCalls(findPackage("labrpc"), folder),
    ...silenceAnnotations(findPackage("sockrpc")),
  };
  const build = async (name: string, added: Files, ...args: string[]) => {
    const program = join(scratch, `${name}.exe`);
    const overlay = writeOverlay({ ...files, ...added }, scratch);
    // Stacks need no debug information, and the linker is faster without it.
    const flags = ["-ldflags=-w", "-overlay", overlay, "-o", program];
    const { error } = await go("build", ...flags, ...args, join(HOST_FOLDER, "main.go"));
    return { program: error === null ? program : null, error };
  };
  const { program: plain, error } = await build("host", {});
  if (plain === null) throw buildError(folder, error ?? "");
  const raced = await build("host-race", {}, "-race");
  const simulation = makeSimulationFiles(folder, path.startsWith("_") ? "." : path);
  const simulated = await build("host-simulated", simulation, join(HOST_FOLDER, "simulated.go"));
  return { plain, withRaceDetector: raced.program, simulated: simulated.program };
}

/** Adds simulated.go, and lets the Raft import locks.go as `sync`. Every line keeps its number. */
function makeSimulationFiles(folder: string, importPath: string): Files {
  const locks = `$1"${importPath}/${HOST_FOLDER}/sync"`;
  const withLocks = (file: string) => readFileSync(file, "utf8").replace(IMPORT_OF_SYNC, locks);
  return {
    ...Object.fromEntries(goFilesIn(folder).map((file) => [file, withLocks(file)])),
    [join(folder, HOST_FOLDER, "simulated.go")]: readPackageFile("src/fuzz/labrpc/simulated.go"),
    [join(folder, HOST_FOLDER, "sync", "locks.go")]: readPackageFile("src/fuzz/labrpc/locks.go"),
  };
}

/**
 * The lab of 2020 has no go.mod, and its solutions import labrpc in several ways.
 *
 * @returns the settings and the added files with which Go finds the packages
 */
function readLayout(folder: string): { env: Env; files: Files } {
  const source = goFilesIn(folder).map((file) => readFileSync(file, "utf8"));
  const [, prefix = ""] = IMPORT_OF_LABRPC.exec(source.join("\n")) ?? [];
  if (prefix.startsWith(".")) return { env: { GO111MODULE: "off" }, files: {} };
  if (isInModule(folder)) return { env: { GO111MODULE: "on" }, files: {} };
  const root = dirname(folder);
  const inGoPath = join(sep, "src", prefix, ".");
  if (root.endsWith(inGoPath))
    return { env: { GO111MODULE: "off", GOPATH: root.slice(0, -inGoPath.length) }, files: {} };
  // The folder was copied out of a GOPATH, or its go.mod was not committed.
  // Go 1.22 changed the meaning of loop variables, and these solutions are older.
  const goMod = `module ${prefix.slice(0, -1) || "lab"}\n\ngo 1.21\n`;
  return { env: { GO111MODULE: "on" }, files: { [join(root, "go.mod")]: goMod } };
}

function isInModule(folder: string): boolean {
  const above = dirname(folder);
  return existsSync(join(folder, "go.mod")) || (above !== folder && isInModule(above));
}

/** @returns the file for Go's flag -overlay */
function writeOverlay(files: Files, scratch: string): string {
  const replaced = Object.entries(files).map(([file, text], index) => {
    const copy = join(scratch, `${index}.txt`);
    writeFileSync(copy, text);
    return [file, copy];
  });
  const overlay = join(scratch, "overlay.json");
  writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replaced) }));
  return overlay;
}

/** The user's labrpc, with a `Call` that goes to the host. Every line keeps its number. */
function divertedCalls(labrpc: string | undefined, folder: string): Files {
  for (const file of labrpc === undefined ? [] : goFilesIn(labrpc)) {
    const text = readFileSync(file, "utf8");
    if (!CLIENT_END.test(text) || !CALL.test(text)) continue;
    const diverted = text
      .replace(CLIENT_END, "$& LockstepCall func(string, interface{}, interface{}) bool;")
      .replace(CALL, "$& if $1.LockstepCall != nil { return $1.LockstepCall($2, $3, $4) };");
    return { [file]: diverted };
  }
  throw new SolutionError(
    `The Raft in ${folder} imports no package labrpc with the lab's ClientEnd and its Call. For another network, log its messages (loggers/go.md).`,
  );
}

/**
 * Since 2026, `tester.Annotate` calls the tester through a client that only the lab's own daemon
 * sets. Here that client is nil, and a call of it does nothing. Every line keeps its number.
 */
function silenceAnnotations(sockrpc: string | undefined): Files {
  const silence = (file: string) =>
    readFileSync(file, "utf8").replace(TESTER_CALL, "$& if $1 == nil { return true };");
  const files = sockrpc === undefined ? [] : goFilesIn(sockrpc);
  return Object.fromEntries(files.map((file) => [file, silence(file)]));
}

function buildError(folder: string, output: string): Error {
  const text = `Go cannot build the Raft in ${folder}. Make "go build" work there:\n${output.trimEnd().replace(/^/gm, "  ")}`;
  return NO_NETWORK.test(output) ? new EnvironmentError(text) : new SolutionError(text);
}

function runGo(args: readonly string[], cwd: string, env: Env) {
  return runChild("go", args, { cwd, env: { ...env, PWD: cwd } }).then(
    ({ stdout }) => ({ stdout, error: null }),
    ({ code, stdout, stderr, message }): { stdout: string; error: string } => {
      if (code !== "ENOENT") return { stdout, error: stderr || message };
      throw new EnvironmentError("--labrpc needs Go. Install it, and put go on the PATH.");
    },
  );
}
