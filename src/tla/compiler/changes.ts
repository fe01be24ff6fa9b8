/**
 * Finds that the new value of a variable is its old one with a few edits, as in
 * `bag' = Without(request, With(response, bag))`. Cached code then computes only the edits, and reads
 * only the elements that they need. ../engine/cache/changes.ts has their form.
 */
import * as Edit from "../engine/cache/changes.ts";
import { atom, type Code, code, withPreparations } from "./code.ts";
import { expandOnce } from "./expansion.ts";
import { formOf, standardOperator } from "./operators.ts";
import { readOf } from "./paths.ts";
import { bind, type Context, type Formula, localOf, substitutionOf } from "./scope.ts";
import {
  type Application,
  type Argument,
  applied,
  type Definition,
  type Id,
  operandAt,
  unsupported,
} from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** The kinds of edits, by the name of a built-in operator, or of the runtime's function. */
const KINDS: ReadonlyMap<string, number> = new Map([
  ["\\union", Edit.UNION],
  ["\\", Edit.DIFFERENCE],
  ["combine", Edit.COMBINE],
  ["bagSum", Edit.BAG_SUM],
  ["bagDifference", Edit.BAG_DIFFERENCE],
]);

const NO_EDITS = "R.EMPTY_TUPLE";

/** Calls are followed only so deep, because each is inlined. */
const MAX_CALLS = 4;

/**
 * Writes the JavaScript of a change.
 *
 * @param given the change that the definition around it has got as its operand
 */
type WriteChange = (context: Context, given: string) => string;

/** What an expression must start from. */
interface Start {
  /** The parameter that has the changed variable. If it is null, the variable itself. */
  readonly parameter: Id | null;
  /** How many calls are around the expression. */
  readonly calls: number;
}

export class ChangeFinder {
  readonly #writer: ExpressionWriter;
  readonly #variable: number;
  readonly #isOwn: (operand: Formula) => boolean;

  /** @param isOwn whether an expression is the variable, in the current state */
  constructor(writer: ExpressionWriter, variable: number, isOwn: (operand: Formula) => boolean) {
    this.#writer = writer;
    this.#variable = variable;
    this.#isOwn = isOwn;
  }

  /** What writes the change. Null unless the value starts from the variable in each of its branches. */
  find({ expression, context }: Formula): (() => Code) | null {
    const write = this.#find(expression, context, { parameter: null, calls: 0 });
    return write && (() => code(write(context, NO_EDITS)));
  }

  /** It writes no code, so inside a call its context lacks the parameters. */
  #find(expression: Argument, context: Context, start: Start): WriteChange | null {
    if (this.#isStart(expression, context, start)) return (_, given) => given;
    const named = substitutionOf(expression, context);
    if (named !== null) {
      const write = this.#find(named.expression, named.context, start);
      const inner = (outer: Context) => (substitutionOf(expression, outer) as Formula).context;
      return write && ((outer, given) => write(inner(outer), given));
    }
    if (expression.kind !== "apply") return null;
    if (formOf(expression) === "if") return this.#findInBranches(expression, context, start);
    if (formOf(expression) === "function") return this.#findRemoval(expression, context, start);
    const { operator, operands } = expression;
    if (operator.kind === "builtin")
      return this.#findEdit(operator.name, expression, context, start);
    if (operator.kind !== "definition") return null;
    const { analysis } = this.#writer;
    const definition = analysis.definition(operator.id);
    if (localOf(definition, operator.id, context) || analysis.isConstant(operator.id)) return null;
    if (!analysis.isStandard(definition))
      return operands.length === 0
        ? null
        : this.#findInCall(definition, expression, context, start);
    return this.#findEdit(standardOperator(definition)?.runtime ?? "", expression, context, start);
  }

