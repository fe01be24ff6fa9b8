/**
 * Compiles a call of a definition that generates states. It becomes a function call, or is inlined.
 */

import type { Assigned } from "./assigned.ts";
import { type Code, code } from "./code.ts";
import type { Conjuncts, Then } from "./conjuncts.ts";
import {
  expandLocal,
  expandOnce,
  isParameter,
  isSplitAndReused,
  mayBranch,
  mustExpand,
  primesOperand,
} from "./expansion.ts";
import type { InnerActions, Path } from "./inner-actions.ts";
import { indent } from "./output.ts";
import { callArguments, isLazy, nameParameters } from "./parameters.ts";
import { argumentCode } from "./references.ts";
import { instanceOf, mayAssign, readsNext } from "./rigidity.ts";
import {
  type Binding,
  bind,
  type Context,
  functionOfTarget,
  localOf,
  TOP,
  targetState,
} from "./scope.ts";
import {
  type Application,
  type Argument,
  type Definition,
  type Expression,
  type Id,
  operandAt,
  unsupported,
} from "./tree.ts";
import { showType, type Type } from "./types.ts";
import type { ExpressionWriter } from "./writer.ts";

/**
 * TLC splits the next-state relation into actions, and reports each step by the name of its action.
 * - "actions": the formula is one or more whole actions. Next starts so, and stays so through
 *   definitions, `\/`, and `\E` over a constant set.
 * - "part": the formula is inside one action, whose name `actionStart` has recorded already.
 * - a path: the same for TLC, but the step still needs its label. See inner-actions.ts.
 */
export type Extent = "actions" | "part" | Path;

/** Writes statements that run `then` for each way in which a formula can be true. */
export type WriteFormula = (
  formula: Argument,
  context: Context,
  extent: Extent,
  then: Then,
) => string;

export class ActionCalls {
  readonly #writer: ExpressionWriter;
  readonly #conjuncts: Conjuncts;
  readonly #assigned: Assigned;
  /** The variables that each shared function assigns, by its name: see assigned.ts. */
  readonly #assignedBy = new Map<string, Set<string>>();
  readonly #writeFormula: WriteFormula;
  /** The names of the definitions that are actions of the next-state relation. */
  readonly actions = new Set<string>();
  /**
   * Whether a definition that assigns no variable counts as one guard, even if it has disjuncts. It
   * is then reported and waived by its name, and not by its parts.
   */
  hasWholeRules = false;
  /** Null unless steps get labels. */
  inner: InnerActions | null = null;
  /** The definition whose body is being written. */
  #currentDefinition = "";

  constructor(
    writer: ExpressionWriter,
    conjuncts: Conjuncts,
    assigned: Assigned,
    writeFormula: WriteFormula,
  ) {
    this.#assigned = assigned;
    this.#writer = writer;
    this.#conjuncts = conjuncts;
    this.#writeFormula = writeFormula;
  }

  /**
   * Writes one whole action: the statements that record its name and its label, and then its body.
   *
   * @param write writes the body as a part
   */
  wholeAction(
    formula: Application,
    context: Context,
    extent: Exclude<Extent, "part">,
    write: () => string,
  ): string {
    const start = extent === "actions" ? [this.actionStart()] : [];
    if (this.inner === null) return [...start, write()].join("\n");
    const own = this.#pathOf(extent);
    const label = this.inner.writeLabel(own);
    return [...start, label, this.inner.withDelegates(formula, context, own, write)].join("\n");
  }

