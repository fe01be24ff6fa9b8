/** The surface of the last release. It is stored, because a shallow clone lacks that commit. */
import { readFileSync, writeFileSync } from "node:fs";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";
import type { Surface } from "./surface.ts";

const STORE = "test/surface/released.json.br";

interface Released {
  readonly version: string;
  readonly surface: Surface;
}

/** The surface of the last release. */
export function readStored(): Released {
  return JSON.parse(`${brotliDecompressSync(readFileSync(STORE))}`);
}

/** Replaces the surface of the last release. */
export function store(released: Released): void {
  writeFileSync(STORE, brotliCompressSync(JSON.stringify(released)));
}
