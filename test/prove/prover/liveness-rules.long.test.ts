import { expect, test } from "vitest";
import { Random } from "../../../src/support/random.ts";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import { FIRST, isLive, isProved, PARTS, specOf, variants } from "./liveness-rules.setup.ts";

test.each(variants("live"))("live and proved with $part == $text", async ({ part, text }) => {
  const choice = { ...FIRST, [part]: text };
  expect([await isProved(choice), await isLive(choice)]).toEqual([true, true]);
});

test("of random specs, TLC finds each proved one live", { timeout: 1_800_000 }, async () => {
  const random = new Random(SEED_OFFSET + 1);
  const seen = new Set<string>();
  for (let spec = 0; spec < chooseCount({ long: 10, soak: 60 }); spec++) {
    const choice = Object.fromEntries(
      Object.entries(PARTS).map(([part, { live, notLive }]) => [
        part,
        random.pick(random.below(5) === 0 ? notLive : live),
      ]),
    );
    const verdicts = `proved: ${await isProved(choice)}, live: ${await isLive(choice)}`;
    expect(verdicts, specOf(choice)).not.toBe("proved: true, live: false");
    seen.add(verdicts);
  }
  expect([...seen]).toEqual(
    expect.arrayContaining(["proved: true, live: true", "proved: false, live: false"]),
  );
});
