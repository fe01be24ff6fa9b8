/**
 * Compiles the formulas that generate states: Init and the next-state action. They are evaluated
 * from left to right, as in TLC. The first conjunct about a variable (`x' = e`, `x' \in S`) assigns
 * it, and a later one tests it. If the state already has values, the whole formula only tests them.
 * That is how a step of a trace is checked.
 *
 * The generated code is a search that backtracks. A formula becomes statements that run the rest of
 * the action once for each way in which the formula is true. In outline,
 * `x' \in S /\ (y' = 1 \/ y' = 2)` becomes:
 *
 *     for (const each of S) {
 *       after.x = each;
 *       after.y = 1; emit(after); after.y = undefined;
 *       after.y = 2; emit(after); after.y = undefined;
 *     }
 *     after.x = undefined;
 *
 * - `then` (a `Then`) gives the text of that rest. It runs in the compiler, not in the search.
 * - To *split* a formula is to compile it in this way. A formula that is not split is a *guard*: one
 *   `if` around the rest (conjuncts.ts).
 * - A guard runs the rest at most once, but a split `A \/ B` runs it twice if both are true. So the
 *   number of generated states is TLC's only if the same formulas are split.
 * - `extent` (an `Extent`) says whether the step still needs the name of its action.
 *
 * assignments.ts writes the assignments, and action-calls.ts the calls of definitions.
 */
import { showLocation } from "../engine/errors.ts";
import { ActionCalls, type Extent, type WriteFormula } from "./action-calls.ts";
import { Assigned } from "./assigned.ts";
import { Assignments, unchangedFormula } from "./assignments.ts";
import { armsOf } from "./builtins.ts";
import type { Code } from "./code.ts";
import { Conjuncts, type TextAt, type Then } from "./conjuncts.ts";
import { bindDefinitions } from "./lets.ts";
import { type Form, formOf } from "./operators.ts";
import { indent } from "./output.ts";
import { boundVariables, laterBounds } from "./quantifiers.ts";
import { recordCall } from "./recorded-calls.ts";
import { carryOperands } from "./references.ts";
import { isRigid, mayAssign } from "./rigidity.ts";
import { type Context, type Formula, substitutionOf, usedIn } from "./scope.ts";
import {
  type Application,
  type Argument,
  applied,
  type LetExpression,
  operandAt,
  unsupported,
} from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** In characters. Longer code is not repeated in each branch, and becomes a function. */
const MAX_REPEATED_LENGTH = 60;

/** The forms that split a formula into several actions. */
const BRANCHING: ReadonlySet<Form | null> = new Set(["or", "exists", "square", "angle"]);

export class Actions {
  readonly #writer: ExpressionWriter;
  readonly #assignments: Assignments;
  readonly #assigned = new Assigned();
  /** Whether states are generated and counted as TLC counts them. */
  readonly #isExploring: boolean;
  readonly calls: ActionCalls;
  readonly conjuncts: Conjuncts;
  /** See `GenerateOptions`. */
  recordsCalls = false;