  /** The statement that labels a step which no action inside the definition has taken, if it needs one. */
  labelOf(extent: Extent): string[] {
    if (this.inner === null || extent === "part") return [];
    return [this.inner.writeLabel(this.#pathOf(extent))];
  }

  #pathOf(extent: Exclude<Extent, "part">): Path {
    return [...(extent === "actions" ? [] : extent), this.#currentDefinition];
  }

  /** The statement that records which action starts. The enclosing definition gives the name. */
  actionStart(): string {
    this.actions.add(this.#currentDefinition);
    const name = JSON.stringify(this.#currentDefinition);
    const { output, sites } = this.#writer;
    if (sites === null) return `R.currentStep.action = ${name};`;
    return `T.start(${output.constant("action", `T.numberOfAction(${name})`)});`;
  }

  /**
   * Statements that run `then` for each way in which a call of a definition can be true. The call
   * becomes a guard, an inlined body, or a call of a shared function that gets `then` as a
   * callback.
   */
  write(id: Id, expression: Application, context: Context, extent: Extent, then: Then): string {
    const { inner } = this;
    if (inner === null || context.isInitial)
      return this.#writeCall(id, expression, context, extent, then);
    const definition = this.#writer.analysis.definition(id);
    const hasFirstName = extent === "part" || (extent !== "actions" && extent.length > 0);
    const delegate = hasFirstName
      ? inner.delegateOf(expression, definition, this.#currentDefinition)
      : null;
    if (extent === "part" && delegate === null) inner.noteHelper(definition);
    const call = this.#writeCall(id, expression, context, delegate?.path ?? extent, then);
    // The next arm of a choice may have no label of its own.
    return delegate?.outer.length ? `${call}\n${inner.writeLabel(delegate.outer)}` : call;
  }

  #writeCall(id: Id, expression: Application, context: Context, extent: Extent, then: Then) {
    const { analysis, output } = this.#writer;
    const definition = analysis.definition(id);
    const local = localOf(definition, id, context);
    const write = (body: Expression, inner: Context) =>
      this.#writeFormula(body, inner, extent, then);
    const scope = local && this.#scopeToInline(local, definition, expression, context);
    if (scope !== undefined)
      return expandLocal(this.#writer, { definition, scope }, expression, context, write);
    // A LET's recursive operator is a function of values, so it is only tested. TLC may assign in it,
    // also through a name from around the LET.
    if (local !== undefined && definition.isRecursive)
      return this.guardWithoutAssigning(expression, context, then);
    // These calls assign no variable, so their value is only tested.
    if (
      // A definition of a LET that may generate states was inlined above.
      local !== undefined ||
      // The body of these two is not their meaning: the runtime or the configuration gives that.
      analysis.isStandard(definition) ||
      analysis.isConstant(id) ||
      !this.#generatesStates(definition, expression, context)
    )
      return this.#conjuncts.guard(expression, context, then);
    if (this.#mustInline(definition, expression, context)) {
      const { preparations, body } = expandOnce(
        this.#writer,
        definition,
        expression,
        context,
        "states",
        (each, inner) => this.#inside(definition, () => write(each, inner)),
      );
      return [...preparations.map((each) => `${each};`), body].join("\n");
    }
    const operands = expression.operands.map((each, i) =>
      this.#operandCode(definition, definition.parameters[i] as Id, each, context),
    );
    const { js, types } = callArguments(this.#writer, definition, operands);
    const ofTarget = definition.parameters.filter((_, i) => {
      const operand = operandAt(expression, i);
      return operand.kind === "operator" && mayAssign(analysis, operand, context);
    });
    const name = this.sharedFunction(definition, context, types, extent, ofTarget);
    this.#assigned.add(this.#assignedBy.get(name) ?? []);
    const next = this.#writer.sites?.continuation(then) ?? closureOf(output.block(then));
    return `${name}(${[...this.#statesOf(context), ...js, next].join(", ")});`;
  }

  /** The names of the states that a formula uses: the one before the step, and the generated one. */
  #statesOf(context: Context): readonly string[] {
    return context.isInitial || this.#writer.sites?.isCounting ? ["now"] : ["now", "after"];
  }

  /** Tests a call that cannot be inlined. It is unsupported if TLC may assign a variable in it. */
  guardWithoutAssigning(call: Application, context: Context, then: Then): string {
    const truth = this.#writer.output.arrow([], () => this.#writer.truth(call, context));
    return this.#conjuncts.guard(call, context, then, `R.withoutAssigning(${truth})`);
  }

  /** The context of a LET's definition, if this call of it may generate states and can be inlined. */
  #scopeToInline(
    local: Binding,
    definition: Definition,
    call: Application,
    context: Context,
  ): Context | undefined {
    if (local.kind === "local") return local.context;
    if (local.kind !== "function" || definition.isRecursive) return undefined;
    // lets.ts sees only the body, but an operand can make it assign: `Set(x')`, with `Set(v) == v = 1`.
    const assigns = call.operands.some((each) => mayAssign(this.#writer.analysis, each, context));
    return assigns ? local.scope : undefined;
  }

  /**
   * An operand of a shared function, as a value. A recursive definition cannot be inlined, so it
   * also gets the operands that TLC would not simply evaluate before the call.
   */
  #operandCode(definition: Definition, parameter: Id, operand: Argument, context: Context): Code {
    const { analysis, output } = this.#writer;
    const value = () => argumentCode(this.#writer, operand, context);
    if (!definition.isRecursive) return value();
    const thunk = (js: () => string) => output.arrow([], js);
    const tested = (): Code => {
      if (!mayAssign(analysis, operand, context)) return value();
      const target = targetState(context);
      const ofTarget = output.arrow([target], () => value().js);
      if (operand.kind === "operator") return code(ofTarget);
      if (this.#writer.sites !== null)
        unsupported("a cached copy of the next state", operand.place);
      return code(`(${ofTarget})(R.assignedSoFar(${target}))`);
    };
    // `R.lazy` would not do: it could keep a value of x' after the search has backtracked.
    return isLazy(analysis, definition, parameter)
      ? code(`R.deferError(${thunk(() => tested().js)})`)
      : tested();
  }

  /** Runs `write`. An action that starts in it gets the name of this definition. */
  #inside<T>(definition: Definition, write: () => T): T {
    const outer = this.#currentDefinition;
    this.#currentDefinition = definition.name;
    const written = write();
    this.#currentDefinition = outer;
    return written;
  }

  /**
   * The function of a definition that generates states: `name(now, after, ..., then)`.
   *
   * @param ofTarget the parameters that get an operator which reads the generated state
   */
  sharedFunction(
    definition: Definition,
    context: Context,
    types: readonly Type[],
    extent: Extent = "actions",
    ofTarget: readonly Id[] = [],
  ): string {
    const { analysis, output } = this.#writer;
    const { isInitial } = context;
    const instance = instanceOf(analysis, definition, context);
    // Two calls share the function only if all that its text depends on is the same.
    const key = [
      "states",
      isInitial,
      this.#writer.sites?.isCounting,
      definition.id,
      instance?.key,
      JSON.stringify(extent),
      ...types.map(showType),
      ...ofTarget,
    ].join(":");
    const suffix = isInitial ? "_start" : "_step";
    return output.shared(key, `${definition.name}${suffix}`, (name) => {
      const scope = { ...TOP, instance, isInitial };
      const lazy = new Set(definition.parameters.filter((id) => isLazy(analysis, definition, id)));
      const { names, inner: named } = nameParameters(this.#writer, definition, scope, types, lazy);
      const nameOf = (id: Id) => names[definition.parameters.indexOf(id)] as string;
      const inner = bind(
        named,
        ofTarget.map((id) => [id, functionOfTarget(nameOf(id), scope)]),
      );
      // The body is written once, so each later call takes the assigned variables from here.
      const variables = new Set<string>();
      this.#assignedBy.set(name, variables);
      const write = () => this.#writeFormula(definition.body, inner, extent, () => "then();");
      const body = this.#assigned.into(variables, () =>
        output.block(() => this.#inside(definition, write)),
      );
      const { module, line } = definition.place;
      const comment = `/** ${definition.name}, module ${module}, line ${line}: makes states. */`;
      const parameters = [...this.#statesOf(context), ...names, "then"];
      return `${comment}\n${output.declaration(name, parameters, indent(body))}`;
    });
  }

  /**
   * Whether the call must be inlined, because an operand cannot be passed as a value: it is an
   * operator, may assign a variable, or has branches. That does not count for a recursive
   * definition, because inlining it would not end.
   */
  #mustInline(definition: Definition, call: Application, context: Context): boolean {
    const { analysis } = this.#writer;
    if (mustExpand(analysis, definition, call, context)) return true;
    if (definition.isRecursive) return false;
    const isNeeded = call.operands.some((operand) => {
      if (operand.kind === "operator" || this.#isActionParameter(operand, context)) return true;
      // TLC splits a formula with disjuncts if it is used as a conjunct.
      const hasOwnBranches = !isParameter(operand) && mayBranch(analysis, operand, context, "text");
      return mayAssign(analysis, operand, context) || hasOwnBranches;
    });
    return (
      isNeeded ||
      (call.operands.some((operand) => mayBranch(analysis, operand, context, "substitutions")) &&
        this.#canInline(definition, call, context))
    );
  }

  /**
   * Whether `expandOnce` accepts the call. If not, branches that come from a parameter or an
   * INSTANCE are not split. Users' models have such calls, so this is no error: the search still
   * finds all distinct states.
   */
  #canInline(definition: Definition, { operands }: Application, context: Context): boolean {
    const { analysis } = this.#writer;
    return !operands.some((operand, i) =>
      isSplitAndReused(analysis, definition, definition.parameters[i] as Id, operand, context),
    );
  }

  /**
   * Whether an operand is a parameter that may stand for an action. Its argument reads the next
   * state, or is an operator, whose body the operand's text does not show.
   */
  #isActionParameter(operand: Argument, context: Context): boolean {
    if (operand.kind !== "apply" || operand.operator.kind !== "parameter") return false;
    const binding = context.bindings.get(operand.operator.id);
    if (binding?.kind !== "expression") return binding?.kind === "operator";
    return readsNext(this.#writer.analysis, binding.expression, binding.context);
  }

  /**
   * Whether the call is split (see actions.ts). Otherwise it is a guard, and only its value is
   * tested. There are two reasons to split it:
   * - It may assign a variable. A guard would read that variable in place of assigning it.
   * - It has branches. TLC generates a state once for each true disjunct, and a guard only once.
   */
  #generatesStates(definition: Definition, expression: Application, context: Context): boolean {
    const { analysis } = this.#writer;
    // Nothing is assigned under a prime. A definition with an alternative must be called for its
    // value, because only that switches to the alternative: see `switchingCall` in calls.ts.
    if (context.isPrimed || analysis.alternativeOf(definition) !== undefined) return false;
    const { operands } = expression;
    const instance = instanceOf(analysis, definition, context);
    const reads = analysis.reads.of(definition.id, instance);
    // TLC evaluates a constant definition in advance, except inside an instance. So it does not
    // split `Both == TRUE \/ TRUE`.
    const isConstantLevel = operands.length === 0 && !reads.state && !reads.next;
    if (isConstantLevel && context.instance === null) return false;
    const reach = this.#canInline(definition, expression, context) ? "substitutions" : "text";
    return (
      // The body may assign: `Reset == x' = 0`, or `Start == x = 0` in an initial predicate.
      (context.isInitial ? reads.state : reads.next) ||
      // An operand may assign: `Do(x' = 0)`, with `Do(A) == A`.
      operands.some((operand) => mayAssign(analysis, operand, context)) ||
      // An operand applies an operator that was passed: `Do(Op(x))`.
      operands.some((operand) => this.#isActionParameter(operand, context)) ||
      // The body and an operand assign only together: `Clear(x)`, with `Clear(v) == v' = 0`.
      (!context.isInitial && primesOperand(analysis, expression, context)) ||
      // Nothing is assigned, but the body has branches: `Ready == x > 0 \/ y > 0`.
      (!this.hasWholeRules &&
        analysis.hasBranches(definition.body, new Set([definition.id]), reach))
    );
  }
}

/** Statements as a function. If they only call another one, it is that one. */
function closureOf(statements: string): string {
  return /^(\w+)\(\);$/.exec(statements)?.[1] ?? `() => {\n${indent(statements)}\n}`;
}
