/** The long cases of small-models.test.ts. */
import { describe, expect, test } from "vitest";
import { thin } from "../../sample.ts";
import { CASES, textOf } from "./small-models.setup.ts";
import { smallByTlc } from "./small-models.ts";

describe.each(thin(CASES, 20))("$name", (model) => {
  test("TLC has the listed result", async () => {
    expect(textOf(await smallByTlc(model))).toBe(model.tlc);
  });
});
