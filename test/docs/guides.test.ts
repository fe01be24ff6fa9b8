/** A guide follows one ordinary case. All else belongs in the reference. */
import { describe, expect, test } from "vitest";
import { readDocument } from "./documents.ts";

const GUIDES = ["install", "first-model", "fuzzing", "your-own-raft", "ci", "verdict", "theorems"];

const GLOSSARY = [...readDocument("docs/glossary.md").matchAll(/^\| ([\w -]+) \|/gm)].map(
  ([, word = ""]) => word.toLowerCase(),
);

/** A guide introduces a word in italics or in bold. */
const INTRODUCED = /\b(?:an?|the|new|sees|add) \*{1,2}([\w -]+?)s?\*{1,2}[ :,.]/gi;

describe.each(GUIDES)("the guide %s", (name) => {
  const text = readDocument(`docs/${name}.md`);

  test("has at most 1,300 words", () => {
    expect(text.trim().split(/\s+/).length).toBeLessThanOrEqual(1300);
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
