import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT, readDocument } from "./documents.ts";
import { limitsOf, sizesPage } from "./sizes.ts";

const PAGE = "docs/reference/sizes.md";

test("docs/reference/sizes.md has the limits of the source", () => {
  const page = sizesPage();
  if (process.env.UPDATE_README === "1") writeFileSync(join(ROOT, PAGE), page);
  const advice = "to write it anew: UPDATE_README=1 npx vitest run test/docs/sizes";
  expect(readDocument(PAGE), advice).toBe(page);
});

test("a tag that cannot be read is an error, so that no limit is left out", () => {
  const tagged = (tag: string, value: string) => `/** Lines. ${tag} */\nconst MAX = ${value};`;
  expect(limitsOf(tagged("@limit traces", "2 * 1_000"))).toEqual([
    { section: "traces", name: "MAX", value: 2000, text: "Lines." },
  ]);
  expect(() => limitsOf(tagged("@limit traces", "OTHER"))).toThrow("is not a number");
  expect(() => limitsOf(tagged("@limit trace", "1"))).toThrow("unknown section");
  expect(() => limitsOf(tagged("@limit", "1"))).toThrow("must end a doc comment");
});
