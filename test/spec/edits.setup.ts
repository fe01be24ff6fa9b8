/** What edits.costly.test.ts and its long cases share. */
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect } from "vitest";
import { packageFolder } from "../../src/support/environment.ts";
import { specFile, specFolders } from "../../src/tla/setup/spec-folders.ts";

export const scratch = realpathSync(mkdtempSync(join(tmpdir(), "lockstep-edits-")));
export const home = join(scratch, "spec");
cpSync(join(packageFolder(), "spec"), home, { recursive: true });
export const folders = specFolders(home);
export const originals = new Map<string, string>();
afterEach(() => {
  for (const [file, text] of originals) writeFileSync(file, text);
  originals.clear();
});
afterAll(() => rmSync(scratch, { recursive: true }));

export const read = (name: string) => readFileSync(specFile(name, folders), "utf8");

export function edit(name: string, from: string | RegExp, to: string): void {
  const [file, text] = [specFile(name, folders), read(name)];
  if (!originals.has(file)) originals.set(file, text);
  expect(text).toMatch(from);
  writeFileSync(file, text.replace(from, to));
}
