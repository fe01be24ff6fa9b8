/** Temporary folders for tests. No test needs to remove one. */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test as base } from "vitest";

const makeFolder = (prefix = "lockstep-test-") => mkdtempDisposableSync(join(tmpdir(), prefix));

/** `test("…", ({ folder }) => …)` gets an empty folder, which is removed after that test. */
export const test = base.extend<{ folder: string }>({
  // biome-ignore lint/correctness/noEmptyPattern: Vitest reads the names of fixtures from this pattern.
  folder: async ({}, use) => {
    using folder = makeFolder();
    await use(folder.path);
  },
});

let ofFile = new DisposableStack();

/**
 * For code that cannot take the fixture: a hook, a helper, or the top of a file. The folder is
 * removed after the last hook of the test file.
 */
export function makeTemporaryFolder(prefix?: string): string {
  return ofFile.use(makeFolder(prefix)).path;
}

/** run/remove-folders.ts calls it. */
export function removeTemporaryFolders(): void {
  using _made = ofFile;
  ofFile = new DisposableStack();
}
