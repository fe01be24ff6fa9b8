/** The long cases of damage.costly.test.ts. */
import { test } from "vitest";
import { CLAIM, expectRightVerdicts } from "./damage.setup.ts";

// Each part takes minutes, and can be run alone by its name.
test.each([
  [1, 250],
  [251, 500],
  [501, 750],
  [751, 1000],
])(`${CLAIM}: seeds %i to %i`, { timeout: 3_600_000 }, async (first, last) => {
  console.log(await expectRightVerdicts({ first, last }, 100));
});
