/**
 * The invariants that a loop gets without a comment, if it counts a variable up or down by one:
 *
 * - The counter has not gone back beyond its first value.
 * - The loop's condition held at each value that the counter has passed.
 *
 * The syntax only proposes them. Each turn must be proved to keep them, like a written invariant.
 */
import { ts } from "ts-morph";
import { isTruthy } from "./equality.ts";
import {
  and,
  type Direction,
  eq,
  implies,
  le,
  lt,
  minus,
  ONE,
  or,
  plus,
  substitute,
  type Term,
  TRUE,
  variable,
} from "./logic.ts";
import { run, termOf, UnsupportedCode } from "./machine.ts";
import type { Scope } from "./scope.ts";
import { forEachShift } from "./searches.ts";
import { isLoop } from "./source.ts";
import { pureTerm } from "./turns.ts";
import type { Cell } from "./values.ts";

/** An assignment to a local variable. `direction` is null unless it adds or subtracts one. */
interface Update {
  readonly name: string;
  readonly direction: Direction | null;
  readonly isNested: boolean;
}

/** Undefined if the node assigns to no local variable. */
export function readUpdate(node: ts.Node): Omit<Update, "isNested"> | undefined {
  const K = ts.SyntaxKind;
  if (ts.isPostfixUnaryExpression(node) || ts.isPrefixUnaryExpression(node)) {
    const { operator, operand } = node;
    if (operator !== K.PlusPlusToken && operator !== K.MinusMinusToken) return undefined;
    const direction = operator === K.PlusPlusToken ? "up" : "down";
    return ts.isIdentifier(operand) ? { name: operand.text, direction } : undefined;
  }
  if (!ts.isBinaryExpression(node) || !ts.isIdentifier(node.left)) return undefined;
  const name = node.left.text;
  const operator = node.operatorToken.getText();
  if (!["=", "+=", "-="].includes(operator)) return undefined;
  const change = `${operator} ${node.right.getText()}`;
  if (change === "+= 1" || change === `= ${name} + 1`) return { name, direction: "up" };
  if (change === "-= 1" || change === `= ${name} - 1`) return { name, direction: "down" };
  return { name, direction: null };
}

/**
 * The assignments to variables that outlive a turn. This goes by names, so it misses an outer
 * variable that has a namesake in the loop, or that only a called function assigns. That is safe:
 * `changingOnly` in `byInvariant` rejects the write.
 */
export function listUpdates(loop: ts.IterationStatement): Update[] {
  const updates: Update[] = [];
  const declared = new Set<string>();
  const walk = (node: ts.Node, isNested: boolean): void => {
    const update = readUpdate(node);
    if (update !== undefined) updates.push({ ...update, isNested });
    if (ts.isVariableDeclaration(node)) declared.add(node.name.getText());
    node.forEachChild((part) => walk(part, isNested || isLoop(node)));
  };
  // The variables in the head of a counting loop outlive a turn.
  loop.forEachChild((part) => {
    if (!ts.isForStatement(loop) || part !== loop.initializer) walk(part, false);
  });
  return updates.filter(({ name }) => !declared.has(name));
}

/** The variables that a loop changes at one place, and by one. */
export function listCounters(loop: ts.IterationStatement) {
  const updates = listUpdates(loop);
  return updates.flatMap(({ name, direction, isNested }) => {
    const isAlone = updates.filter((each) => each.name === name).length === 1;
    return direction !== null && isAlone && !isNested ? { name, direction } : [];
  });
}

/** One counter of a loop that is about to begin. */
export class Counter {
  readonly name: string;
  readonly #direction: Direction;
  readonly #cell: Cell;
  readonly #first: Term;
  readonly #any = variable("Int");
  /** The loop's condition where the counter is `#any`. */
  readonly #condition: Term;

  /** @param condition undefined if it reads another variable that the loop changes */
  constructor(name: string, direction: Direction, scope: Scope, condition?: ts.Expression) {
    this.name = name;
    this.#direction = direction;
    this.#cell = scope.find(name);
    this.#first = this.value;
    this.#condition = condition === undefined ? TRUE : this.#translate(condition, scope);
  }

