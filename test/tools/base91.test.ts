import { expect, test } from "vitest";
import { decodeBase91 } from "../../src/teach/explorer/page/lazy/unpack.ts";
import { encodeBase91 } from "../../tools/build/base91.mjs";

const BYTES = Uint8Array.from({ length: 1300 }, (_, at) => 255 - at * 37);

test("the page reads the bytes that the build wrote, however many bits are left at the end", () => {
  for (const length of [...Array(27).keys(), BYTES.length]) {
    const bytes = BYTES.slice(0, length);
    expect([...decodeBase91(encodeBase91(bytes))]).toEqual([...bytes]);
  }
});

test("no letter can end a script element or a string", () => {
  const text = encodeBase91(BYTES);
  expect(new Set(text).size).toBe(91);
  expect(text).not.toMatch(/["<\\]|[^!-~]/);
});
