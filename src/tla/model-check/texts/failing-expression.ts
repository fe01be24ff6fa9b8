/**
 * Finds the expression in which an evaluation fails. The engine knows only the action or the
 * invariant. So the search is repeated, with a call before and after each expression of interest.
 */
import { parseConfiguration } from "../../compiler/configuration.ts";
import { generate } from "../../compiler/generate.ts";
import {
  type Argument,
  applied,
  type Definition,
  type Expression,
  type Id,
  type SpecTree,
  subexpressions,
} from "../../compiler/tree.ts";
import {
  EvaluationError,
  RefusedError,
  type SourceLocation,
  SpecError,
} from "../../engine/errors.ts";
import { constantsOf, loadSpec, ModelValues } from "../../engine/load.ts";
import { explore, type Progress } from "../../engine/search.ts";
import type { StepPredicate } from "../../engine/spec.ts";
import type { Value } from "../../engine/values.ts";
import { resolveSpec } from "../../parser/modules.ts";
import type { ModuleParser } from "../../parser/syntax.ts";
import type { ModelTexts } from "./check-texts.ts";

const STEP_OPERATORS = ["'", "UNCHANGED", "ENABLED"];

/** These have no value of their own, or the engine evaluates them only at one argument. */
const UNWATCHED = /^\$(Pair|Seq|Other|FcnConstructor|(Non)?RecursiveFcnSpec)$/;

/**
 * The innermost watched expression that is being evaluated when the model fails. Null if there is
 * none, or if the repeated search does not meet the same error.
 *
 * @param message that of the error, which tells it from others
 * @param isWatched chooses definitions by their places
 */
export function failingExpression(
  parser: ModuleParser,
  texts: ModelTexts,
  message: string,
  isWatched: (place: SourceLocation) => boolean,
  onProgress: (progress: Progress) => void,
): SourceLocation | null {
  const modules = new Map(Object.entries(texts.modules));
  const plain = resolveSpec(parser, texts.root, (name) => modules.get(name));
  const watcher = new Watcher(plain);
  const configuration = parseConfiguration(texts.configuration);
  // Undefined until the error is met. Null if it is in no watched expression.
  let place: SourceLocation | null | undefined;
  // After an error, the search repeats steps to make its trace. So only the first error counts.
  const noting =
    <Operands extends unknown[], Result>(run: (...operands: Operands) => Result) =>
    (...operands: Operands): Result => {
      try {
        return run(...operands);
      } catch (error) {
        const isSame = error instanceof SpecError && error.message === message;
        if (place === undefined && isSame) place = watcher.placeOf(error);
        throw error;
      }
    };
  try {
    const foreign = Object.keys(watcher.calls);
    const code = generate({ spec: watcher.watching(isWatched), configuration, foreign });
    const constants = constantsOf(configuration.constants, new ModelValues());
    const spec = loadSpec(code, constants, watcher.calls);
    const [init, next] = [spec.init && noting(spec.init), spec.next && noting(spec.next)];
    const noted = <Each extends StepPredicate>(predicates: readonly Each[]): Each[] =>
      predicates.map((each) => ({ ...each, holds: noting(each.holds) }));
    const predicates = {
      invariants: noted(spec.invariants),
      stepProperties: noted(spec.stepProperties),
      constraints: noted(spec.constraints),
      actionConstraints: noted(spec.actionConstraints),
    };
    const view = spec.view && noting(spec.view);
    explore({ ...spec, ...predicates, init, next, view }, { onProgress });
  } catch (error) {
    if (!(error instanceof EvaluationError || error instanceof RefusedError)) throw error;
  }
  return place ?? null;
}

/** Turns an expression `e` into `Leave_(Enter_(n), e)`, and follows these calls. */
class Watcher {
  readonly #spec: SpecTree;
  readonly #enter: Id;
  readonly #leave: Id;
  /** By the number `n` of each expression. */
  readonly #places: SourceLocation[] = [];
  /** The numbers of the expressions that are being evaluated, the innermost last. */
  readonly #open: number[] = [];
  /** The expression that has just given a value other than TRUE or FALSE. */
  #nonBoolean: number | undefined;

