/** Finds a native z3, or fetches one into the cache folder. It is five times as fast as WebAssembly. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { cacheFolder, type Environment, findProgram } from "../../support/environment.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { makeCacheFolder, statsOf } from "../../support/folders.ts";
import { runChild } from "../../support/processes/children.ts";
import { codeOf } from "../../support/system-error.ts";
import { digestFile } from "./download.ts";
import { fetchZ3, indexPageOfZ3, Z3_BUILDS, Z3_VERSION, type Z3Build } from "./z3-wheel.ts";

/** The value of LOCKSTEP_Z3 that chooses the package z3-solver, and prevents any download. */
export const WEBASSEMBLY = "wasm";

/**
 * The versions with which all our proofs hold. Another one searches differently, and may run out of
 * steps on a true goal. So it is used only if the user names it.
 */
export const TESTED_VERSIONS: readonly string[] = [Z3_VERSION];

/** After a failed download, a machine without a network is spared further attempts for so long. */
const PAUSE_MILLISECONDS = 24 * 60 * 60 * 1000;

/** A native z3, or why there is none. */
export type NativeZ3 =
  | { readonly program: string; readonly from: "LOCKSTEP_Z3" | "PATH" | "cache" }
  | { readonly program?: undefined; readonly why: string; readonly canBeFetched: boolean };

export interface Z3Options {
  readonly env: Environment;
  /** The wheels by system and processor. By default, those of z3's makers. */
  readonly builds?: Readonly<Record<string, Z3Build>>;
  /** Gets progress lines, without a newline, during a download. */
  readonly onProgress?: (line: string) => void;
  /** Tries a download even if the last one has just failed. */
  readonly insists?: boolean;
}

const MACHINE = `${process.platform}-${process.arch}`;

/** The z3 of LOCKSTEP_Z3, else a tested version on the PATH, else the cached one. It fetches nothing. */
export async function findNativeZ3({ env, builds = Z3_BUILDS }: Z3Options): Promise<NativeZ3> {
  const named = env.LOCKSTEP_Z3;
  if (named === WEBASSEMBLY) return { why: `LOCKSTEP_Z3 is ${WEBASSEMBLY}.`, canBeFetched: false };
  if (named) return { program: named, from: "LOCKSTEP_Z3" };
  const onPath = findProgram("z3", env);
  if (onPath !== undefined && TESTED_VERSIONS.includes((await askZ3Version(onPath)) ?? "")) {
    return { program: onPath, from: "PATH" };
  }
  const build = builds[MACHINE];
  if (build === undefined) {
    return { why: `No native z3 is pinned for ${MACHINE}.`, canBeFetched: false };
  }
  const program = cachedProgram(env);
  if (!statsOf(program)?.isFile() || (await digestFile(program).catch(String)) !== build.program) {
    const needed = Number(/^manylinux_2_(\d+)/.exec(build.tag)?.[1] ?? 0);
    if (needed > 0 && readGlibcMinor() < needed)
      return { why: `The native z3 needs glibc 2.${needed}.`, canBeFetched: false };
    return { why: `The native z3 ${Z3_VERSION} is not fetched yet.`, canBeFetched: true };
  }
  if ((await askZ3Version(program)) !== undefined) return { program, from: "cache" };
  // The file stays, so that it is not fetched again.
  return { why: `${program} does not run on this machine.`, canBeFetched: false };
}

/**
 * Like `findNativeZ3`, but it fetches a missing z3. A failed download is not an error: the result
 * says why it failed. Several processes may call this at once.
 */
export async function locateNativeZ3(options: Z3Options): Promise<NativeZ3> {
  const { env, builds = Z3_BUILDS, onProgress = () => {}, insists = false } = options;
  const found = await findNativeZ3(options);
  const build = builds[MACHINE];
  if (found.program !== undefined || !found.canBeFetched || build === undefined) return found;
  const program = cachedProgram(env);
  const note = `${program}.failed`;
  try {
    const index = indexPageOfZ3(env).url;
    if (!insists && hasJustFailed(note, index)) {
      const why = `The last download of z3 failed. To try it again today, delete ${note}.`;
      return { why, canBeFetched: true };
    }
    makeCacheFolder(dirname(program));
    onProgress(`fetching z3 ${Z3_VERSION} (${build.megabytes} MB, once) into ${dirname(program)}`);
    const reasons = await fetchZ3(build, program, env, onProgress);
    rmSync(note, { force: true });
    if (reasons === null) return await findNativeZ3(options);
    writeFileSync(note, `${index}\n${reasons}\n`);
    const advice = "For a mirror of PyPI, set LOCKSTEP_PYPI_INDEX.";
    return { why: `z3 could not be fetched.\n${reasons}\n${advice}`, canBeFetched: true };
  } catch (error) {
    // A full disk, for example, must not prevent a proof either.
    if (!(error instanceof EnvironmentError || (error instanceof Error && codeOf(error))))
      throw error;
    return { why: `z3 could not be fetched: ${error.message}`, canBeFetched: true };
  }
}

/** The version of a z3, such as "5.5.0". Undefined if the program does not run, or is not z3. */
export async function askZ3Version(program: string): Promise<string | undefined> {
  try {
    const { stdout } = await runChild(program, ["--version"], { timeout: 20_000 });
    return /^Z3 version (\S+)/.exec(stdout)?.[1];
  } catch {
    return undefined;
  }
}

/** 36 for glibc 2.36, and 0 for another C library. */
function readGlibcMinor(): number {
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } };
  return Number(header.glibcVersionRuntime?.split(".")[1] ?? 0);
}

function cachedProgram(env: Environment): string {
  const ending = process.platform === "win32" ? ".exe" : "";
  return join(cacheFolder(env), `z3-${Z3_VERSION}-${MACHINE}${ending}`);
}

/** A failure with another index says nothing about this one. */
function hasJustFailed(note: string, index: string): boolean {
  const stats = statsOf(note);
  if (stats === null || Date.now() - stats.mtimeMs > PAUSE_MILLISECONDS) return false;
  return readFileSync(note, "utf8").startsWith(`${index}\n`);
}
