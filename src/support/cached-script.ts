/**
 * Loads a bundle with V8's code cache. Compiling it takes longer than a short check does.
 *
 * V8 runs a cache without looking into it. So the cache lies beside its bundle, and has the same
 * owner: whoever can write it can also write the bundle. Without a cache, the start is only slower.
 */
import { createRequire } from "node:module";
import type { Script } from "node:vm";

// An import would also load all that these modules offer.
const require = createRequire(import.meta.url);

/** A cache begins with the checksum of its bundle and of its own rest. Then one byte has its `Stage`. */
const CHECKSUM_BYTES = 4;

/** When the cache was made. After a whole run, it also has the functions of that run. */
const STAGE = { none: 0, loaded: 1, run: 2 } as const;

/** The same as `require`, for a bundle in CommonJS that does not use `import()`. */
export function requireCached<Exports>(bundle: URL): Exports {
  const { readFileSync }: typeof import("node:fs") = require("node:fs");
  const { fileURLToPath }: typeof import("node:url") = require("node:url");
  const vm: typeof import("node:vm") = require("node:vm");

  const filename = fileURLToPath(bundle);
  const source = readFileSync(filename);
  const cache = new CodeCache(filename, source);
  const stored = cache.read();
  const text = `(function (module, require, __filename) {${source}\n})`;
  const script = new vm.Script(text, { filename, cachedData: stored?.code });
  const module = { exports: {} };
  script.runInThisContext()(module, createRequire(filename), filename);

  const stage = stored === null || script.cachedDataRejected ? STAGE.none : stored.stage;
  // A long check changes flags of V8, and can write no cache after that.
  if (stage < STAGE.loaded) cache.write(script, STAGE.loaded);
  if (stage < STAGE.run) process.once("exit", () => cache.write(script, STAGE.run));
  return module.exports as Exports;
}

/** The cache of one bundle, for one version of V8 with its flags. */
class CodeCache {
  readonly #fs: typeof import("node:fs") = require("node:fs");
  readonly #v8: typeof import("node:v8") = require("node:v8");
  readonly #zlib: typeof import("node:zlib") = require("node:zlib");
  /** It changes with the version, the flags and the features of the CPU. */
  readonly #tag = this.#v8.cachedDataVersionTag();
  readonly #file: string;
  readonly #owner: number;
  /** V8 itself compares only the length of the source. */
  readonly #ofSource: number;

  constructor(bundle: string, source: Buffer) {
    const { basename, dirname, join }: typeof import("node:path") = require("node:path");
    // npm packs no file that begins with a dot.
    this.#file = join(
      dirname(bundle),
      `.${basename(bundle)}.${process.version}-${this.#tag}.cache`,
    );
    this.#owner = this.#fs.statSync(bundle).uid;
    this.#ofSource = this.#zlib.crc32(source);
  }

  /** Null unless the cache is whole, is of this source, and only the bundle's owner can have written it. */
  read(): { readonly stage: number; readonly code: Buffer } | null {
    const { closeSync, fstatSync, openSync, readFileSync } = this.#fs;
    let descriptor: number | undefined;
    try {
      descriptor = openSync(this.#file, "r");
      const { uid, mode } = fstatSync(descriptor);
      // Windows has no such owners and modes. There a new file gets the rights of its folder.
      const isShared = process.platform !== "win32" && (mode & 0o022) !== 0;
      if (uid !== this.#owner || isShared) return null;
      const bytes = readFileSync(descriptor);
      const rest = bytes.subarray(CHECKSUM_BYTES);
      if (bytes.readUInt32LE() !== this.#zlib.crc32(rest, this.#ofSource)) return null;
      return { stage: rest.readUInt8(), code: rest.subarray(1) };
    } catch {
      return null;
    } finally {
      if (descriptor !== undefined) closeSync(descriptor);
    }
  }

  /** Another process sees the old file or the new one. */
  write(script: Script, stage: number): void {
    const { closeSync, openSync, renameSync, rmSync, writeFileSync } = this.#fs;
    const isOwner = (process.geteuid?.() ?? this.#owner) === this.#owner;
    if (!isOwner || this.#v8.cachedDataVersionTag() !== this.#tag) return;

    const unfinished = `${this.#file}.${process.pid}`;
    let descriptor: number | undefined;
    try {
      // In a folder that cannot be written, this fails before any work.
      descriptor = openSync(unfinished, "wx", 0o644);
      const rest = Buffer.concat([Buffer.of(stage), script.createCachedData()]);
      const checksum = Buffer.alloc(CHECKSUM_BYTES);
      checksum.writeUInt32LE(this.#zlib.crc32(rest, this.#ofSource));
      writeFileSync(descriptor, Buffer.concat([checksum, rest]));
      renameSync(unfinished, this.#file);
    } catch {
      if (descriptor !== undefined) rmSync(unfinished, { force: true });
    } finally {
      if (descriptor !== undefined) closeSync(descriptor);
    }
  }
}