  #isStart(expression: Argument, context: Context, { parameter }: Start): boolean {
    if (parameter === null) return this.#isOwn({ expression, context });
    return isParameter(expression, parameter);
  }

  #findEdit(name: string, edit: Application, context: Context, start: Start): WriteChange | null {
    const [first, ...others] = edit.operands;
    const kind = formOf(edit) === "except" ? Edit.EXCEPT : KINDS.get(name);
    const before = first && kind !== undefined ? this.#find(first, context, start) : null;
    if (before === null || kind === undefined) return null;
    return (inner, given) =>
      others.reduce(
        (change, operand) =>
          kind === Edit.EXCEPT
            ? this.#writeClause(change, operand, inner)
            : this.#writeEdit(change, kind, operand, inner),
        before(inner, given),
      );
  }

  #findInBranches(choice: Application, context: Context, start: Start): WriteChange | null {
    const then = this.#find(operandAt(choice, 1), context, start);
    const otherwise = then && this.#find(operandAt(choice, 2), context, start);
    if (then === null || otherwise === null) return null;
    return (inner, given) => {
      const truth = this.#writer.truth(operandAt(choice, 0), inner);
      return `(${truth} ? ${then(inner, given)} : ${otherwise(inner, given)})`;
    };
  }

  /** `[k \in DOMAIN bag \ {m} |-> bag[k]]`. */
  #findRemoval(made: Application, context: Context, start: Start): WriteChange | null {
    const [bound, ...more] = made.bounds;
    if (!bound?.domain || bound.isTuple || more.length > 0 || bound.parameters.length > 1)
      return null;
    const [keys, removed] = operandsOf(bound.domain, "\\");
    const [bag] = operandsOf(keys, "DOMAIN");
    const [key, ...otherKeys] = operandsOf(removed, "$SetEnumerate");
    const [source, index] = operandsOf(operandAt(made, 0), "$FcnApply");
    if (!bag || !key || otherKeys.length > 0 || !source || !index) return null;
    const isCopy =
      isParameter(index, bound.parameters[0] as Id) &&
      [bag, source].every((each) => this.#isStart(each, context, start));
    return isCopy ? (inner, given) => this.#writeEdit(given, Edit.REMOVE, key, inner) : null;
  }

  /** A call whose body edits one of its operands, which is the variable or a change of it. */
  #findInCall(
    definition: Definition,
    call: Application,
    context: Context,
    start: Start,
  ): WriteChange | null {
    const { analysis } = this.#writer;
    if (definition.isRecursive || analysis.alternativeOf(definition) || start.calls === MAX_CALLS)
      return null;
    const scope = { ...context, bindings: new Map() };
    for (const [position, parameter] of definition.parameters.entries()) {
      // Under a prime, the operand would stand for another value.
      if (analysis.primes.parametersOf(definition.id).has(parameter)) continue;
      const operand = this.#find(operandAt(call, position), context, start);
      const body =
        operand && this.#find(definition.body, scope, { parameter, calls: start.calls + 1 });
      if (operand === null || body === null) continue;
      return (inner, given) =>
        this.#writeCall(definition, call, position, operand(inner, given), inner, body);
    }
    return null;
  }

  /** Inlines a call. The operand at `position` is the variable with a change. */
  #writeCall(
    definition: Definition,
    call: Application,
    position: number,
    change: string,
    context: Context,
    writeBody: WriteChange,
  ): string {
    const writer = this.#writer;
    const name = change === NO_EDITS ? NO_EDITS : writer.output.temporary("change");
    const path = { state: "now", variable: this.#variable, keys: [] } as const;
    const value = readOf(change === NO_EDITS ? path : { ...path, change: name }, true);
    const id = writer.freshParameterId();
    const operands = call.operands.with(position, applied({ kind: "parameter", id }, call.place));
    const { preparations, body } = expandOnce(
      writer,
      definition,
      { ...call, operands },
      bind(context, [[id, { kind: "value", value }]]),
      "value",
      (_, inner) => code(writeBody(inner, name)),
    );
    const first = change === NO_EDITS ? [] : [`${name} = ${change}`];
    return withPreparations([...first, ...preparations], body).js;
  }

  #writeEdit(change: string, kind: number, operand: Argument, context: Context): string {
    return `T.edits.edit(${change}, [${kind}, ${this.#writer.value(operand, context).js}])`;
  }

  /** One clause of an EXCEPT. */
  #writeClause(change: string, clause: Argument, context: Context): string {
    const writer = this.#writer;
    const [path, value] = clause.kind === "apply" ? clause.operands : [];
    if (path?.kind !== "apply" || value === undefined)
      return unsupported("an EXCEPT of this form", clause.place);
    const keys = path.operands.map((key) => writer.value(key, context).js).join(", ");
    const old = writer.output.fresh("old");
    const element = writer.output.arrow(
      [],
      () => writer.value(value, { ...context, at: atom(old) }).js,
    );
    // The old element counts as read only if the function has a parameter for it.
    const withOld = new RegExp(`\\b${old}\\b`).test(element)
      ? `(${old}${element.slice(1)}`
      : element;
    return `T.edits.clause(${change}, now, ${this.#variable}, [${keys}], ${withOld})`;
  }
}

function isParameter(expression: Argument, id: Id): boolean {
  if (expression.kind !== "apply" || expression.operands.length > 0) return false;
  return expression.operator.kind === "parameter" && expression.operator.id === id;
}

/** The operands of an expression if it applies this built-in operator. Otherwise none. */
function operandsOf(expression: Argument | undefined, name: string): readonly Argument[] {
  if (expression?.kind !== "apply" || expression.operator.kind !== "builtin") return [];
  return expression.operator.name === name ? expression.operands : [];
}
