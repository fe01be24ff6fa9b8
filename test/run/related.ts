/**
 * Which tests import a changed file. `vitest related` gives the same answer, and a long test holds
 * that. But it compiles each module first, which takes longer than most of the tests that it finds.
 */
import { listFiles, listImports } from "./clone-files.ts";

const MODULE = /\.(tsx?|m?js|mts)$/;

/** Who imports whom, in a clone. */
export class Importers {
  readonly #byFile = new Map<string, string[]>();

  constructor(root: string) {
    for (const file of listFiles(root).filter((each) => MODULE.test(each))) {
      for (const imported of listImports(root, file))
        this.#byFile.set(imported, [...(this.#byFile.get(imported) ?? []), file]);
    }
  }

  /** The test files that are among `files`, or import one of them, also through other modules. */
  listTests(files: readonly string[]): string[] {
    const reached = new Set(files);
    for (const file of reached)
      for (const importer of this.#byFile.get(file) ?? []) reached.add(importer);
    return [...reached].filter((file) => /^test\/.*\.test\.ts$/.test(file)).sort();
  }
}
