import * as fc from "fast-check";
import { expect, test } from "vitest";
import { evenParts, wholeCharacters } from "../../../src/server/codec/index.ts";

const PART = 8;

test("a text in pieces of any length is unchanged by splitting it into even parts", async () => {
  const piece = fc.string({ unit: "grapheme", maxLength: 3 * PART });
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 12 }), async (pieces) => {
      const parts: string[] = [];
      for await (const part of evenParts(pieces, PART)) parts.push(part);
      expect(parts.join("")).toBe(pieces.join(""));
      expect(parts.length).toBeGreaterThan(0);
      // A pair of surrogates stays together.
      expect(parts.every((part) => part.length <= 1.25 * PART && part.isWellFormed())).toBe(true);
      if (parts.length > 1) expect(parts).not.toContain("");
    }),
  );
});

test("the beginning of a text ends with a whole character", () => {
  const text = "a\u00e9\u0800\u2603\ufffd\u{1f600}\u{10000}\u{10ffff}z";
  const bytes = Buffer.from(text);
  const ends = [...text].map((_, count) =>
    Buffer.byteLength([...text].slice(0, count + 1).join("")),
  );
  for (let length = 0; length <= bytes.length; length++) {
    const whole = Math.max(0, ...ends.filter((end) => end <= length));
    expect([length, wholeCharacters(bytes.subarray(0, length), "utf8")]).toEqual([length, whole]);
  }
  expect(wholeCharacters(Buffer.from("ab\ud800", "utf16le").subarray(0, 5), "utf16le")).toBe(4);
});

test.each([
  [
    [1, 2, 2, 5, 1],
    [5, 5, 1],
  ],
  [
    [4, 1],
    [4, 1],
  ],
  [[10], [10]],
  [[17], [8, 9]],
  [
    [11, 2],
    [8, 5],
  ],
])("pieces of %j characters become parts of %j", async (lengths, expected) => {
  const parts: number[] = [];
  const pieces = lengths.map((length) => "a".repeat(length));
  for await (const part of evenParts(pieces, PART)) parts.push(part.length);
  expect(parts).toEqual(expected);
});

test("a character that a state machine gives in two pieces is in one part", async () => {
  const parts: string[] = [];
  for await (const part of evenParts(["abcde\ud83d", "\ude00"], PART)) parts.push(part);
  expect(parts).toEqual(["abcde\u{1f600}"]);
});
