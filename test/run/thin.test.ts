import { expect, test } from "vitest";
import * as cases from "../sample.ts";

test.each([
  [3, "aeh"],
  [1, "a"],
  [10, "abcdefghij"],
  [25, "abcdefghij"],
])("%i of ten cases are %s", (count, taken) => {
  expect(cases.thin([..."abcdefghij"], count).join("")).toBe(taken);
});
