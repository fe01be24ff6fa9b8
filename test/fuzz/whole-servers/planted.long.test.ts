import { test } from "vitest";
import { thin } from "../../sample.ts";
import { expectFound, NAMES, QUICK } from "./planted.setup.ts";

const REPLAYED = thin(NAMES, 8);

test.each(NAMES.filter((name) => !QUICK.includes(name)))(
  "is found: %s",
  { timeout: 1_200_000 },
  (name) => expectFound(name, { isReplayed: REPLAYED.includes(name) }),
);
