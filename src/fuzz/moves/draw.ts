/** fast-check's own `sample` is asynchronous, and the simulator is not. This gives the same values. */
import { type Arbitrary, Random } from "fast-check";
import { xorshift128plus } from "pure-rand/generator/xorshift128plus";

/**
 * The first values of a seed.
 *
 * @param isBiased whether small and extreme values are more frequent, above all at first
 */
export function drawValues<Value>(
  arbitrary: Arbitrary<Value>,
  { seed, count, isBiased = true }: { seed: number; count: number; isBiased?: boolean },
): Value[] {
  const generator = xorshift128plus(seed);
  return Array.from({ length: count }, (_, position) => {
    generator.jump();
    const bias = isBiased ? 2 + Math.floor(Math.log10(position + 1)) : undefined;
    return arbitrary.generate(new Random(generator), bias).value;
  });
}