  /**
   * @param isExploring true to generate states, false to test given ones. To count states as TLC
   * does, formulas are then split wherever TLC splits them.
   * @param textAt gives the text of a conjunct, for the report when it is false
   */
  constructor(writer: ExpressionWriter, isExploring: boolean, textAt?: TextAt) {
    this.#writer = writer;
    this.#isExploring = isExploring;
    this.conjuncts = new Conjuncts(writer, textAt);
    this.#assignments = new Assignments(writer, this.conjuncts, this.#assigned);
    const write: WriteFormula = (...formula) => this.write(...formula);
    this.calls = new ActionCalls(writer, this.conjuncts, this.#assigned, write);
  }

  /**
   * Statements that run `then` for each way in which a formula can be true.
   *
   * @param extent whether the formula is whole actions, or a part of one
   */
  write(expression: Argument, context: Context, extent: Extent, then: Then): string {
    const argument = substitutionOf(expression, context);
    if (argument !== null) return this.write(argument.expression, argument.context, extent, then);
    if (expression.kind === "let") return this.#let(expression, context, extent, then);
    if (expression.kind === "operator")
      return unsupported("an operator as a formula", expression.place);
    if (expression.kind !== "apply") return this.conjuncts.guard(expression, context, then);
    const { operator, operands } = expression;
    if (operator.kind === "builtin") return this.#builtin(expression, context, extent, then);
    if (operator.kind === "definition") {
      const call = this.calls.write(operator.id, expression, context, extent, then);
      if (!this.recordsCalls) return call;
      return recordCall(this.#writer, operator.id, expression, context, call);
    }
    // What is left is a parameter or a declaration. It may stand for an operator, by an INSTANCE or
    // by an inlined call. Applying that operator may assign variables.
    const substitution = context.instance?.substitutions.get(operator.id);
    const binding =
      substitution?.argument.kind === "operator"
        ? { ...substitution.argument, context: substitution.context }
        : context.bindings.get(operator.id);
    if (binding?.kind === "function")
      return this.calls.guardWithoutAssigning(expression, context, then);
    if (binding?.kind !== "operator") return this.conjuncts.guard(expression, context, then);
    // `Op(a)` is rewritten as a call of the operator that was passed. That operator has its meaning
    // where it was passed, and `a` has its meaning here.
    const inner = usedIn(binding.context, context);
    const carried = carryOperands(this.#writer, operands, { outer: context, inner });
    const passed = { ...expression, operator: binding.operator, operands: carried.operands };
    return this.write(passed, carried.context, extent, then);
  }

  /** The variables of a formula that is only a variable, or nested tuples of them. Otherwise null. */
  variablesIn({ expression, context }: Formula): readonly string[] | null {
    return this.#assignments.variablesIn(expression, context)?.map((each) => each.variable) ?? null;
  }

  #let(expression: LetExpression, context: Context, extent: Extent, then: Then): string {
    const { preparations, inner } = bindDefinitions(this.#writer, expression, context, "states");
    const body = this.write(expression.body, inner, extent, then);
    return [...preparations.map((each) => `${each};`), body].join("\n");
  }

  /**
   * `write` for a built-in operator. A form that is not listed here assigns nothing, and is a
   * guard.
   */
  #builtin(expression: Application, context: Context, extent: Extent, then: Then): string {
    if (extent !== "part" && !context.isInitial && !BRANCHING.has(formOf(expression))) {
      // A formula that does not branch any further is one action, as in TLC.
      const body = () => this.#form(expression, context, "part", then);
      return this.calls.wholeAction(expression, context, extent, body);
    }
    const write = () => this.#form(expression, context, extent, then);
    return this.calls.inner?.withDelegates(expression, context, null, write) ?? write();
  }

  #form(expression: Application, context: Context, extent: Extent, then: Then): string {
    const { operands } = expression;
    switch (formOf(expression)) {
      case "and":
        return this.conjunction(
          operands.map((expression) => ({ expression, context })),
          then,
        );
      case "or":
        return this.#branches(operands.length, then, (next) =>
          operands
            .map((operand) => this.#alternative(() => this.write(operand, context, extent, next)))
            .join("\n"),
        );
      case "implication":
        return this.#implication(expression, context, then);
      case "if":
        return this.#ifThenElse(expression, context, extent, then);
      case "case":
        return this.#case(expression, context, extent, then);
      case "exists":
        return this.#exists(expression, context, extent, then);
      case "forAll":
        return this.#forAll(expression, context, then);
      case "square":
        // [A]_v is A \/ UNCHANGED v.
        return this.#branches(2, then, (next) => {
          const step = this.write(operandAt(expression, 0), context, extent, next);
          const stutter = this.#assignments.unchanged(operandAt(expression, 1), context, next);
          return [step, ...this.calls.labelOf(extent), stutter].join("\n");
        });
      case "angle": {
        // <<A>>_v excludes the steps that leave v unchanged.
        const same = unchangedFormula(operandAt(expression, 1));
        const changed = applied({ kind: "builtin", name: "\\lnot" }, expression.place, [same]);
        return this.write(operandAt(expression, 0), context, extent, () =>
          this.conjuncts.guard(changed, context, then),
        );
      }
      case "equation":
        return this.#assignments.equation(expression, context, then);
      case "member":
        return this.#assignments.membership(expression, context, then);
      case "unchanged":
        return this.#assignments.unchanged(operandAt(expression, 0), context, then);
      default:
        return this.conjuncts.guard(expression, context, then);
    }
  }

  /**
   * Like `write`, for the conjuncts from `index` on. Each is only a part of an action. The later
   * conjuncts are the `then` of the earlier one, so their code is nested in its code.
   */
  conjunction(conjuncts: readonly Formula[], then: Then, index = 0): string {
    const conjunct = conjuncts[index];
    if (conjunct === undefined) return then();
    const rest = () => this.conjunction(conjuncts, then, index + 1);
    const { expression, context } = conjunct;
    const first = (next: Then) =>
      index > 0
        ? this.#writeLaterConjunct(expression, context, next)
        : this.#writeConjunct(expression, context, next);
    return this.#assigned.conjunction(expression.place, first, rest);
  }

  /** Like `write`, for a conjunct that is met while some variable has no next value. */
  #writeConjunct(operand: Argument, context: Context, then: Then): string {
    const { analysis, sites } = this.#writer;
    const split = (next: Then) => this.write(operand, context, "part", next);
    if (sites === null || sites.isCounting || !analysis.hasBranches(operand)) return split(then);
    return mayAssign(analysis, operand, context) ? split(then) : sites.eachWay(split, then);
  }

  /**
   * Like `write`, for a conjunct that is not the first. Once every variable has its value, TLC
   * stops splitting formulas. A disjunction then generates its state once, not once for each true
   * disjunct.
   */
  #writeLaterConjunct(operand: Argument, context: Context, then: Then): string {
    const { analysis, sites } = this.#writer;
    // A guard whose ways are counted began before the state was complete, and assigns nothing.
    if (!this.#isExploring || sites?.isCounting || !analysis.hasBranches(operand))
      return this.write(operand, context, "part", then);
    // Which variables have values depends on the branches that the search took. So the code has the
    // conjunct in both forms, tested and split, and chooses one when it runs.
    const { declaration, call } = this.#following(then);
    const state = context.isInitial ? "now" : "after";
    const isComplete =
      sites === null
        ? analysis.variables.map((each) => `${state}.${each} !== undefined`).join(" && ")
        : "T.isComplete()";
    const truth = this.#writer.truth(operand, context);
    return [
      "{",
      indent(declaration),
      `  if (${isComplete}) {`,
      `    if (${truth}) ${call}`,
      "  } else {",
      indent(indent(this.#writeConjunct(operand, context, () => call))),
      "  }",
      "}",
    ].join("\n");
  }

  /** The rest of an action as a local function: its declaration, and a statement that calls it. */
  #following(then: Then): { readonly declaration: string; readonly call: string } {
    const { output, sites } = this.#writer;
    if (sites !== null) return { declaration: "", call: sites.following(then) };
    const name = output.fresh("following");
    const declaration = `const ${name} = () => {\n${indent(output.block(then))}\n};`;
    return { declaration, call: `${name}();` };
  }

  /** One of several ways in which an action goes on. Cached code caches each by itself. */
  #alternative(write: () => string): string {
    return this.#writer.sites?.partOfAction(write) ?? write();
  }

  /**
   * Writes several branches that share one `then`. It is compiled only once. A short text is
   * repeated in each branch, and a long one becomes a function.
   *
   * @param count how many branches `write` writes
   * @param write must end each branch with `next`, in place of `then`
   */
  #branches(count: number, then: Then, write: (next: Then) => string): string {
    const call = this.#writer.sites?.following(then);
    if (call !== undefined) return write(() => call);
    const following = this.#writer.output.block(then);
    if (count < 2 || following.length < MAX_REPEATED_LENGTH) {
      // `Output.block` puts a `let` first if the text has temporaries. Two copies in one scope
      // would declare them twice.
      const inline = following.startsWith("let ") ? `{\n${indent(following)}\n}` : following;
      return write(() => inline);
    }
    const name = this.#writer.output.fresh("following");
    const body = write(() => `${name}();`);
    return `{\n  const ${name} = () => {\n${indent(indent(following))}\n  };\n${indent(body)}\n}`;
  }

  /** P => Q is IF P THEN Q ELSE TRUE, as in TLC. Only Q is split, so only Q can assign. */
  #implication(expression: Application, context: Context, then: Then): string {
    const truth = this.#writer.truth(operandAt(expression, 0), context);
    return this.#branches(2, then, (next) =>
      conditional(`!${truth}`, next(), this.write(operandAt(expression, 1), context, "part", next)),
    );
  }

  /** The condition is only tested. Both arms are split, so each can assign. */
  #ifThenElse(expression: Application, context: Context, extent: Extent, then: Then): string {
    const truth = this.#writer.truth(operandAt(expression, 0), context);
    return this.#branches(2, then, (next) =>
      conditional(
        truth,
        this.write(operandAt(expression, 1), context, extent, next),
        this.write(operandAt(expression, 2), context, extent, next),
      ),
    );
  }

  /** CASE takes the first arm whose condition holds, as in TLC. */
  #case(expression: Application, context: Context, extent: Extent, then: Then): string {
    const arms = armsOf(expression);
    return this.#branches(arms.length, then, (next) =>
      arms.reduceRight(
        (otherwise, { condition, result }) => {
          const body = this.write(result, context, extent, next);
          if (condition === null) return body;
          return conditional(this.#writer.truth(condition, context), body, otherwise);
        },
        `R.noCase(${JSON.stringify(showLocation(expression.place))});`,
      ),
    );
  }

  /**
   * `\E` is a loop: the body runs for each element, and `then` for each way in which it is true.
   */
  #exists(expression: Application, context: Context, extent: Extent, then: Then): string {
    const { loops, inner } = boundVariables(this.#writer, expression, context);
    const body = operandAt(expression, 0);
    // TLC makes one action for each element of a constant set, so the body then names the action. A
    // choice from a set that depends on the state is one action, named after the enclosing
    // definition.
    const splitsActions =
      extent === "actions" &&
      expression.bounds.every(
        ({ domain }) => domain !== null && isRigid(this.#writer.analysis, domain, context),
      );
    const startsAction = extent === "actions" && !splitsActions && !context.isInitial;
    const start = startsAction ? `${this.calls.actionStart()}\n` : "";
    const hidden = this.calls.inner === null || context.isInitial ? "part" : [];
    const ofBody = extent === "actions" && !splitsActions ? hidden : extent;
    // The loops are wrapped around the body from the innermost outwards. The body is written inside
    // `block`, so that each element gets new temporaries: see `Output.temporary`.
    let write = () => this.#alternative(() => this.write(body, inner, ofBody, then));
    for (const { name, domain } of [...loops].reverse()) {
      const within = write;
      write = () => {
        const written = this.#writer.output.block(within);
        const elements = this.#elements(domain, expression, context);
        return (
          this.#writer.sites?.writeLoop(name, domain, elements, written) ??
          `for (const ${name} of ${elements}) {\n${indent(written)}\n}`
        );
      };
    }
    return start + this.#laterBounds(expression, context) + write();
  }

  /**
   * \A is a conjunction over its set. It is just a guard if given states are only tested, or if its
   * body neither assigns nor branches. Otherwise a recursive function takes the elements in turn,
   * because each way in which the body is true must continue with the next element.
   */
  #forAll(expression: Application, context: Context, then: Then): string {
    const { analysis, output } = this.#writer;
    const body = operandAt(expression, 0);
    const assigns =
      mayAssign(analysis, body, context) && !this.#assignments.isOnlyTested(body, context);
    if (!this.#isExploring || !(assigns || analysis.hasBranches(body)))
      return this.conjuncts.guard(expression, context, then);
    const { loops, inner } = boundVariables(this.#writer, expression, context);
    // The loop over the bound variable at `depth`. `from(i)` takes the elements from i on, and runs
    // `following` after the last one.
    const writeLoop = (depth: number, following: Then): string => {
      const loop = loops[depth];
      // The body is one conjunct for each element. An earlier element may have completed the state.
      if (loop === undefined) return this.#writeLaterConjunct(body, inner, following);
      const [from, index, all] = ["from", "place", "all"].map((name) => output.fresh(name));
      const forElement = output.block(() => writeLoop(depth + 1, () => `${from}(${index} + 1);`));
      return [
        "{",
        `  const ${all} = ${this.#elements(loop.domain, expression, context)};`,
        `  const ${from} = (${index}) => {`,
        `    if (${index} === ${all}.length) {`,
        indent(indent(indent(output.block(following)))),
        "      return;",
        "    }",
        `    const ${loop.name} = ${all}[${index}];`,
        indent(indent(forElement)),
        "  };",
        `  ${from}(0);`,
        "}",
      ].join("\n");
    };
    return this.#laterBounds(expression, context) + writeLoop(0, then);
  }

  /** JavaScript that lists one set of a quantifier whose body is split. */
  #elements(set: Code, quantifier: Application, context: Context): string {
    const sets = quantifier.bounds.flatMap(({ domain }) => domain ?? []);
    return this.#assignments.lastingElements(set.js, sets, context);
  }

  /** The statements of `laterBounds`, as one text. */
  #laterBounds(expression: Application, context: Context): string {
    return laterBounds(this.#writer, expression, context)
      .map((each) => `${each};\n`)
      .join("");
  }
}

/** An `if` with both branches. */
function conditional(truth: string, then: string, otherwise: string): string {
  return `if (${truth}) {\n${indent(then)}\n} else {\n${indent(otherwise)}\n}`;
}
