/** From a project outside the clone, one page of the manual leads to a verdict on an unchanged library. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readDocument } from "../../docs/documents.ts";
import { newFolder } from "../wire/folder.ts";
import { applyDiff, writtenLines } from "../wire/manual.ts";
import { readBlock } from "./user.ts";

const HASHICORP = { page: "loggers/go.md", example: "../wire/hashicorp" };
const OPENRAFT = { page: "loggers/rust.md", example: "openraft" };

/** Copies an ordinary test, makes the page's changes, and counts their lines. */
function writeExample({ page, example }: typeof OPENRAFT, folder: string): number {
  const diff = `${readBlock(page, "diff").join("\n")}\n`;
  cpSync(join(import.meta.dirname, example), folder, { recursive: true });
  applyDiff(diff, folder);
  return writtenLines(diff);
}

test.each([HASHICORP, OPENRAFT])("$page needs at most 25 lines, with its commands", (library) => {
  const lines = writeExample(library, newFolder());
  expect(readDocument(library.page)).toContain(`Write ${lines} lines`);
  expect(lines + readBlock(library.page, "sh").length).toBeLessThanOrEqual(25);
});
