import { expect, test } from "vitest";
import { isLong, sampled } from "../../sample.ts";
import { FIRST, isLive, isProved, variants } from "./liveness-rules.setup.ts";

test("the spec is proved live", async () => {
  expect(await isProved(FIRST)).toBe(true);
  if (isLong) expect(await isLive(FIRST)).toBe(true);
});

// `.ci/run` takes two of them, and does not ask TLC, whose verdict does not depend on our code.
sampled(variants("notLive"), ({ text }) => /Lazy|bit' > bit>>/.test(text))(
  "not live, and not proved with $part == $text",
  async (each) => {
    const choice = { ...FIRST, [each.part]: each.text };
    expect(await isProved(choice)).toBe(false);
    if (isLong) expect(await isLive(choice)).toBe(false);
  },
);
