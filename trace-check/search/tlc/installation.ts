import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdtempDisposable, readFile, rename } from "node:fs/promises";
import { join } from "node:path";
import { cacheFolder, type Environment, packageFolder } from "../../../src/support/environment.ts";
import { makeCacheFolder } from "../../../src/support/folders.ts";
import { runChild } from "../../../src/support/processes/children.ts";
import { waitFor } from "../../../src/support/processes/waiting.ts";
import { makeJavaEnvironment } from "../../../src/tla/setup/java.ts";
import { locateJava, locateTlc } from "../../../src/tla/setup/tlc.ts";
import { EngineError } from "../steps/engine.ts";

/** The locations of Java and TLC. */
export interface TlcInstallation {
  readonly java: string;
  readonly javaVersion: string;
  /** Undefined if there is no Java compiler. Traces are then fed as literals. */
  readonly javac: string | undefined;
  readonly jar: string;
  /** The folder for compiled classes. */
  readonly cacheFolder: string;
}

/** Finds Java and TLC. It downloads TLC if needed, and reports that. @throws EnvironmentError */
export async function locateTlcInstallation(
  env: Environment,
  onProgress = (_line: string): void => {},
): Promise<TlcInstallation> {
  const { java, javac, version } = await locateJava(env);
  const jar = await locateTlc({ env, onProgress });
  return { java, javaVersion: version, javac, jar, cacheFolder: cacheFolder(env) };
}

/**
 * Returns the folder of the compiled TraceData. It is compiled once for each version of the source
 * and of Java. Several processes may compile it at once.
 *
 * @throws EngineError if it does not compile, or EnvironmentError if it cannot be cached
 */
export async function compileTraceData(installation: TlcInstallation): Promise<string> {
  const { javac = "javac", javaVersion, jar, cacheFolder } = installation;
  const source = join(packageFolder(), "trace-check", "search", "tlc", "TraceData.java");
  const key = createHash("sha256").update(`${await readFile(source)}${javaVersion}`);
  const folder = join(cacheFolder, `trace-data-${key.digest("hex").slice(0, 16)}`);
  const isThere = () => existsSync(join(folder, "TraceData.class"));
  if (isThere()) return folder;
  makeCacheFolder(cacheFolder);
  await using unfinished = await mkdtempDisposable(join(cacheFolder, "compiling-"));
  const args = ["-nowarn", "-cp", jar, "-d", unfinished.path, source];
  // In `npm start`, it shares a slow machine with a model and two proofs.
  const compiled = runChild(javac, args, { timeout: 600_000, env: makeJavaEnvironment() });
  await waitFor("javac", compiled).catch(({ stderr, message }) => {
    throw new EngineError(`${source} does not compile: ${(stderr || message).slice(0, 300)}`);
  });
  // The rename fails if another process has finished first. Its folder is as good.
  await rename(unfinished.path, folder).catch((error) => isThere() || Promise.reject(error));
  return folder;
}
