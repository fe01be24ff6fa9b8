import { expect, test } from "vitest";
import { definitionsByName } from "../../../src/tla/compiler/tree.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { resolveSpec } from "../../../src/tla/parser/modules.ts";

const parser = await parserInNode();

function read(body: string, extended = "TLAPS, FiniteSetTheorems, SequenceTheorems") {
  const text = `---- MODULE M ----\nEXTENDS ${extended}\nVARIABLE x\nF == 1\n${body}\n====`;
  return resolveSpec(parser, "M", (name) => (name === "M" ? text : undefined));
}

test.each([
  "LEMMA TRUE OBVIOUS",
  "THEOREM T == F = 1 PROOF OMITTED",
  "THEOREM [][x' = x]_x BY PTL",
  "THEOREM TRUE BY ONLY Z3T(30), IF F THEN x ELSE x', T!: DEFS F, I!G, \\prec",
  "THEOREM TRUE BY LET a == 1 b == 2 IN <<a, b>>",
  "THEOREM TRUE BY T!<<",
  "THEOREM T == ASSUME NEW CONSTANT S, ASSUME NEW y PROVE y PROVE WF_x(S)",
  "THEOREM IsWellFoundedOn({}, {}) BY DEF IsWellFoundedOn",
  "USE DEF F HIDE T",
  `THEOREM TRUE
   <1> DEFINE Inner == 1
              Second == 2
   <1>a. ASSUME NEW y PROVE y = y
     <2>1. CASE y BY <1>a
     <2> QED BY <2>1
   <1>. QED
     <+> QED BY <1>a`,
])("nothing after a proof is lost, and nothing in it is kept: %s", (proof) => {
  const { assumptions } = read(`${proof}\nASSUME Cardinality({}) = Len(<<>>)`);
  expect(assumptions).toHaveLength(1);
  const names = [...definitionsByName(read(`${proof}\na ++ b == 2`)).keys()];
  expect(names.slice(-2)).toEqual(["F", "++"]);
});

test.each([
  ["THEOREM TRUE <1>1. TRUE\nG == 1\nLEMMA TRUE <1> QED", /lacks its QED.*line 5/],
  ["THEOREM TRUE <1>1. TRUE\nASSUME FALSE <1> QED", /lacks its PROVE/],
  ["G == 1 BY F", /follows no theorem/],
])("a proof without a clear end is not skipped: %s", (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test("an unknown name is a mistake, unless a theorem may have it from a missing library", () => {
  expect(() => read("THEOREM Unknown OBVIOUS", "TLAPS")).toThrow("Unknown");
  expect(() => read("G == Bijection({}, {})")).toThrow(
    expect.objectContaining({ advice: expect.stringContaining("--library") }),
  );
});

test.each([
  ["THEOREM T == 7 OBVIOUS\nASSUME T", 7],
  ["THEOREM T == 7\nASSUME T!:", 7],
  ["G == /\\ 7\n     /\\ 8\nASSUME G!2", 8],
])("a theorem or a part has its formula: %s", (text, value) => {
  expect(read(text).assumptions).toMatchObject([{ value }]);
});
