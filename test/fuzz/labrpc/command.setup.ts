import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { makeTemporaryFolder } from "../../temporary.ts";
import type { Edit } from "./removed-rules.ts";

export const folder = makeTemporaryFolder();

export const LAB = join(import.meta.dirname, "lab");

/** A copy of the lab, in a folder named `src` below one with a blank. */
export function labWith(...edits: readonly Edit[]): string {
  const src = join(mkdtempSync(join(folder, "my lab-")), "src");
  cpSync(LAB, src, { recursive: true });
  edit(join(src, "raft1", "raft.go"), edits);
  return src;
}

function edit(file: string, edits: readonly Edit[]): void {
  let text = readFileSync(file, "utf8");
  for (const [from, to] of edits) {
    expect(text).toMatch(from);
    text = text.replace(from, to);
  }
  writeFileSync(file, text);
}
