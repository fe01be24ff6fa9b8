import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect } from "vitest";
import type { Edit } from "./removed-rules.ts";

export const folder = mkdtempSync(join(tmpdir(), "lockstep-labrpc-test-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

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
