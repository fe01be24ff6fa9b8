/** The manual is short, and its guides use the words of its glossary. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { MANUAL, ROOT, readDocument } from "./documents.ts";

const GUIDES = ["install", "chaos", "models", "fuzz", "record", "ci", "verdicts", "theorems"];

const countWords = (text: string): number => text.trim().split(/\s+/).length;

const GLOSSARY = [...readDocument("docs/glossary.md").matchAll(/^\| ([\w -]+) \|/gm)].map(
  ([, word = ""]) => word.toLowerCase(),
);

/** A guide introduces a word in italics or in bold. */
const INTRODUCED = /\b(?:an?|the|new|sees|add) \*{1,2}([\w -]+?)s?\*{1,2}[ :,.]/gi;

test("the manual has at most 26 written pages, with 49,103 words", () => {
  const written = MANUAL.filter((page) => !page.startsWith("docs/reference/"));
  expect(written.length).toBeLessThanOrEqual(26);
  expect(countWords(written.map(readDocument).join("\n"))).toBeLessThanOrEqual(49_103);
});

test("the pages of the loggers have at most 8,000 words", () => {
  const pages = readdirSync(join(ROOT, "loggers")).filter((name) => name.endsWith(".md"));
  const text = pages.map((name) => readDocument(`loggers/${name}`)).join("\n");
  expect(countWords(text)).toBeLessThanOrEqual(8000);
});

test("a new user reads at most 3,000 words until a red chaos test is explained", () => {
  const [first = "", rest] = readDocument("docs/chaos.md").split("\n## Other languages\n");
  expect([first.includes("\nFAILED "), rest === undefined]).toEqual([true, false]);
  const way = [readDocument("README.md"), readDocument("docs/README.md"), first];
  expect(countWords(way.join("\n"))).toBeLessThanOrEqual(3000);
});

describe.each(GUIDES)("the guide %s", (name) => {
  const text = readDocument(`docs/${name}.md`);

  test("has no section of more than 1,300 words", () => {
    expect(Math.max(...text.split(/^## /m).map(countWords))).toBeLessThanOrEqual(1300);
  });

  test("names no release", () => {
    expect(text.match(/(?<![\w.-])0\.\d+\.\d+\b/g)).toBeNull();
  });
});

test("each word that a guide introduces has a row in the glossary", () => {
  const texts = GUIDES.map((name) => readDocument(`docs/${name}.md`)).join("\n");
  const words = [...texts.matchAll(INTRODUCED)].map(([, word = ""]) => word.toLowerCase());
  expect(words).toEqual(expect.arrayContaining(["early sign", "certificate"]));
  expect(words.filter((word) => !GLOSSARY.includes(word))).toEqual([]);
});
