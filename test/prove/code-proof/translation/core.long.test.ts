/** The long cases of core.costly.test.ts. */
import { expect, test } from "vitest";
import { compareAll, NEVER_TAKEN } from "./core.setup.ts";
import { Coverage } from "./coverage.ts";
import { CORE } from "./tools.ts";

/** No action or step calls these. queries.costly.test.ts compares them. */
const ONLY_FOR_HOSTS = [
  "positionIn",
  "listLeft",
  ...(CORE.get("durable.ts")?.match(/(?<=function )\w+/g) ?? []),
];

test("every function and every arm does what its translation says", {
  timeout: 3_600_000,
}, async () => {
  const coverage = new Coverage();
  const total = await compareAll(() => true, 50, coverage);
  const missed = coverage.missed.filter(
    (arm) => !ONLY_FOR_HOSTS.some((name) => arm.startsWith(`${name}:`)),
  );
  expect(missed.sort()).toEqual([...NEVER_TAKEN].sort());
  expect(total.excused).toBeLessThan(total.same / 20);
});
