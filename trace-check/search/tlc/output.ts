/** Reads what TLC prints. */
import { type PrintedValue, parseValue } from "../../../src/tla/engine/printed-value.ts";
import { EngineError, type Value } from "../steps/engine.ts";
import { list } from "../steps/plain-values.ts";
import type { Rejection } from "../steps/verdict.ts";

/** A long value continues on lines that are indented. */
const VERDICT = /^<<\s*"verdict".*(\r?\n .*)*/gm;
const MAX_ERROR_LINES = 12;

export type TlcOutput = ReturnType<typeof readOutput>;

/**
 * Finds the verdicts, the errors and the number of states in TLC's output.
 *
 * @throws EngineError for a verdict that cannot be read
 */
export function readOutput(text: string) {
  const states = [...text.matchAll(/^\d+ states generated, (\d+) distinct states/gm)].at(-1)?.[1];
  return {
    // TLC takes a step once for each true disjunct, and prints its verdict each time.
    verdicts: [...new Set(text.match(VERDICT))].map(verdictOf),
    errors: /^Error:.*/ms.exec(text)?.[0].split(/\r?\n/, MAX_ERROR_LINES) ?? [],
    /** Undefined if TLC has not finished. */
    distinctStates: states === undefined ? undefined : Number(states),
    /** The CPU time of the whole process. It needs the feed "file" and -Dlockstep.cpuTime=true. */
    cpuMilliseconds: Number(/^CPU time (\d+)/m.exec(text)?.[1]),
  };
}

/** Parses a verdict. It has the numbers of its trace and of its event, both from 1. */
function verdictOf(
  text: string,
): Rejection & { readonly trace: number; readonly position: number } {
  const [, trace, position, kind, found, decided] = list(parseTlaValue(text));
  if (typeof trace !== "number" || typeof position !== "number" || !Array.isArray(decided))
    throw new EngineError(`TLC printed a verdict of another form: ${text}`);
  return {
    trace,
    position,
    kind: `${kind}`,
    findings: list(found).map(list),
    decisions: decided.map(list),
  };
}

/**
 * Parses a value as TLC prints it. A set becomes an array, and a function an object.
 *
 * @throws EngineError if the text is not a value
 */
export function parseTlaValue(text: string): Value {
  const plain = (value: PrintedValue): Value => {
    if ("items" in value) return value.items.map(plain);
    if (value.kind === "atom")
      return JSON.parse(value.text.replace(/^[A-Z]+$/, (it) => it.toLowerCase()));
    return Object.fromEntries(
      [...value.parts].map(([key, part]) => [key.replaceAll('"', ""), plain(part)]),
    );
  };
  try {
    return plain(parseValue(text));
  } catch {
    throw new EngineError(`TLC printed a value that cannot be read: ${text}`);
  }
}
