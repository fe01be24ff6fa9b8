/**
 * Each `COMMIT.mjs.gz` is a release, as
 * `esbuild src/index.ts --bundle --platform=node --format=esm --minify` made it from its commit.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { gunzipSync } from "node:zlib";
import type * as current from "../../../src/index.ts";

export const RELEASES = [
  "d836773",
  "5d1fecb",
  "b549071",
  "03ecde0",
  "b7a5161",
  "b662354",
  "ff6dbd6",
  "b74dcc1",
  "452cb2d",
  "c1faeb9",
  "21febd0",
  "1e45b31",
];

export type Release = Pick<typeof current, "startServer" | "StoreClient" | "KeyValueMachine">;

/** Unpacks a release into a folder, and loads it. */
export function loadRelease(commit: string, folder: string): Promise<Release> {
  const file = join(folder, `${commit}.mjs`);
  writeFileSync(file, gunzipSync(readFileSync(join(import.meta.dirname, `${commit}.mjs.gz`))));
  return import(pathToFileURL(file).href);
}
