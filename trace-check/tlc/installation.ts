import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { cacheFolder, type Environment, packageFolder } from "../../src/setup/environment.ts";
import { makeCacheFolder } from "../../src/setup/folders.ts";
import { locateJava, locateTlc } from "../../src/setup/tlc.ts";
import { EngineError } from "../judging/engine.ts";
import { runProgram } from "./process.ts";

/** Where TLC and what it needs are. */
export interface TlcInstallation {
  readonly java: string;
  readonly javaVersion: string;
  /** Undefined where Java cannot be compiled here: traces are then fed as literals. */
  readonly javac: string | undefined;
  readonly jar: string;
  /** For what is compiled once. */
  readonly cacheFolder: string;
}

/**
 * Finds Java and TLC on this machine; TLC is fetched where it is not there yet.
 *
 * @param onProgress told what goes on while it is fetched
 * @throws EnvironmentError where there is no Java, or no TLC can be had
 */
export async function locateTlcInstallation(
  env: Environment,
  onProgress: (line: string) => void = () => undefined,
): Promise<TlcInstallation> {
  const { java, javac, version } = await locateJava(env);
  const jar = await locateTlc({ env, onProgress });
  return { java, javaVersion: version, javac, jar, cacheFolder: cacheFolder(env) };
}

const COMPILE_MILLISECONDS = 60_000;

/**
 * The folder of the compiled TraceData, compiled unless that has been done before for the
 * same source and Java. Several processes may do so at once.
 *
 * @throws EngineError where it does not compile, EnvironmentError where it cannot be kept
 */
export async function compileTraceData(
  installation: TlcInstallation & { readonly javac: string },
): Promise<string> {
  const { javac, javaVersion, jar, cacheFolder } = installation;
  const source = join(packageFolder(), "trace-check", "tlc", "TraceData.java");
  const key = createHash("sha256")
    .update(await readFile(source))
    .update(javaVersion)
    .digest("hex");
  const folder = join(cacheFolder, `trace-data-${key.slice(0, 16)}`);
  if (existsSync(join(folder, "TraceData.class"))) return folder;
  makeCacheFolder(cacheFolder);
  const unfinished = await mkdtemp(join(cacheFolder, "compiling-"));
  try {
    const said: string[] = [];
    const code = await runProgram({
      program: javac,
      args: ["-nowarn", "-cp", jar, "-d", unfinished, source],
      cwd: unfinished,
      timeoutMilliseconds: COMPILE_MILLISECONDS,
      line: (line) => said.push(line),
    });
    if (code !== 0) {
      throw new EngineError(`${source} does not compile: ${said.slice(0, 3).join(" ")}`);
    }
    await rename(unfinished, folder).catch((error: unknown) => {
      const otherWasFirst = existsSync(join(folder, "TraceData.class"));
      if (!otherWasFirst) throw error;
    });
    return folder;
  } finally {
    await rm(unfinished, { recursive: true, force: true });
  }
}
