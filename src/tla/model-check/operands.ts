/** `WF_vars(A)` and `ENABLED A` speak about an action, but add none of its steps to a model. */
import { splitTokens, type Unit } from "../edits/outline.ts";
import type { Modules, Uses } from "../edits/uses.ts";

export const FAIRNESS = ["WF_", "SF_"];

const OPENS = /^(\(|\[|\{|<<|LET|IF)$/;
const CLOSES = /^(\)|\]_?|\}|>>_?|IN|ELSE)$/;
const JUNCTION = /^(\/\\|\\\/|\\land|\\lor|∧|∨)$/;
const SEPARATOR = /^(,|==|THEN|->)$/;
const QUANTIFIER = /^(\\[AE]|∀|∃)$/;

/** Returns a function that gives the words of a unit, without the operands of these operators. */
export function skipOperands(operators: readonly string[], modules: Modules, uses: Uses) {
  const known = new Map<Unit, readonly string[]>();

  function listWords(unit: Unit): readonly string[] {
    const cached = known.get(unit);
    if (cached !== undefined) return cached;
    // A recursive definition meets itself.
    known.set(unit, unit.words);

    const words = joinSymbols(unit.words);
    const kept = [...words];
    for (const [at, word] of words.entries()) {
      if (operators.includes(word)) kept.fill("", at, findOperandEnd(words, at));
      const called = uses.scope(unit.module).get(word);
      if (called === undefined || words[at + 1] !== "(") continue;

      // With `Fair(A) == WF_vars(A)`, the argument of Fair is an operand too.
      const inner = listWords(called);
      let start = at + 2;
      for (const parameter of inner.includes("") ? listParameters(called, modules) : []) {
        const end = findEnd(words, start);
        if (!inner.includes(parameter)) kept.fill("", start, end);
        start = end + 1;
      }
    }
    if (kept.includes("")) skipUnusedLets(words, kept);
    known.set(unit, kept);
    return kept;
  }

  return (unit: Unit) => listWords(unit).filter((word) => word !== "");
}

/** The outline splits these symbols into their characters. */
function joinSymbols(words: readonly string[]): string[] {
  const join = (symbol: string) => symbol.replace("\n", "");
  return words
    .join("\n")
    .replace(/^(<\n<|[>=-]\n>)$/gm, join)
    .split("\n");
}

/** Where the expression ends that begins at `start`. */
function findEnd(words: readonly string[], start: number, endsAtJunction = false): number {
  let depth = 0;
  let isBinding = false;
  for (let at = start; at < words.length; at += 1) {
    const word = words[at] ?? "";
    if (OPENS.test(word)) depth += 1;
    if (CLOSES.test(word)) depth -= 1;
    if (depth < 0) return at;
    if (depth > 0) continue;

    if (QUANTIFIER.test(word) || word === ":") isBinding = word !== ":";
    if (isBinding || at === start) continue;
    if (SEPARATOR.test(word)) return at;
    if (endsAtJunction && (JUNCTION.test(word) || word === "=>")) return at;
  }
  return words.length;
}

/** A quantifier reaches as far as it can. But inside a list, each junction may begin the next item. */
function findOperandEnd(words: readonly string[], operator: number): number {
  const first = words[operator + 1] ?? "";
  const isOpenEnded = QUANTIFIER.test(first) || JUNCTION.test(first);
  const mayBeInList = words.slice(0, operator).some((word) => JUNCTION.test(word));
  return findEnd(words, operator + 1, !isOpenEnded || mayBeInList);
}

/** In `LET A == … IN WF_vars(A)`, the text of A is an operand too. */
function skipUnusedLets(words: readonly string[], kept: string[]): void {
  for (let at = words.length - 1; at > 0; at -= 1) {
    if (words[at] !== "==") continue;
    const head = words[at - 1] === ")" ? words.lastIndexOf("(", at) - 1 : at - 1;
    const name = words[head] ?? "";
    const end = findEnd(words, at + 1);
    if (words.includes(name, end) && !kept.includes(name, end)) kept.fill("", at, end);
  }
}

function listParameters({ module, name, line }: Unit, modules: Modules): string[] {
  const words = splitTokens(modules.get(module)?.text ?? "")
    .filter((token) => token.line >= line)
    .map(({ text }) => text);
  const head = words.indexOf(name);
  return words.slice(head + 1, words.indexOf("==", head)).filter((word) => /[a-z]/i.test(word));
}
