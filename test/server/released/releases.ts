/**
 * What earlier releases have left.
 *
 * `last-release.mjs.gz` is release 0.14.0, as
 * `esbuild src/index.ts --bundle --platform=node --format=esm --minify` made it from its commit.
 * Replace it after each release, and add a folder of that release to `stored.json.gz`.
 *
 * `stored.json.gz` has folders and snapshots that each named release wrote with its own code. A folder
 * of the cluster "shop" is that of s1, with a `Register`. One of the cluster "changing" has a folder
 * for each server. "Rolled back" means that release 0.13.0 had used the folder before.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { gunzipSync } from "node:zlib";
import type * as current from "../../../src/index.ts";

interface StoredFolder {
  /** The commands that its state machine had, in the cluster "shop". */
  readonly commands: readonly string[];
  /** By path, as base64. */
  readonly files: Readonly<Record<string, string>>;
}

interface Stored {
  readonly folders: Readonly<Record<string, StoredFolder>>;
  /** What the wrappers of release 0.5.0 made of a state. */
  readonly snapshots: readonly {
    readonly stack: "sessions" | "bytes" | "sessions of bytes";
    readonly state: string;
    readonly text: string;
  }[];
}

const unpack = (name: string) => gunzipSync(readFileSync(join(import.meta.dirname, name)));

export const STORED: Stored = JSON.parse(unpack("stored.json.gz").toString());

export function findFolder(name: string): StoredFolder {
  const folder = STORED.folders[name];
  if (folder === undefined) throw new Error(`No folder "${name}" is stored.`);
  return folder;
}

/** Writes the files of a stored folder into this one. */
export function unpackFolder(name: string, folder: string): string {
  for (const [path, content] of Object.entries(findFolder(name).files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), Buffer.from(content, "base64"));
  }
  return folder;
}

export type Release = Pick<
  typeof current,
  "startServer" | "StoreClient" | "KeyValueMachine" | "SessionMachine"
>;

/** Unpacks the last release into a folder, and returns the URL of its module. */
export function unpackLastRelease(folder: string): string {
  const file = join(folder, "last-release.mjs");
  writeFileSync(file, unpack("last-release.mjs.gz"));
  return pathToFileURL(file).href;
}
