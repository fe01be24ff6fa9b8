/** The contents of `lockstep.mjs`, the program in one file. The build makes that file. */

import { existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { brotliDecompressSync, gunzipSync } from "node:zlib";
import { EnvironmentError } from "./environment-error.ts";
import { makeCacheFolder, makeFolder } from "./folders.ts";
import { keepWhole } from "./keep-whole.ts";

export interface SingleFile {
  /** The names of the commands that it has. */
  readonly commands: readonly string[];
  /**
   * The package's files that these commands read, by their paths. Each is gzip in base64, or null
   * if it is among `texts`.
   */
  readonly files: Readonly<Record<string, string | null>>;
  /** The small files as one JSON object, in Brotli and base64. They have much in common. */
  readonly texts: string;
  /** Changes whenever one of those files does. */
  readonly digest: string;
}

/** The single file passes it to the program. */
declare const BUNDLED: SingleFile | undefined;

/** Null in a clone and in the npm package. */
export const SINGLE_FILE: SingleFile | null = typeof BUNDLED === "undefined" ? null : BUNDLED;

/** With this argument, `lockstep.mjs` runs as a worker process of `fuzz`. */
export const FUZZ_WORKER = "--fuzz-worker";

/** The error for a command or an option that only the npm package has. */
export function needsPackage(what: string): EnvironmentError {
  return new EnvironmentError(
    `lockstep.mjs does not include ${what}. Run npm pack in a clone of Lockstep, install the ` +
      `.tgz file with npm install, and run ${keepWhole(`npx lockstep ${what}`)}.`,
  );
}

let unpackedTexts: Readonly<Record<string, string>> | undefined;

/** The text of a file that is packed into the single file. */
export function packedText({ files, texts }: SingleFile, path: string): string {
  const packed = files[path];
  if (packed === undefined) throw new RangeError(`lockstep.mjs does not include ${path}`);
  if (packed !== null) return gunzipSync(Buffer.from(packed, "base64")).toString("utf8");

  unpackedTexts ??= JSON.parse(brotliDecompressSync(Buffer.from(texts, "base64")).toString());
  return unpackedTexts?.[path] as string;
}

/**
 * Writes the packed files below the cache folder, once, for TLC and for browsers. Several processes
 * may do so at the same time.
 *
 * @returns the folder that has them
 * @throws EnvironmentError if the cache folder cannot be written
 */
export function unpack(single: SingleFile, cache: string): string {
  const folder = join(cache, `package-${single.digest}`);
  if (existsSync(folder)) return folder;
  makeCacheFolder(cache);
  const unfinished = mkdtempSync(join(cache, "unpacking-"));
  try {
    for (const path of Object.keys(single.files)) {
      makeFolder(dirname(join(unfinished, path)));
      writeFileSync(join(unfinished, path), packedText(single, path));
    }
    renameSync(unfinished, folder);
  } catch (error) {
    // If the folder exists now, another process has been first, and the rename has failed for that
    // reason.
    if (!existsSync(folder)) throw error;
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
  return folder;
}
