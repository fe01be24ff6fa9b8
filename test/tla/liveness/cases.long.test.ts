/** The long cases of cases.costly.test.ts. */
import { expect, test } from "vitest";
import { askTlc } from "./both-engines.ts";
import { AS_IN_TLC, check, makeTwins } from "./cases.setup.ts";

test("TLC has the same results", async () => {
  const models = AS_IN_TLC.flatMap(makeTwins);
  const label = (result: string, i: number) => `${result}: ${AS_IN_TLC[i >> 1]?.[0]}`;
  expect((await askTlc(models)).map(label)).toEqual(models.map(check).map(label));
});
