import { expect, test } from "vitest";
import { readDocument } from "./documents.ts";

const TOUR = readDocument("docs/code-tour.md");

/** Each excerpt stands below the name of its file. */
const EXCERPTS = [...TOUR.matchAll(/^`(\S+)`\n\n```\w+\n([\s\S]*?)\n```$/gm)].map(
  ([, file = "", text = ""]) => [file, text] as const,
);

test("every excerpt of the tour names its file", () => {
  expect(TOUR.match(/^```(?!console)\w/gm)).toHaveLength(EXCERPTS.length);
});

test.each(EXCERPTS)("the tour quotes %s as it is", (file, text) => {
  const unindented = (lines: string) => lines.replaceAll(/^ +/gm, "");
  expect(unindented(readDocument(file))).toContain(unindented(text));
});
