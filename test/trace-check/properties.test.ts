import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { specFile } from "../../src/tla/setup/spec-folders.ts";
import { readWords } from "../../trace-check/index.ts";
import { propertiesOfSpec } from "./properties.setup.ts";

async function propertiesOfChecker(operator: string): Promise<readonly string[]> {
  const text = await readFile(specFile("TraceRaft.tla"), "utf8");
  const start = text.indexOf(`\n${operator}`);
  const body = text.slice(start, text.indexOf("\n\n", start));
  return [...body.matchAll(/<<"(\w+)"/g)].map((match) => match[1] ?? "");
}

test("the checker evaluates every property of the spec, in both ways", async () => {
  const expected = await propertiesOfSpec();
  expect(expected.length).toBeGreaterThan(18);
  for (const way of ["Whole", "Incremental"]) {
    const types = await propertiesOfChecker(`${way}Types`);
    const others = await propertiesOfChecker(`${way}Others`);
    const extensions =
      way === "Whole"
        ? []
        : [
            ...(await propertiesOfChecker(`${way}Extensions`)),
            ...(await propertiesOfChecker(`${way}Membership`)),
          ];
    expect([...types, ...others, ...extensions].sort()).toEqual(expected);
  }
});

test("every property has a sentence", async () => {
  const words = readWords();
  for (const name of await propertiesOfSpec()) expect(words.get(name)?.sentence).toBeDefined();
});
