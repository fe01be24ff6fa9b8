import { expect, test } from "vitest";
import { plant } from "../plant.ts";
import { readSource } from "../workshop.ts";
import { REWRITES } from "./rewrites.ts";

test.each(REWRITES)("the rewrite $name still fits the core", (rewrite) => {
  const changed = [...plant(rewrite, readSource)];
  expect(new Set(changed.map(([file, text]) => text !== readSource(file)))).toEqual(
    new Set([true]),
  );
});
