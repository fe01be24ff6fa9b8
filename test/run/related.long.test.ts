import { relative } from "node:path";
import { expect, test } from "vitest";
import { createVitest } from "vitest/node";
import { ROOT } from "../cli/program.ts";
import { Importers } from "./related.ts";

const EDITS = [
  "src/server/host/backup.ts",
  "src/tla/parser/tokens.ts",
  "trace-check/verdict/decide.ts",
  "test/stored-seeds.ts",
];

test("test:changed finds each test that Vitest relates to an edit", async () => {
  const options = {
    root: ROOT,
    config: false,
    watch: false,
    include: ["test/**/*.test.ts"],
  } as const;
  const vitest = await createVitest("test", { ...options, include: [...options.include] });
  const importers = new Importers(ROOT);
  try {
    for (const file of EDITS) {
      vitest.config.related = [`${ROOT}/${file}`];
      const related = await vitest.getRelevantTestSpecifications();
      const expected = related.map(({ moduleId }) => relative(ROOT, moduleId));
      expect(expected.length, file).toBeGreaterThan(0);
      expect(importers.listTests([file]), file).toEqual(expect.arrayContaining(expected));
    }
  } finally {
    await vitest.close();
  }
});
