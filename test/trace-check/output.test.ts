import { describe, expect, test } from "vitest";
import { parseTlaValue, readOutput } from "../../trace-check/search/tlc/output.ts";

describe("a value that TLC prints", () => {
  test.each([
    ["-3", -3],
    ["TRUE", true],
    ['"a << \\"b\\" }"', 'a << "b" }'],
    ["<<>>", []],
    ['<<1, <<"x">>, {}>>', [1, ["x"], []]],
    ["{1, 2}", [1, 2]],
    ['[type |-> "x", entries |-> <<[term |-> 1]>>]', { type: "x", entries: [{ term: 1 }] }],
    ["(0 :> 1 @@ 2 :> <<3>>)", { "0": 1, "2": [3] }],
  ])("%s is read", (text, value) => {
    expect(parseTlaValue(text)).toEqual(value);
  });

  test.each(["<<1", "[a 1]", "1 2", "$"])("%s is invalid", (text) => {
    expect(() => parseTlaValue(text)).toThrow("TLC printed");
  });
});

describe("what TLC prints", () => {
  const read = (...lines: readonly string[]) => readOutput(lines.join("\r\n"));

  test("has verdicts over several lines", () => {
    const output = read(
      "Computing initial states...",
      '<< "verdict",',
      '   1, 7, "MISMATCH",',
      '   << <<"sent", {"}>>"}, {}>> >>,',
      "   <<>> >>",
      "9 states generated, 8 distinct states found, 0 states left on queue.",
    );
    expect(output.verdicts).toEqual([
      { trace: 1, position: 7, kind: "MISMATCH", findings: [["sent", ["}>>"], []]], decisions: [] },
    ]);
    expect(output.distinctStates).toBe(8);
    expect(output.errors).toEqual([]);
  });

  test("has the beginning of an error", () => {
    const output = read("Parsing", "Error: nothing", ...Array.from({ length: 50 }, () => "more"));
    expect(output.errors).toHaveLength(12);
    expect(output.errors[0]).toBe("Error: nothing");
  });

  test("has verdicts of this form only", () => {
    expect(() => read('<<"verdict", 1>>')).toThrow("another form");
  });
});
