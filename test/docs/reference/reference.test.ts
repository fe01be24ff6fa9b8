import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROGRESS_PROPERTIES } from "../../../src/fuzz/targets/adapter/progress/progress.ts";
import { ROOT, readDocument } from "../documents.ts";
import { assumptionsPage } from "./assumptions-page.ts";
import { contractPage } from "./contract-page.ts";
import { questionsPage } from "./questions-page.ts";
import { rulesPage } from "./rules-page.ts";
import { adapterPage, traceFieldsPage } from "./schema-pages.ts";

test.each([
  ["docs/reference/adapters.md", adapterPage],
  ["docs/reference/trace-fields.md", traceFieldsPage],
  ["docs/reference/rules.md", rulesPage],
  ["docs/reference/assumptions.md", assumptionsPage],
  ["docs/reference/questions.md", questionsPage],
  ["docs/reference/host-contract.md", contractPage],
])("%s is what its sources say", (name, generate) => {
  if (process.env.UPDATE_README === "1") writeFileSync(join(ROOT, name), generate());
  const advice = "to write it anew: UPDATE_README=1 npx vitest run test/docs/reference";
  expect(readDocument(name), advice).toBe(generate());
});

test("docs/simulator.md has the properties of progress, in their order", () => {
  const [, section = ""] = readDocument("docs/simulator.md").split(/^## /m);
  const names = [...section.matchAll(/^\| `(\w+)` /gm)].map(([, name]) => name);
  expect(names).toEqual(PROGRESS_PROPERTIES);
});
