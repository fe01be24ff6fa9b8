/** A user's module may extend ours. So a released operator keeps its name and its number of arguments. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { specFile } from "../../src/tla/setup/spec-folders.ts";

const RELEASED = readFileSync(new URL("released-operators.list", import.meta.url), "utf8");

test("each released operator of the specification can still be called", () => {
  for (const line of RELEASED.trim().split(/\r?\n/)) {
    const [file = "", ...operators] = line.split(" ");
    const heads = readFileSync(specFile(file), "utf8").matchAll(/^(\w+)(\(.*?\))?\s*==/gm);
    const present = [...heads].map(([, name, list]) => `${name}/${list?.split(",").length ?? 0}`);
    const missing = operators.filter((operator) => !present.includes(operator));
    expect(missing, file).toEqual([]);
  }
});
