/** Compiles what a configuration names: the specification, invariants, properties and constraints. */

import {
  invalidModel,
  RefusedError,
  SymmetryError,
  showLocation,
  UndefinedNameError,
} from "../engine/errors.ts";
import type { Actions } from "./actions.ts";
import { unchanged } from "./builtins.ts";
import type { Configuration } from "./configuration.ts";
import {
  type Behavior,
  type Enclosed,
  isTemporal,
  requireNoSafety,
  splitBehavior,
  splitProperty,
} from "./formulas.ts";
import { indent, type Output } from "./output.ts";
import { type Formula, TOP } from "./scope.ts";
import { writeConjunction } from "./temporal.ts";
import { applied, type Definition, unsupported } from "./tree.ts";
import { Uses } from "./uses.ts";
import type { ExpressionWriter } from "./writer.ts";

/** Writes the fields of a `CompiledSpec` that come from the configuration. */
export class ModelFields {
  readonly #configuration: Configuration;
  readonly #expressions: ExpressionWriter;
  readonly #output: Output;
  readonly #actions: Actions;
  readonly #definition: (name: string) => Definition;

  /** @param definition finds a definition of the root module by name, or throws */
  constructor(
    configuration: Configuration,
    expressions: ExpressionWriter,
    actions: Actions,
    definition: (name: string) => Definition,
  ) {
    this.#configuration = configuration;
    this.#expressions = expressions;
    this.#output = expressions.output;
    this.#actions = actions;
    this.#definition = definition;
  }

