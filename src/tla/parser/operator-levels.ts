/** The levels of the built-in operators, and the levels that their operands may have. */
import type { Application, Argument } from "../compiler/tree.ts";
import type { SourceLocation } from "../engine/errors.ts";
import { mistake } from "./mistake.ts";

export type Level = number;
export const [CONSTANT, STATE, ACTION, TEMPORAL] = [0, 1, 2, 3];

/** The operators with a level of their own: that level, and the limit of each operand. */
const FIXED: ReadonlyMap<string, readonly [Level, ...Level[]]> = new Map([
  ["'", [ACTION, STATE]],
  ["UNCHANGED", [ACTION, STATE]],
  ["ENABLED", [STATE, ACTION]],
  ["\\cdot", [ACTION, ACTION, ACTION]],
  ["$SquareAct", [ACTION, ACTION, STATE]],
  ["$AngleAct", [ACTION, ACTION, STATE]],
  ["$WF", [TEMPORAL, STATE, ACTION]],
  ["$SF", [TEMPORAL, STATE, ACTION]],
  ["[]", [TEMPORAL, TEMPORAL]],
  ["<>", [TEMPORAL, TEMPORAL]],
  ["~>", [TEMPORAL, TEMPORAL, TEMPORAL]],
  ["-+->", [TEMPORAL, TEMPORAL, TEMPORAL]],
  ["$TemporalExists", [TEMPORAL, TEMPORAL]],
  ["$TemporalForall", [TEMPORAL, TEMPORAL]],
]);

/** Whether the operator looks at other states, as a prime or ENABLED does. */
export function hasOwnLevel(name: string): boolean {
  return FIXED.has(name);
}

const CONNECTIVES = new Set(String.raw`\land \lor => \equiv $ConjList $DisjList`.split(" "));

/** The other operators whose operands may be temporal. */
const TAKE_TEMPORAL = new Set([
  ...CONNECTIVES,
  ...String.raw`\lnot $IfThenElse $Case $Pair $RcdConstructor $FcnConstructor`.split(" "),
  ..."$BoundedExists $BoundedForall $UnboundedExists $UnboundedForall".split(" "),
  ..."$NonRecursiveFcnSpec $RecursiveFcnSpec".split(" "),
]);

/**
 * The level of an application, from those of its operands and of the sets of its bound variables.
 *
 * @throws MistakeError if one of them is too high
 */
export function levelOfBuiltin(
  name: string,
  operands: readonly Level[],
  sets: readonly Level[],
  place: SourceLocation,
): Level {
  // `own` is undefined for an operator that takes its level from its operands.
  const [own, ...limits] = FIXED.get(name) ?? [];
  const usual = TAKE_TEMPORAL.has(name) ? TEMPORAL : ACTION;
  const tooHigh = operands.find((level, i) => level > (limits[i] ?? usual));
  // An action is too high only where the limit is a state: under a prime, or as a subscript.
  if (tooHigh === ACTION) {
    mistake(
      place,
      "An expression that has a prime already cannot be primed, unchanged or a subscript.",
      "Remove one prime. UNCHANGED x means x' = x.",
    );
  }
  if (tooHigh === TEMPORAL || sets.includes(TEMPORAL))
    mistake(place, "A temporal formula is used as a value or as an action.");
  return own ?? [...operands, ...sets].reduce((a, b) => Math.max(a, b), CONSTANT);
}

function isBuiltin(argument: Argument | undefined, name: string): boolean {
  const operator = argument?.kind === "apply" ? argument.operator : null;
  return operator?.kind === "builtin" && operator.name === name;
}

/**
 * An action is part of a temporal formula only as `[][A]_v` or `<><<A>>_v`.
 *
 * @param levels the level of each operand
 * @param sets the level of each set that a bound variable ranges over
 */
export function checkTemporalForm(
  name: string,
  { operands: [first], place }: Application,
  levels: readonly Level[],
  sets: readonly Level[],
): void {
  const hasAction = levels.includes(ACTION);
  if (name === "[]" && hasAction && !isBuiltin(first, "$SquareAct"))
    mistake(place, "[] is followed by an action without a subscript.", "Write [][Next]_vars.");
  if (name === "<>" && hasAction && !isBuiltin(first, "$AngleAct"))
    mistake(place, "<> is followed by an action without a subscript.", "Write <><<Next>>_vars.");
  const isTemporalOperator = name === "~>" || name === "-+->" || name.startsWith("$Temporal");
  // Any other operator is temporal only through an operand. A connective then must have no action
  // among its operands, and a quantifier none among its sets.
  const isMixed = isTemporalOperator
    ? hasAction
    : levels.includes(TEMPORAL) && (CONNECTIVES.has(name) ? hasAction : sets.includes(ACTION));
  if (isMixed) {
    const advice = "Write an action as [][Next]_vars or as <><<Next>>_vars.";
    mistake(place, "A temporal formula cannot have a plain action as a part.", advice);
  }
}
