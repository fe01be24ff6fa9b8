/** Naturals and Integers, with TLC's 32 bits. */

import { kindOf } from "./compare.ts";
import { EvaluationError } from "./errors.ts";
import { show } from "./show.ts";
import type { Value } from "./values.ts";

/** An operand of an operator of integers. */
export function integer(value: Value, operator: string): number {
  if (typeof value === "number") return value;
  throw new EvaluationError(
    `An argument of ${operator} should be an integer, but instead it is:\n${show(value)}`,
    { reason: { code: "notInteger", operator, found: kindOf(value) } },
  );
}

/** The result if it fits in 32 bits. The other parameters are for the message. */
function inRange(result: number, a: number, operator: string, b: number): number {
  if (result === (result | 0)) return result;
  throw new EvaluationError(`Overflow when computing ${a}${operator}${b}`);
}

export function add(a: Value, b: Value): number {
  if (typeof a === "number" && typeof b === "number") {
    const sum = a + b;
    // `| 0` cuts a number to 32 bits, which is the range of TLC.
    if (sum === (sum | 0)) return sum;
  }
  return inRange(integer(a, "+") + integer(b, "+"), Number(a), "+", Number(b));
}

export function subtract(a: Value, b: Value): number {
  const left = integer(a, "-");
  const right = integer(b, "-");
  return inRange(left - right, left, "-", right);
}

export function multiply(a: Value, b: Value): number {
  const left = integer(a, "*");
  const right = integer(b, "*");
  const result = left * right;
  // JavaScript gives -0 for `0 * -1`, and TLA+ has only one zero.
  return inRange(result === 0 ? 0 : result, left, "*", right);
}

export function negate(a: Value): number {
  const operand = integer(a, "-.");
  return operand === 0 ? 0 : inRange(-operand, 0, "-", operand);
}

export function divide(a: Value, b: Value): number {
  const left = integer(a, "\\div");
  const right = integer(b, "\\div");
  if (right === 0) throw new EvaluationError("The second argument of \\div is 0.");
  // `+ 0` turns -0 into 0.
  return inRange(Math.floor(left / right) + 0, left, "\\div", right);
}

export function modulo(a: Value, b: Value): number {
  const left = integer(a, "%");
  const right = integer(b, "%");
  if (right <= 0) {
    throw new EvaluationError(
      `The second argument of % should be a positive number, but instead it is:\n${right}`,
    );
  }
  // JavaScript's `%` is negative for a negative left side, and that of TLA+ never is.
  return ((left % right) + right) % right;
}

export function power(a: Value, b: Value): number {
  const left = integer(a, "^");
  const right = integer(b, "^");
  if (right < 0)
    throw new EvaluationError(
      `The second argument of ^ should be a natural number, but instead it is:\n${right}`,
    );
  if (left === 0 && right === 0) throw new EvaluationError("0^0 is undefined.");
  // A power of floating-point numbers may be off in its last digit.
  return inRange(Math.round(left ** right), left, "^", right);
}

export function less(a: Value, b: Value): boolean {
  return integer(a, "<") < integer(b, "<");
}

export function lessOrEqual(a: Value, b: Value): boolean {
  return integer(a, "\\leq") <= integer(b, "\\leq");
}

export function greater(a: Value, b: Value): boolean {
  return integer(a, ">") > integer(b, ">");
}

export function greaterOrEqual(a: Value, b: Value): boolean {
  return integer(a, "\\geq") >= integer(b, "\\geq");
}