  get value(): Term {
    return termOf("Int", this.#cell.value);
  }

  /**
   * The condition as a formula, or TRUE if it has none. Any formula would be sound, because
   * `isStepFrom` demands it of each turn. So this trial leaves no obligation and no assumption.
   */
  #translate(condition: ts.Expression, scope: Scope): Term {
    const before = { ...run };
    const { value } = this.#cell;
    Object.assign(run, { obligations: [], taken: [], trail: [], called: new Set() });
    this.#cell.value = this.#any;
    try {
      const formula = pureTerm(this.#any, TRUE, () => isTruthy(scope.evaluate(condition)));
      // An unknown, such as the result of a contract, would be another one in the turn.
      return run.unknowns === before.unknowns && run.given === before.given ? formula : TRUE;
    } catch (error) {
      if (error instanceof UnsupportedCode) return TRUE;
      throw error;
    } finally {
      this.#cell.value = value;
      Object.assign(run, before, { unknowns: run.unknowns });
    }
  }

  /** The invariant, of the counter's present value. It is true of the first value. */
  listFacts(): Term[] {
    const [first, now] = [this.#first, this.value];
    const isUp = this.#direction === "up";
    const isPassed = (k: Term) =>
      isUp ? and(le(first, k), lt(k, now)) : and(lt(now, k), le(k, first));
    const heldIfPassed = (k: Term) => implies(isPassed(k), this.#heldAt(k));
    return [
      isUp ? le(first, now) : le(now, first),
      ...forEachShift(this.#any, this.#condition, heldIfPassed),
      // These follow, but z3 would not think of them.
      heldIfPassed(isUp ? minus(now, ONE) : plus(now, ONE)),
      heldIfPassed(first),
    ];
  }

  /** That a turn has left the counter, or has passed just the value `before`. So it keeps the invariant. */
  isStepFrom(before: Term): Term {
    const next = this.#direction === "up" ? plus(before, ONE) : minus(before, ONE);
    return or(eq(this.value, before), and(eq(this.value, next), this.#heldAt(before)));
  }

  #heldAt(value: Term): Term {
    return substitute(this.#condition, this.#any, value);
  }
}

/** In which directions the conjuncts of a condition stop a counter. `n > 0` stops it on its way down. */
function listStops(condition: ts.Expression, name: string): Direction[] {
  if (ts.isParenthesizedExpression(condition)) return listStops(condition.expression, name);
  if (!ts.isBinaryExpression(condition)) return [];
  const { left, right, operatorToken } = condition;
  const operator = operatorToken.getText();
  if (operator === "&&") return [...listStops(left, name), ...listStops(right, name)];
  if (!/^[<>]=?$/.test(operator)) return [];

  const isCounter = (side: ts.Expression) => side.getText().replace(/ [+-] \d+$/, "") === name;
  const [lower, upper] = operator.startsWith("<") ? [left, right] : [right, left];
  if (isCounter(lower)) return ["up"];
  return isCounter(upper) ? ["down"] : [];
}

/** Whether the only counter of a loop moves away from each of its bounds, so that it never ends. */
export function countsAwayFromBound(
  loop: ts.IterationStatement,
  condition: ts.Expression,
): boolean {
  const [counter, other] = listCounters(loop);
  if (counter === undefined || other !== undefined) return false;
  const stops = listStops(condition, counter.name);
  return stops.length > 0 && !stops.includes(counter.direction);
}

/** The counters of a loop, with their first values. Call it just before the first turn. */
export function beginCounters(
  loop: ts.IterationStatement,
  condition: ts.Expression | undefined,
  scope: Scope,
): Counter[] {
  const read = condition?.getText().match(/\w+/g) ?? [];
  const changed = listUpdates(loop).filter(({ name }) => read.some((word) => word === name));
  return listCounters(loop).map(({ name, direction }) => {
    const isOwn = changed.length > 0 && changed.every((each) => each.name === name);
    return new Counter(name, direction, scope, isOwn ? condition : undefined);
  });
}
