/** Each edit that a long test plants still fits its file. See ../planted.ts. */
import { globSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import type { Edit, Planted } from "../planted.ts";

function apply(edits: readonly Edit[]): void {
  const texts = new Map<string, string>();
  for (const [file, find, by = ""] of edits) {
    const before = texts.get(file) ?? readFileSync(file, "utf8").replaceAll("\r", "");
    const after = typeof find === "function" ? find(before) : before.replace(find, by);
    if (after === before) throw new Error(`${file} lacks this text, or the edit keeps it: ${find}`);
    texts.set(file, after);
  }
}

test.each(globSync("test/**/*.edits.ts").sort())("each edit of %s can be planted", async (file) => {
  const { PLANTED }: { PLANTED: Planted } = await import(pathToFileURL(resolve(file)).href);
  expect(PLANTED.flat()).not.toEqual([]);
  for (const edits of PLANTED) apply(edits);
});

test("an edit whose text is gone is noticed", () => {
  const rename: Edit = ["spec/Raft.tla", /VoteIsFree/g, "Renamed"];
  expect(() => apply([rename, ["spec/Raft.tla", "VoteIsFree", ""]])).toThrow("lacks this text");
});
