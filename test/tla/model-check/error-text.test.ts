import { expect, test } from "vitest";
import { parserErrorText, plainErrorText } from "../../../src/tla/model-check/error-text.ts";
import { TlcReportBuilder } from "../../../src/tla/model-check/tlc-report.ts";

test("an evaluation error is reported in plain words, with its location", () => {
  const output = `TLC threw an unexpected exception.
This was probably caused by an error in the spec or model.
See the User Output or TLC Console for clues to what happened.
The exception was a java.lang.RuntimeException
: @!@!@STARTMSG 2154:0 @!@!@
Attempted to apply the operator overridden by the Java method
public static tlc2.value.impl.IntValue tlc2.module.Naturals.Plus(tlc2.value.impl.IntValue,tlc2.value.impl.IntValue),
but it produced the following error:
Cannot cast tlc2.value.impl.StringValue to tlc2.value.impl.IntValue
The error occurred when TLC was evaluating the nested
expressions at the following positions:
0. Line 8, column 8 to line 8, column 37 in Counter
1. Line 8, column 13 to line 8, column 21 in Counter`;
  expect(plainErrorText(output)).toBe(
    "It has a string where a number is needed.\nThe expression is at Counter.tla, line 8, column 13.",
  );
});

test("a missing module is named, with the module that imports it", () => {
  const output = `Unknown location
Cannot find source file for module Naturls imported in module Counter.`;
  expect(parserErrorText(output)).toMatch(
    /^Counter\.tla names the module Naturls, and there is no/,
  );
});

test("a precedence conflict says to add parentheses", () => {
  const output = String.raw`***Parse Error***

  Precedence conflict between ops \land in block line 4, col 15 to line 4, col 16 of module P and \lor.

Fatal errors while parsing TLA+ spec in file P`;
  expect(parserErrorText(output)).toMatch(/P\.tla, line 4, column 15 .* Add parentheses/);
  expect(parserErrorText("Unknown operator: `y'.")).not.toContain("parentheses");
});

test.each([
  ["on a line of its own", ""],
  ["after other text", "The exception was a java.lang.RuntimeException\n: "],
  ["after text that is kept", "In the initial state: "],
])("a message inside another, %s, is reported without TLC's markers", (_, before) => {
  const printed: string[] = [];
  const builder = new TlcReportBuilder({ onPrint: (line) => printed.push(line) });
  builder.onText(`@!@!@STARTMSG 2185:0 @!@!@
Starting...
@!@!@ENDMSG 2185 @!@!@
@!@!@STARTMSG 1000:1 @!@!@
${before}@!@!@STARTMSG 2154:0 @!@!@
Cannot cast tlc2.value.impl.StringValue to tlc2.value.impl.IntValue
@!@!@ENDMSG 2154 @!@!@
@!@!@ENDMSG 1000 @!@!@
`);
  const { result, problem } = builder.report(255);
  expect(result).toBe("error");
  expect(problem).toContain("It has a string where a number is needed.");
  expect(problem).not.toContain("@!@!@");
  expect(printed).toEqual([]);
});
