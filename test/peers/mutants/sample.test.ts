import { expect, test } from "vitest";
import { drawSample } from "./sample.ts";

const ALL = Array.from({ length: 100 }, (_, id) => ({ id, name: `raft.go:${id}`, line: "" }));

test("a seed draws the sample, and a larger one contains the smaller", () => {
  const small = drawSample(ALL, 10, 1);
  expect(small).toHaveLength(10);
  expect(drawSample(ALL, 20, 1)).toEqual(expect.arrayContaining([...small]));
  expect(drawSample(ALL, 10, 2)).not.toEqual(small);
});
