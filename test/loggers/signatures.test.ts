/** Each signature on a page of the loggers is that of the source. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT, readDocument } from "../docs/documents.ts";
import { readBlock } from "./packages/user.ts";

/** Takes out what a page leaves out, or breaks differently. */
const flatten = (code: string) =>
  code
    .replaceAll(/\s+/g, "")
    .replaceAll(/\((self|cls)\b,?/g, "(")
    .replaceAll(/:"[^"]*"/g, "")
    .replaceAll(",)", ")");

function readSources(extension: string): string {
  const files = ["loggers", "loggers/rust", "loggers/openraft/src"].flatMap((folder) =>
    readdirSync(join(ROOT, folder)).map((name) => `${folder}/${name}`),
  );
  return files
    .filter((file) => file.endsWith(extension))
    .map(readDocument)
    .join("\n");
}

test.for([
  ["README", "python", "## Calls", ".py"],
  ["go", "go", "## Signatures", ".go"],
  ["java", "java", "## Signatures", ".java"],
  ["rust", "rust", "## Signatures", ".rs"],
  ["cpp", "cpp", "## Signatures", ".hpp"],
] as const)("loggers/%s.md has the signatures of %s", ([page, language, heading, extension]) => {
  const source = flatten(readSources(extension));
  const signatures = readBlock(`loggers/${page}.md`, language, heading)
    .map((line) => line.replace(/(\/\/|#).*/, "").replace(/^[a-z]+\.(?=[A-Z])/, ""))
    .filter((line) => line !== "");
  const prefix = language === "python" ? "def" : "";
  expect(signatures.length).toBeGreaterThan(3);
  expect(signatures.filter((line) => !source.includes(prefix + flatten(line)))).toEqual([]);
});
