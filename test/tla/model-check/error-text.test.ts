import { expect, test } from "vitest";
import { parserErrorText, plainErrorText } from "../../../src/tla/model-check/error-text.ts";

test("an expression without a value is told in words, with its place", () => {
  const said = `TLC threw an unexpected exception.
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
  expect(plainErrorText(said)).toBe(
    "It has a string where a number is needed.\nThe expression is at Counter.tla, line 8, column 13.",
  );
});

test("a module that is not found is named, and who names it", () => {
  const said = `Unknown location
Cannot find source file for module Naturls imported in module Counter.`;
  expect(parserErrorText(said)).toMatch(/^Counter\.tla names the module Naturls, and there is no/);
});
