import { test } from "vitest";
import { expectFound, NAMES, QUICK } from "./planted.setup.ts";

test.each(NAMES.filter((name) => !QUICK.includes(name)))(
  "is found: %s",
  { timeout: 1_200_000 },
  expectFound,
);
