/** The long cases of small-models.test.ts. */
import { describe, expect, test } from "vitest";
import { CASES, textOf } from "./small-models.setup.ts";
import { smallByTlc } from "./small-models.ts";

describe.each(CASES)("$name", (model) => {
  test("TLC has the listed result", async () => {
    expect(textOf(await smallByTlc(model))).toBe(model.tlc);
  });
});
