/** The long cases of damage.costly.test.ts. */
import { test } from "vitest";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import { CLAIM, expectRightVerdicts } from "./damage.setup.ts";

test(CLAIM, { timeout: 3_600_000 }, async () => {
  const seeds = {
    first: SEED_OFFSET + 1,
    last: SEED_OFFSET + chooseCount({ long: 15, soak: 125 }),
  };
  console.log(await expectRightVerdicts(seeds, 100));
});
