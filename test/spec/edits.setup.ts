/** What edits.costly.test.ts and its long cases share. */
import { cpSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect } from "vitest";
import { packageFolder } from "../../src/support/environment.ts";
import { specFile, specFolders } from "../../src/tla/setup/spec-folders.ts";
import { makeTemporaryFolder } from "../temporary.ts";

export const scratch = realpathSync(makeTemporaryFolder());
export const home = join(scratch, "spec");
cpSync(join(packageFolder(), "spec"), home, { recursive: true });
export const folders = specFolders(home);
export const originals = new Map<string, string>();
afterEach(() => {
  for (const [file, text] of originals) writeFileSync(file, text);
  originals.clear();
});

export const read = (name: string) => readFileSync(specFile(name, folders), "utf8");

export function edit(name: string, from: string | RegExp, to: string): void {
  const [file, text] = [specFile(name, folders), read(name)];
  if (!originals.has(file)) originals.set(file, text);
  expect(text).toMatch(from);
  writeFileSync(file, text.replace(from, to));
}
