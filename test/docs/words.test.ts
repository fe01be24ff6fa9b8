/** Code and text use the field's words. docs/glossary.md has them. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { MANUAL, ROOT, readDocument } from "./documents.ts";
import { hardPhrasesIn } from "./words.phrases.ts";
import { privateWordsIn } from "./words.ts";

const FOLDERS = [
  "src",
  "trace-check",
  "tools",
  "spec",
  "docs",
  "lab",
  "loggers",
  "adapters",
  "test",
];
const TEXT = /\.(m?js|tsx?|md|tla|cfg|py|go|java|rs|css|yml|svg|txt)$|(rules|schema)\.json$/;
/** A folder that is named by a commit has the files of that release. */
const NOT_WRITTEN_HERE = /^(node_modules|target|dist|generated|[\da-f]{7}|\..*)$/;

function textsIn(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return NOT_WRITTEN_HERE.test(entry.name) ? [] : textsIn(path);
    return TEXT.test(entry.name) && !path.startsWith("test/docs/words.") ? [path] : [];
  });
}

test("no file has a private word, and no page or message a hard phrase", () => {
  const files = [
    "README.md",
    "ARCHITECTURE.md",
    "CHANGELOG.md",
    "CONTRIBUTING.md",
    "action.yml",
  ].concat(FOLDERS.flatMap(textsIn));
  expect(files).toEqual(expect.arrayContaining(MANUAL));
  const found = files.flatMap((file) => {
    const text = readDocument(file);
    return [...privateWordsIn(file, text), ...hardPhrasesIn(file, text)];
  });
  expect(found).toEqual([]);
});

test.for([
  ["a.ts", "function judgeCalls() {}", ["judge"]],
  ["a.ts", "// The server refused the vote.", ["refused"]],
  ["a.md", "A trace by handler has a story.", ["story", "trace by handler"]],
  ["a.md", "It was refused: too late.", ["refused"]],
  ["a.ts", "const { refused } = answer;", []],
  ["a.md", "The history has the field `refused`, and `notJudged` counts it.", []],
] as const)("%s: %s", ([file, text, words]) => {
  expect(privateWordsIn(file, text).map((line) => line.split('"')[1])).toEqual(words);
});

test.for([
  ["a.md", "Mend the known fault.", ["Mend", "known fault"]],
  ["a.md", "We recommend test/peers/known-faults, and `knownFault`.", []],
  ["a.ts", "throw new Error(`Add it to the file of --expect`);", ["file of --expect"]],
  ["a.tsx", "const title = <h1>Questions for paper</h1>;", ["Questions for paper"]],
  ["a.ts", "// A known fault.", []],
] as const)("phrases of %s: %s", ([file, text, phrases]) => {
  expect(hardPhrasesIn(file, text).map((line) => line.split('"')[1])).toEqual(phrases);
});
