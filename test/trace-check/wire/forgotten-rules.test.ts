/** The table of docs/wire-results.md: which forgotten rules of safety the messages show. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../../..");
const PAGE = join(ROOT, "docs/wire-results.md");

const SAFETY_RULES: { name: string; forgotten: string }[] = JSON.parse(
  readFileSync(join(ROOT, "spec/rules.json"), "utf8"),
).rules.filter(({ lost }: { lost: string | null }) => lost !== null);

const TABLE = /(?<=\| forgotten rule .*\n\|.*\n)(\|.*\n)+/;

test("the manual has a row for each rule of safety", () => {
  const rows = TABLE.exec(readFileSync(PAGE, "utf8"))?.[0] ?? "";
  const names = [...rows.matchAll(/^\| `(\w+)`/gm)].map(([, name]) => name);
  expect(names).toEqual(SAFETY_RULES.map(({ name }) => name));
});
