/** The long cases of command.costly.test.ts. */
import { test } from "vitest";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import { expectPassed } from "./command.setup.ts";

test("whole servers hold", { timeout: 3_600_000 }, () =>
  expectPassed(SEED_OFFSET + 1, chooseCount({ long: 30, soak: 250 })),
);
