/** Temporary folders for tests. No test needs to remove one. */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test as base } from "vitest";

const makeFolder = (prefix = "lockstep-test-") => mkdtempDisposableSync(join(tmpdir(), prefix));

/** `test("…", ({ folder }) => …)` gets an empty folder, which is removed after that test. */
export const test = base.extend<{ folder: string }>({
  folder: async ({ onTestFinished }, use) => {
    const folder = makeFolder();
    // Hooks run from the last to the first. So a test's own one stops its servers before this.
    onTestFinished(() => folder.remove());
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
