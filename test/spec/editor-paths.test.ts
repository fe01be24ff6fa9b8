/** VS Code looks for a module beside the open file, and then in the folders of its settings. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, test } from "vitest";
import { listImports } from "../../src/tla/setup/read-modules.ts";

const PATHS: string[] = JSON.parse(readFileSync(".vscode/settings.json", "utf8"))[
  "tlaplus.moduleSearchPaths"
];
const FILES = readdirSync("spec", { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(".tla"))
  .map((path) => join("spec", path));
const OURS = new Set(FILES.map((file) => basename(file)));

test.each([...new Set(FILES.map(dirname))])("each module in %s finds its imports", (folder) => {
  const needed = new Set(FILES.filter((it) => dirname(it) === folder).map((it) => basename(it)));
  const missing: string[] = [];
  for (const name of needed) {
    const file = [".", ...PATHS].map((path) => join(folder, path, name)).find(existsSync);
    if (file === undefined) missing.push(name);
    else
      for (const each of listImports(readFileSync(file, "utf8")))
        if (OURS.has(`${each}.tla`)) needed.add(`${each}.tla`);
  }

  expect(missing).toEqual([]);
});

test("a reader finds basic Raft among at most 35 files", () => {
  const files = readdirSync("spec", { withFileTypes: true }).filter((each) => each.isFile());

  expect(files.length).toBeLessThanOrEqual(35);
});
