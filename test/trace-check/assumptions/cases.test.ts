/** Each safe run looks guilty, and differs from its twin in one thing. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { commitByOldAck } from "./cases/entries.ts";
import { TWINS } from "./cases/index.ts";

test.for(TWINS)("%s; its twin needs %s", async ([, names, write]) => {
  const safe = await checkTraces({ lines: write(true).lines });
  expect(safe.certified, JSON.stringify(safe.rows)).toBe(true);

  const { assumptions = [], rows } = await checkTraces({ lines: write(false).lines });
  expect(assumptions.map(({ name }) => name).sort(), JSON.stringify(rows)).toEqual([names].flat());
});

test("a pass names an acknowledgement from before the first line", async () => {
  expect((await checkTraces(commitByOldAck())).assumed?.join()).toContain("up to entry 3");
});
