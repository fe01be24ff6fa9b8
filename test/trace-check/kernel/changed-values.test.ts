import { test } from "vitest";
import { BY_FORMAT, CLAIM, expectNoneAccepted, recorded } from "./changed-values.setup.ts";

test.each(Object.entries(BY_FORMAT))(CLAIM, async (_, [name = ""]) => {
  await expectNoneAccepted([await recorded(name, 80)], 25);
});