  /** The spec calls these. The result of `Enter_` is not used, and `Leave_` passes the value on. */
  readonly calls = {
    Enter_: (number: Value): Value => {
      this.#nonBoolean = undefined;
      return this.#open.push(Number(number));
    },
    Leave_: (_: Value, value: Value): Value => {
      const number = this.#open.pop();
      this.#nonBoolean = typeof value === "boolean" ? undefined : number;
      return value;
    },
  };

  constructor(spec: SpecTree) {
    this.#spec = spec;
    const ids = [
      ...spec.definitions.keys(),
      ...spec.declarations.keys(),
      ...spec.parameters.keys(),
    ];
    this.#enter = Math.max(...ids) + 1;
    this.#leave = this.#enter + 1;
  }

  /**
   * The place of the error that has just been thrown: the innermost open expression. A condition is
   * tested only after it has given its value, so for that error it is the one that has just ended.
   */
  placeOf({ facts }: SpecError): SourceLocation | null {
    const condition = facts.reason?.code === "notBoolean" ? this.#nonBoolean : undefined;
    return this.#places[condition ?? this.#open.at(-1) ?? -1] ?? null;
  }

  /** A copy of the spec, with the calls in the chosen definitions and with their own definitions. */
  watching(isWatched: (place: SourceLocation) => boolean): SpecTree {
    const definitions = new Map(this.#spec.definitions);
    for (const [id, each] of this.#spec.definitions)
      if (isWatched(each.place)) definitions.set(id, { ...each, body: this.#watched(each.body) });
    const place = { module: this.#spec.rootModule, line: 1, column: 1 };
    const parameters = new Map(this.#spec.parameters);
    let lastId = this.#leave;
    const define = (id: Id, name: keyof Watcher["calls"]): void => {
      const ids = Array.from({ length: this.calls[name].length }, () => ++lastId);
      for (const each of ids) parameters.set(each, { id: each, name: "operand", place, arity: 0 });
      // The body only shows the compiler that a call evaluates its operands.
      const operands = ids.map((each) => applied({ kind: "parameter", id: each }, place));
      const body = applied({ kind: "builtin", name: "$Tuple" }, place, operands);
      definitions.set(id, { id, name, place, parameters: ids, body, isRecursive: false });
    };
    define(this.#enter, "Enter_");
    define(this.#leave, "Leave_");
    return { ...this.#spec, definitions, parameters };
  }

  /** The expression with the calls around it, and around each of its parts that can have them. */
  #watched<Node extends Argument>(node: Node): Node | Expression {
    if (node.kind === "let") return { ...node, body: this.#watched(node.body) };
    if (node.kind !== "apply") return node;
    const name = node.operator.kind === "builtin" ? node.operator.name : "";
    // `x'` and its variable stay as they are, or the compiler would not see `x' = e` as an
    // assignment.
    if (STEP_OPERATORS.includes(name) || node.operator.kind === "declaration") return node;
    const operands = node.operands.map((operand, position) => {
      const isName = operand.kind === "apply" && operand.operands.length === 0;
      // The `f` of `f[x]` is evaluated only at x. As an operand of `Leave_` it would be evaluated fully.
      const isAppliedName = name === "$FcnApply" && position === 0 && isName;
      return isAppliedName ? operand : this.#watched(operand);
    });
    const bounds = node.bounds.map((bound) => ({
      ...bound,
      domain: bound.domain && this.#watched(bound.domain),
    }));
    const inner = { ...node, operands, bounds };
    // As an operand, a step would give no variable its next value.
    if (UNWATCHED.test(name) || this.#hasStep(node, new Set())) return inner;
    const { place } = node;
    const number = { kind: "number", place, value: this.#places.push(place) - 1 } as const;
    const enter = applied({ kind: "definition", id: this.#enter }, place, [number]);
    return applied({ kind: "definition", id: this.#leave }, place, [enter, inner]);
  }

  /** Whether an expression uses one of `STEP_OPERATORS`, directly or through definitions. */
  #hasStep(node: Argument, seen: Set<Definition>): boolean {
    return [...subexpressions(node)].some((each) => {
      const operator = "operator" in each ? each.operator : null;
      if (operator?.kind === "builtin") return STEP_OPERATORS.includes(operator.name);
      const used = operator?.kind === "definition" && this.#spec.definitions.get(operator.id);
      return !!used && !seen.has(used) && this.#hasStep(used.body, seen.add(used));
    });
  }
}