  /**
   * The fields as JavaScript, in the order in which they are written.
   *
   * @param replaced the functions of the constants that the configuration replaces by definitions.
   * TLC evaluates each at its start, so an error in an unused one must not pass.
   */
  write(replaced: readonly string[]): Readonly<Record<string, string>> {
    const configuration = this.#configuration;
    const { analysis } = this.#expressions;
    const specified = this.#specification();
    const properties = configuration.properties.map((name) => {
      const formula = this.formula(name);
      return { name, behavior: splitProperty(this.#expressions, formula) };
    });
    const ofProperties = (write: (behavior: Behavior) => readonly string[]) =>
      properties.flatMap(({ name, behavior }) => write(behavior).map((js) => named(name, js)));
    const ofState = (formula: Formula) => this.#statePredicate(formula);
    const ofStateByName = (name: string) => named(name, ofState(this.formula(name)));
    const invariants = configuration.invariants.map(ofStateByName);
    const { symmetry, view } = configuration;
    const ofStepByName = (name: string) =>
      named(name, this.#predicate(["now", "after"], this.formula(name)));
    const assumed = analysis.spec.assumptions.map((expression) => ({ expression, context: TOP }));
    const isCached = this.#expressions.sites !== null;
    const live = properties.filter(({ behavior }) => behavior.temporal.length > 0);
    const viewed = view === null ? null : this.#actions.variablesIn(this.formula(view));
    return {
      init: specified === null || isCached ? "null" : this.#init(specified),
      next: specified === null ? "null" : this.#next(specified),
      invariants: list([...invariants, ...ofProperties(({ always }) => always.map(ofState))]),
      initialProperties: list(ofProperties(({ initial }) => initial.map(ofState))),
      stepProperties: list(
        ofProperties(({ steps }) => steps.map((step) => this.#stepPredicate(step))),
      ),
      ...(live.length > 0 && { liveness: this.#liveness(specified, live) }),
      constraints: list(configuration.constraints.map(ofStateByName)),
      actionConstraints: list(configuration.actionConstraints.map(ofStepByName)),
      symmetry: symmetry === null ? "null" : this.#output.arrow([], () => this.#symmetry(symmetry)),
      view: view === null ? "null" : this.#output.arrow(["now"], () => this.#value(view)),
      ...(viewed !== null && { viewed: JSON.stringify(viewed) }),
      checkDeadlock: String(configuration.checkDeadlock),
      assumptions: list([
        ...assumed.map((formula) => this.#predicate([], formula)),
        ...(specified === null ? [] : replaced.map((js) => `() => ${js}() !== undefined`)),
      ]),
    };
  }

  /** The function that builds the fairness, and the properties that are about whole behaviors. */
  #liveness(
    specified: Behavior | null,
    properties: readonly { name: string; behavior: Behavior }[],
  ): string {
    if (this.#configuration.symmetry !== null) {
      throw new SymmetryError(
        `Liveness with SYMMETRY is unsupported: remove SYMMETRY to check ${properties.map(({ name }) => name).join(", ")}. ` +
          "Symmetry merges states that differ only in names. A loop of merged states may be no loop of the spec, and does not show who takes each step. TLC's verdict can be wrong there too.",
      );
    }
    const write = (behavior: Behavior | null) =>
      writeConjunction(this.#expressions, behavior?.temporal ?? []);
    return this.#output.arrow([], () => {
      const all = properties.map(
        ({ name, behavior }) => `{ name: ${JSON.stringify(name)}, formula: ${write(behavior)} }`,
      );
      return `{ fairness: ${write(specified)}, properties: ${list(all)} }`;
    });
  }

  #predicate(states: readonly string[], { expression, context, enclose }: Enclosed): string {
    const write = () => this.#expressions.truth(expression, context);
    return this.#output.arrow(states, () => enclose?.(write) ?? write());
  }

  /** A function that says whether a formula is true in a state. */
  #statePredicate(formula: Enclosed): string {
    const { expression, context } = formula;
    if (isTemporal(this.#expressions, formula)) {
      throw new UndefinedNameError(
        `An INVARIANT or a CONSTRAINT cannot be a temporal formula (${showLocation(expression.place)}). Name it after PROPERTY.`,
        { place: expression.place },
      );
    }
    const { analysis } = this.#expressions;
    if (!analysis.reads.in(expression, context.instance).next)
      return this.#predicate(["now"], formula);
    // An operand that ends up under ENABLED only seems to read the next state.
    const hasEnabled = analysis.usesBuiltin(expression, ({ form }) => form === "enabled");
    if (!hasEnabled || new Uses(analysis, () => undefined).visit(expression) === "action")
      unsupported("a prime in a state predicate", expression.place);
    return this.#predicate(["now", "after = now"], formula);
  }

  /** A function that says whether a step satisfies [A]_v. */
  #stepPredicate({ action, subscript }: Behavior["steps"][number]): string {
    const write = () => {
      const same = unchanged(this.#expressions, subscript.expression, subscript.context);
      return `${this.#expressions.truth(action.expression, action.context)} || ${same}`;
    };
    return this.#output.arrow(["now", "after"], () => action.enclose?.(write) ?? write());
  }

  /** A reference to a definition of the root module. */
  formula(name: string): Formula {
    const { id, place, parameters } = this.#definition(name);
    if (parameters.length > 0)
      throw new UndefinedNameError(
        `The configuration names ${name}, which takes arguments (${showLocation(place)}).`,
        { place },
      );
    return { expression: applied({ kind: "definition", id }, place), context: TOP };
  }

  #value(name: string): string {
    const { expression, context } = this.formula(name);
    return this.#expressions.value(expression, context).js;
  }

  /** TLC uses a symmetry set only if it has more elements than its definition has operands. */
  #symmetry(name: string): string {
    const { body } = this.#definition(name);
    const operands = body.kind === "apply" ? body.operands.length : 0;
    return `R.symmetryOf(${this.#value(name)}, ${operands})`;
  }

  /** The specification, from SPECIFICATION or from INIT and NEXT. Null if there is none. */
  #specification(): Behavior | null {
    const { specification, init, next } = this.#configuration;
    if (specification !== null) {
      const behavior = splitBehavior(this.#expressions, this.formula(specification));
      for (const each of behavior.temporal) requireNoSafety(this.#expressions, each);
      return behavior;
    }
    if (init === null && next === null) return null;
    if (init === null || next === null)
      throw invalidModel(
        "A configuration with only one of INIT and NEXT is not covered by the compiled engine.",
      );
    const action = this.formula(next);
    // NEXT has no subscript, and `#next` reads none. The action only fills its place.
    return {
      initial: [this.formula(init)],
      steps: [{ action, subscript: action }],
      always: [],
      temporal: [],
    };
  }

  /** The function that calls `emit` with each initial state. */
  #init({ initial }: Behavior): string {
    const conjuncts = initial.map((each) => ({
      ...each,
      context: { ...each.context, isInitial: true },
    }));
    const write = () => this.#actions.conjunction(conjuncts, () => "emit(now);");
    return `(now, emit) => {\n${indent(indent(this.#output.block(write)))}\n  }`;
  }

  /** The function that calls `emit` with each successor of a state. */
  #next({ steps, always }: Behavior): string {
    const [step] = steps;
    if (step === undefined || steps.length > 1 || always.length > 0) {
      throw new RefusedError(
        "A specification that is not Init /\\ [][Next]_vars /\\ fairness is not covered by the compiled engine.",
      );
    }
    const { expression, context } = step.action;
    const emit = this.#expressions.sites === null ? "emit(after);" : "emit();";
    const body = this.#output.block(() =>
      this.#actions.write(expression, context, "actions", () => emit),
    );
    return `(now, after, emit) => {\n${indent(indent(body))}\n  }`;
  }
}

function named(name: string, js: string): string {
  return `{ name: ${JSON.stringify(name)}, holds: ${js} }`;
}

function list(items: readonly string[]): string {
  if (items.length === 0) return "[]";
  return `[\n${items.map((item) => indent(indent(`${item},`))).join("\n")}\n  ]`;
}
