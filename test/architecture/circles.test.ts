import { expect, test } from "vitest";
import { filesUnder, type Imports, importedFiles, reachedFrom } from "./import-graph.ts";

test("no files import each other in a circle, for their types either", () => {
  const files = ["src", "trace-check", "tools", "lab/typescript"].flatMap(filesUnder);
  const imports = new Map(files.map((file) => [file, importedFiles(file)]));
  expect(circlesIn(imports)).toEqual([]);
});

test("the imports of the lab are followed, although they name .js files", () => {
  expect(importedFiles("lab/typescript/service.ts")).toEqual(["lab/typescript/store.ts"]);
});

test("a circle is found, and what only leads to it is no part of it", () => {
  const imports = new Map([
    ["a", ["b"]],
    ["b", ["c", "d"]],
    ["c", ["b"]],
    ["d", []],
    ["e", ["e"]],
  ]);
  expect(circlesIn(imports)).toEqual([["b", "c"], ["e"]]);
});

/** Files of which each reaches each other one by imports, in the order of their names. */
function circlesIn(imports: Imports): readonly (readonly string[])[] {
  const reached = new Map([...imports.keys()].map((file) => [file, reachedFrom(file, imports)]));
  return [...imports.keys()].sort().flatMap((file) => {
    const circle = [...(reached.get(file) ?? [])].filter((other) => reached.get(other)?.has(file));
    // Each circle once, by its first file.
    return circle.sort()[0] === file ? [circle] : [];
  });
}
