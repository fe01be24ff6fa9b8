import { describe, expect, test } from "vitest";
import { CHECKS, named } from "./designs.setup.ts";
import {
  boundsOf,
  DESIGNS,
  type Design,
  designsIn,
  largerModel,
  safeAmong,
  termsNeeded,
} from "./designs.ts";

/** The safe designs that the table lacks, or lists only with bounds that are too small. */
function uncheckedAmong(designs: readonly Design[]): readonly string[] {
  const isChecked = (design: Design): boolean =>
    CHECKS.some(
      ({ name, servers = 0, terms = 0 }) =>
        name === design.name &&
        (servers >= 5 || boundsOf(design.configuration).servers === undefined) &&
        terms >= (termsNeeded(design, designs) ?? 0),
    );
  return safeAmong(designs).flatMap((design) => (isChecked(design) ? [] : [design.name]));
}

test("checks.md has a large enough model of each design that the book calls safe", () => {
  expect(uncheckedAmong(DESIGNS)).toEqual([]);
  const listed = new Set(CHECKS.map(({ name }) => name));
  expect(listed).toEqual(new Set(safeAmong(DESIGNS).map(({ name }) => name)));
});

test("each row of checks.md has the bounds of its model", () => {
  for (const { name, runs: _, ...bounds } of CHECKS) {
    expect(boundsOf(largerModel(named(name), bounds, [])["Larger.cfg"] ?? ""), name).toEqual(
      bounds,
    );
  }
});

describe("a book that calls the design OwnTerm safe", () => {
  const designs = designsIn([
    "```console\n$ npx lockstep model OwnTerm.cfg\n✓ OwnTerm: every property holds\n```",
  ]);

  test("lacks a check", () => {
    expect(uncheckedAmong(designs)).toEqual(["OwnTerm.cfg"]);
  });
});
