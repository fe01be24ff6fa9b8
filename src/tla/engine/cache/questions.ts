/** What cached code can ask about a bag or a set, without depending on all of it. */
import { EvaluationError, RefusedError } from "../errors.ts";
import { domain } from "../functions.ts";
import type { Keys } from "../numbered/keys.ts";
import { SET } from "../numbered/kinds.ts";
import { FALSE, NONE, type Numbering, TRUE } from "../numbered/numbering.ts";
import { Cardinality, isIn } from "../sets.ts";
import type { Value } from "../values.ts";

/** `operand \in DOMAIN whole`. */
export const HAS_KEY = 1;
/** `operand \in whole`. */
export const HAS_MEMBER = 2;
/** `Cardinality(DOMAIN whole)`. It ignores its operand. */
export const KEY_COUNT = 3;
/** `Cardinality(whole)`. It ignores its operand. */
export const MEMBER_COUNT = 4;

export type Question = typeof HAS_KEY | typeof HAS_MEMBER | typeof KEY_COUNT | typeof MEMBER_COUNT;

function isAboutKeys(question: Question): boolean {
  return question === HAS_KEY || question === KEY_COUNT;
}

function isCount(question: Question): boolean {
  return question === KEY_COUNT || question === MEMBER_COUNT;
}

/** The answer, as the plain code gives it. */
export function answerOf(question: Question, whole: Value, operand: Value): Value {
  const set = isAboutKeys(question) ? domain(whole) : whole;
  return isCount(question) ? Cardinality(set) : isIn(operand, set);
}

/** `answerOf` on numbers. It is `NONE` in place of an error, and for a lazy function or set. */
export function numberOfAnswer(
  numbering: Numbering,
  keys: Keys,
  question: Question,
  whole: number,
  operand: number,
): number {
  const { words, starts } = numbering.rows;
  const kind = words[starts[whole] as number] as number;
  if (whole === NONE || (isAboutKeys(question) ? kind < 0 : kind !== SET)) return NONE;
  if (isCount(question))
    return numbering.numberOf((starts[whole + 1] as number) - (starts[whole] as number) - 1);
  const row = isAboutKeys(question) ? kind : whole;
  try {
    const isFound = keys.canSearch(row, operand)
      ? keys.find(row, operand) >= 0
      : answerOf(question, numbering.valueOf(whole), numbering.valueOf(operand));
    return isFound ? TRUE : FALSE;
  } catch (error) {
    // The site's code then reads the whole variable, and meets the error itself.
    if (error instanceof EvaluationError || error instanceof RefusedError) return NONE;
    throw error;
  }
}
