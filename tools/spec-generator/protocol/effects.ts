/** What an action reads, writes and sends, and which rules it uses, through all its operators. */
import type { Argument, Id, SpecTree } from "../../../src/tla/compiler/tree.ts";
import { type Application, parts } from "../../../src/tla/compiler/tree.ts";
import {
  appliedIn,
  armsOf,
  operandsOf,
  textOf,
  variableIn,
} from "../../../src/tla/declared/syntax.ts";

export interface Effects {
  /** The variables that the action depends on. */
  readonly reads: ReadonlySet<Id>;
  /** The variables that it may change. */
  readonly writes: ReadonlySet<Id>;
  /** The definitions of the rules that it uses. */
  readonly rules: ReadonlySet<Id>;
  /** The types of the messages that it may send. */
  readonly sends: ReadonlySet<string>;
}

/**
 * What the conjuncts of an action do together.
 *
 * @param rules the definitions that are rules
 */
export function effectsOf(
  conjuncts: readonly Argument[],
  spec: SpecTree,
  rules: ReadonlySet<Id>,
): Effects {
  const walk = new EffectsWalk(spec, rules);
  for (const conjunct of conjuncts) walk.visit(conjunct);
  return walk;
}

/**
 * Where an expression stands. A field that is absent or null means that there is no such variable.
 */
interface Position {
  /**
   * The variable whose next value it is. If the expression is that variable itself, it stays
   * unchanged, and that is not a read.
   */
  readonly target?: Id | null;
  /** The variable for whose part `@` stands. */
  readonly at?: Id | null;
}

class EffectsWalk implements Effects {
  readonly reads = new Set<Id>();
  readonly writes = new Set<Id>();
  readonly rules = new Set<Id>();
  readonly sends = new Set<string>();
  readonly #spec: SpecTree;
  /** The definitions that are rules. `rules` has those that the walk has met. */
  readonly #allRules: ReadonlySet<Id>;
  readonly #visited = new Set<string>();

  constructor(spec: SpecTree, rules: ReadonlySet<Id>) {
    this.#spec = spec;
    this.#allRules = rules;
  }

  /** Adds the effects of an expression. */
  visit(expression: Argument | undefined, { target = null, at = null }: Position = {}): void {
    if (expression === undefined) return;
    // `@` reads the variable of its EXCEPT, unless it only passes that variable's old value on.
    if (expression.kind === "at" && at !== null && at !== target) this.reads.add(at);
    if (expression.kind === "let") this.visit(expression.body, { target, at });
    if (expression.kind === "operator" && expression.operator.kind === "definition") {
      // An operator that is passed as an operand. Where its result goes is not known.
      this.#definition(expression.operator.id, null);
    }
    if (expression.kind !== "apply") return;
    const variable = variableIn(expression, this.#spec);
    if (variable !== null && variable !== target) this.reads.add(variable);
    const { operator, operands } = expression;
    if (operator.kind === "builtin") {
      this.#builtin(expression, operator.name, { target, at });
      return;
    }
    // The body gives the value, so it keeps the target. An operand may be used in any way, so a
    // variable in it counts as read.
    if (operator.kind === "definition") this.#definition(operator.id, target);
    for (const operand of operands) this.visit(operand, { at });
  }

  #definition(id: Id, target: Id | null): void {
    const definition = this.#spec.definitions.get(id);
    const isRule = this.#allRules.has(id);
    if (isRule) this.rules.add(id);
    // A rule may be forgotten, so its result counts as a read even if it is the old value.
    const result = isRule ? null : target;
    const key = `${id}/${result}`;
    if (definition === undefined || this.#visited.has(key)) return;
    this.#visited.add(key);
    this.visit(definition.body, { target: result });
  }

  /**
   * `x' = e` writes x, and a record with a `type` is a message. The target is passed on only to the
   * operands that give the value.
   */
  #builtin(expression: Application, name: string, { target, at }: Required<Position>): void {
    const { operands } = expression;
    const [first, second, third] = operands;
    switch (name) {
      case "'":
      case "UNCHANGED":
        return;
      case "=":
      case "\\in": {
        const written = variableIn(operandsOf(first, "'")?.[0], this.#spec);
        if (written === null || second === undefined) break;
        this.writes.add(written);
        this.visit(second, { target: written });
        return;
      }
      case "$FcnApply":
        this.visit(first, { target, at });
        this.visit(second, { at });
        return;
      case "$IfThenElse":
        // A primed condition depends on what the step assigns, and those reads are counted there.
        if (first !== undefined && !isPrimed(first)) this.visit(first, { at });
        this.visit(second, { target, at });
        this.visit(third, { target, at });
        return;
      case "$Case":
        for (const [condition, result] of armsOf(expression)) {
          this.visit(condition, { at });
          this.visit(result, { target, at });
        }
        return;
      case "$Except":
        this.#except(operands, target);
        return;
      case "$RcdConstructor": {
        const pairs = operands.map((pair) => operandsOf(pair, "$Pair") ?? []);
        const type = pairs.find(([field]) => textOf(field, this.#spec) === "type")?.[1];
        const message = textOf(type, this.#spec);
        if (message !== null) this.sends.add(message);
        break;
      }
    }
    for (const part of parts(expression)) this.visit(part, { at });
  }

  /** The new value of a part has the same target as the whole. So `![s] = @` reads nothing. */
  #except([base, ...changes]: readonly Argument[], target: Id | null): void {
    this.visit(base, { target });
    const variable = variableIn(base, this.#spec);
    for (const change of changes) {
      const [path, value] = operandsOf(change, "$Pair") ?? [];
      this.visit(path);
      this.visit(value, { target, at: variable });
    }
  }
}

/** Whether an expression has a prime, not counting the definitions that it uses. */
function isPrimed(expression: Argument): boolean {
  return operandsOf(expression, "'") !== null || parts(expression).some(isPrimed);
}

/** The type of message that an action handles, by its conjunct `m.type = ...`; null for none. */
export function receivedBy(action: Argument, spec: SpecTree): string | null {
  const conjuncts = operandsOf(action, "$ConjList", "\\land");
  if (conjuncts !== null) {
    return conjuncts.map((each) => receivedBy(each, spec)).find((type) => type !== null) ?? null;
  }
  const [left, right] = operandsOf(action, "=") ?? [];
  if (textOf(operandsOf(left, "$RcdSelect")?.[1], spec) === "type") return textOf(right, spec);
  const definition = appliedIn(action, spec);
  return definition === null ? null : receivedBy(definition.body, spec);
}
