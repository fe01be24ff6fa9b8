import { expect, test } from "vitest";
import { parseMutationArguments } from "./arguments.ts";

const parse = (line: string) => parseMutationArguments(`--in src/core/log.ts ${line}`.split(" "));

test("a seed draws the same mutations again, so that --skip goes on where a run ended", () => {
  const { drawn, all } = parse("--count 5 --seed 7");
  expect(new Set(drawn).size).toBe(5);
  expect(parse("--count 5 --seed 7 --skip 2").drawn).toEqual(drawn.slice(2));
  expect(parse("--count 5 --seed 8").drawn).not.toEqual(drawn);
  expect(parse("--count all").drawn).toEqual(all);
});

test.each([
  ["--count x", "--count x: expected a whole number"],
  ["--jobs 0", "--jobs 0: expected a whole number"],
  ["--count 1 --skip 9", "no mutation is left"],
  ["--in src/cor", "--in src/cor does not exist"],
  ["--tests none", "--tests none does not exist"],
  ["--survivors none", "--survivors none does not exist"],
])("%s is rejected", (line, message) => {
  expect(() => parse(line)).toThrow(message);
});
