/**
 * Avoids repeated runs of TLC, SANY and z3. They give the same result for the same input, so a test
 * that has passed needs no second run until one of its inputs changes.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { afterAll, expect, onTestFinished } from "vitest";
import { TLC } from "../src/tla/setup/tlc.ts";
import { isLong } from "./nightly.ts";

const ROOT = resolve(import.meta.dirname, "..");
const IMPORT = /\b(?:from |import\()"(\.[^"]+\.ts)"/g;
const OF_TLA = /^(src|test)[\\/](tla|prove)[\\/]/;

/** Digests by key. New ones are written after the tests of the file, to be committed. */
export function fileOfDigests(file: string): Map<string, string> {
  const known: Record<string, string> = existsSync(file) ? JSON.parse(textOf(file)) : {};
  const digests = new Map(Object.entries(known));
  afterAll(() => {
    const isNew = [...digests].some(([key, digest]) => known[key] !== digest);
    if (!isNew || process.env.CI !== undefined) return;
    const sorted = [...digests].sort(([one], [other]) => (one < other ? -1 : 1));
    writeFileSync(file, `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`);
  });
  return digests;
}

/**
 * Gives a function that says whether the running test has passed before with the same inputs. If not,
 * its pass is recorded beside the file. The long run ignores the record.
 *
 * These inputs always count: the version of TLC, the file of the test, and all that it imports from
 * the folders `tla` and `prove`. The test names the others, as values that JSON can hold.
 */
export function recordBeside(testFile: string): (...inputs: readonly unknown[]) => boolean {
  const digests = fileOfDigests(testFile.replace(/\.test\.ts$/, ".on-record.json"));
  let sources: readonly string[] | undefined;
  return (...inputs) => {
    if (isLong) return false;
    sources ??= textsWithImports(testFile);
    const all = JSON.stringify([TLC.sha256, sources, inputs]);
    const digest = createHash("sha256").update(all).digest("hex");
    const name = expect.getState().currentTestName ?? "";
    if (digests.get(name) === digest) return true;
    onTestFinished(({ task }) => {
      if (task.result?.state === "pass") digests.set(name, digest);
    });
    return false;
  };
}

/** The texts of the files of a folder of the clone that have this ending. */
export function textsIn(folder: string, ending: string): readonly string[] {
  const names = readdirSync(join(ROOT, folder)).filter((name) => name.endsWith(ending));
  if (names.length === 0) throw new Error(`No file of ${folder} ends with ${ending}.`);
  return names.sort().map((name) => textOf(join(ROOT, folder, name)));
}

/** The text of a test, and of all that it imports from the folders `tla` and `prove`. */
export function textsWithImports(testFile: string): readonly string[] {
  const texts = new Map([[testFile, textOf(testFile)]]);
  // An imported file joins the map, and the loop reaches it too.
  for (const [file, text] of texts) {
    for (const [, path = ""] of text.matchAll(IMPORT)) {
      const imported = join(dirname(file), path);
      if (texts.has(imported) || !OF_TLA.test(relative(ROOT, imported))) continue;
      // The compiler has imports in the code that it writes, which lead nowhere from here.
      if (existsSync(imported)) texts.set(imported, textOf(imported));
    }
  }
  return [...texts.values()];
}

/** The same on every system. */
function textOf(file: string): string {
  return readFileSync(file, "utf8").replace(/\r\n?/g, "\n");
}
