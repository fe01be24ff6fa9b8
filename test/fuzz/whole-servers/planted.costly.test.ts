import { expect, test } from "vitest";
import { expectFound, NAMES, QUICK, sourcesWith } from "./planted.setup.ts";

test.each(NAMES)("can be planted: %s", (name) => {
  expect(sourcesWith(name).size).toBeGreaterThan(0);
});

test.each(QUICK)("is found, and again with the same seed: %s", (name) => expectFound(name));
