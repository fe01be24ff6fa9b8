/**
 * Instruments a spec, so that it reports the value of each formula while it is evaluated. Each
 * formula is wrapped in an operator that the caller of the spec supplies.
 * src/tla/engine/explained.ts turns those reports into explanations.
 */

import { Analysis } from "../../src/tla/compiler/analysis.ts";
import type { Configuration } from "../../src/tla/compiler/configuration.ts";
import { formOf } from "../../src/tla/compiler/operators.ts";
import { endOf } from "../../src/tla/compiler/spans.ts";
import {
  type Application,
  type Argument,
  applied,
  type Definition,
  definitionsByName,
  type Expression,
  type Id,
  isExpression,
  type Parameter,
  type SpecTree,
} from "../../src/tla/compiler/tree.ts";
import { armsOf, operandsOf, variableIn } from "../../src/tla/declared/syntax.ts";
import type { ExplainedDefinition, ExplainedText, Part } from "../../src/tla/engine/explained.ts";

/** The parts of a spec that are explained. */
export interface ExplainedParts {
  /** The definition that takes the step of an event: a CASE of `e.action = "Name" -> action`. */
  readonly step: string;
  /** Sequences of `<<"Name", property>>`. */
  readonly properties: readonly string[];
}

interface ExplainOptions extends ExplainedParts {
  readonly configuration: Configuration;
  /** The prefix of the names of definitions that may replace others. */
  readonly alternatives: string;
}

interface Explained {
  readonly spec: SpecTree;
  readonly text: ExplainedText;
  /** The definitions to export as functions that return values. */
  readonly values: readonly string[];
  /** The definitions that the caller of the spec supplies. */
  readonly foreign: readonly string[];
}

/**
 * The wrapping operators, and their numbers of operands. Each returns its last operand, except that
 * `$End` lets a false guard pass. With `n` as the number of the formula:
 * - a comparison becomes `$End(n, $Operand(a) = $Operand(b))`
 * - an effect becomes `$End(n, x' = e)`
 * - `\A x \in S : P` becomes `$End($Begin(n), \A x \in S : $Element(<<x>>, P))`
 * - any other formula F becomes `$End($Begin(n), F)`
 *
 * The engine tells these forms apart by the kind and the detail of the `Part`.
 */
const REPORTING = { $Begin: 1, $End: 2, $Operand: 1, $Element: 2 } as const;

/**
 * Where a formula is. A top-level conjunct of an action is a guard, and any other is a condition.
 */
interface Role {
  readonly isAction: boolean;
  readonly kind: "guard" | "condition";
}

/** Instruments a spec, and returns the source range of each formula. */
export function explained(spec: SpecTree, options: ExplainOptions): Explained {
  return new Instrumenter(spec, options).result();
}

/** The lines of a generated module that give those source ranges. */
export function textModule({ definitions, actions, properties }: ExplainedText): readonly string[] {
  return [
    "/** Where in the modules of the spec its formulas stand. */",
    "export const text: ExplainedText = {",
    "  definitions: {",
    ...Object.entries(definitions).map(([name, each]) => `    ${name}: ${JSON.stringify(each)},`),
    "  },",
    `  actions: ${JSON.stringify(actions)},`,
    `  properties: ${JSON.stringify(properties)},`,
    "};",
    "",
  ];
}

class Instrumenter {
  readonly #spec: SpecTree;
  readonly #options: ExplainOptions;
  readonly #analysis: Analysis;
  readonly #definitions: Map<Id, Definition>;
  readonly #parameters: Map<Id, Parameter>;
  readonly #byName: ReadonlyMap<string, Definition>;
  readonly #reporting: ReadonlyMap<string, Id>;
  /** The definitions that are parts of a step. Their conditions on the current state are guards. */
  readonly #actions = new Set<Id>();
  readonly #text = new Map<string, ExplainedDefinition>();
  /** The parts of the current definition. Its entry in `#text` holds this same array. */
  #parts: Part[] = [];
  /**
   * The number of the next part. The engine uses it as an index into the parts of all definitions,
   * in the order of `#text`. So one definition must be finished before the next begins.
   */
  #count = 0;
  #nextId: Id;

  constructor(spec: SpecTree, options: ExplainOptions) {
    this.#spec = spec;
    this.#options = options;
    this.#analysis = new Analysis(spec, new Map(), new Set());
    this.#definitions = new Map(spec.definitions);
    this.#parameters = new Map(spec.parameters);
    this.#nextId = 1 + Math.max(...this.#definitions.keys(), ...this.#parameters.keys());
    this.#byName = definitionsByName(spec);
    this.#reporting = new Map(
      Object.entries(REPORTING).map(([name, count]) => [name, this.#defineWrapper(name, count)]),
    );
  }

  result(): Explained {
    const step = this.#named(this.#options.step);
    const actions = armsOf(step.body).map((arm) => this.#action(...arm));
    const properties = this.#options.properties.flatMap((name) => this.#properties(name));
    this.#explain(step.body, step.place.module);
    const ofActions = new Set(this.#text.keys());
    const shown = properties.map(({ name, body }) => {
      const names = this.#explain(body, step.place.module);
      return [name, names.filter((each) => !ofActions.has(each) && this.#text.has(each))] as const;
    });
    const added = properties.map(({ name, body }) => this.#define(`Property_${name}`, [], body));
    return {
      spec: {
        ...this.#spec,
        definitions: this.#definitions,
        parameters: this.#parameters,
        rootDefinitions: [...this.#spec.rootDefinitions, ...added],
        assumptions: [],
      },
      text: {
        definitions: Object.fromEntries(this.#text),
        actions: Object.fromEntries(actions),
        properties: Object.fromEntries(shown),
      },
      values: [step.name, ...properties.map(({ name }) => `Property_${name}`)],
      foreign: Object.keys(REPORTING),
    };
  }

  #named(name: string): Definition {
    const definition = this.#byName.get(name);
    if (definition === undefined) throw new RangeError(`The spec does not define ${name}.`);
    return definition;
  }

  #define(name: string, parameters: readonly Id[], body: Expression): Id {
    const id = this.#nextId++;
    const { place } = body;
    this.#definitions.set(id, { id, name, place, parameters, body, isRecursive: false });
    return id;
  }

  /** Defines one operator of REPORTING. */
  #defineWrapper(name: string, count: number): Id {
    const parameters = Array.from({ length: count }, () => this.#nextId++);
    const place = { module: "", line: 1, column: 1 };
    for (const id of parameters) this.#parameters.set(id, { id, name: "x", place, arity: 0 });
    const last = { kind: "parameter", id: parameters.at(-1) ?? 0 } as const;
    return this.#define(name, parameters, applied(last, place));
  }

  /** An arm of the step: the name of its action, and the definition that it applies first. */
  #action(condition: Expression, action: Expression): readonly [name: string, definition: string] {
    const name = operandsOf(condition, "=")?.find((each) => each.kind === "string");
    const before = this.#actions.size;
    this.#findActions(action);
    // `#actions` keeps the order of insertion, so the first new entry is DoXxx. That only adds what
    // happens to the variables of other modules, so the definition inside it is preferred.
    const [outer, first = outer] = [...this.#actions].slice(before);
    if (name?.kind !== "string" || first === undefined) {
      throw new RangeError(
        `${this.#options.step} has an arm that is not e.action = "Name" -> action.`,
      );
    }
    return [name.value, this.#analysis.definition(first).name];
  }

  /**
   * Collects the definitions that read the next state, except those in an operand of another
   * definition.
   */
  #findActions(expression: Argument): void {
    if (expression.kind === "let") this.#findActions(expression.body);
    if (expression.kind !== "apply") return;
    const { operator, operands } = expression;
    if (operator.kind === "builtin") for (const operand of operands) this.#findActions(operand);
    if (operator.kind !== "definition" || this.#actions.has(operator.id)) return;
    if (!this.#readsNext(expression)) return;
    // It is added before the definitions in its body. `#action` relies on that order.
    this.#actions.add(operator.id);
    this.#findActions(this.#analysis.definition(operator.id).body);
  }

  /** The properties of a sequence of `<<"Name", property>>`. */
  #properties(list: string): readonly { readonly name: string; readonly body: Expression }[] {
    return (operandsOf(this.#named(list).body, "$Tuple") ?? []).map((pair) => {
      const [name, body] = operandsOf(pair, "$Tuple") ?? [];
      if (name?.kind === "string" && body !== undefined && isExpression(body)) {
        return { name: name.value, body };
      }
      throw new RangeError(`${list} is not a sequence of <<"Name", property>>.`);
    });
  }

  #readsNext(expression: Expression): boolean {
    return this.#analysis.reads.in(expression, null).next;
  }

  /** The definitions of the root module that an expression names, in a LET of it as well. */
  #namesIn(expression: Expression): readonly string[] {
    const { definitions } = this.#analysis.referencesIn(expression);
    const names = definitions.flatMap((id) => {
      const { name, body } = this.#analysis.definition(id);
      return this.#byName.get(name)?.id === id ? [name] : this.#namesIn(body);
    });
    return [...new Set(names)];
  }

  /**
   * Instruments every definition that an expression uses, except those of the module `hidden`.
   * Returns their names.
   */
  #explain(expression: Expression, hidden: string, seen = new Set<string>()): readonly string[] {
    const { configuration, alternatives } = this.#options;
    for (const name of this.#namesIn(expression)) {
      const definition = this.#named(name);
      if (seen.has(name) || this.#analysis.isStandard(definition)) continue;
      seen.add(name);
      if (definition.place.module !== hidden) this.#explainDefinition(definition);
      this.#explain(definition.body, hidden, seen);
      const targets = configuration.overrides.filter((override) => override.name === name);
      // An alternative or an override may run in its place. A name that is not defined falls back
      // to the definition itself, which is in `seen` already.
      for (const other of [`${alternatives}${name}`, ...targets.map(({ target }) => target)]) {
        const { id, place } = this.#byName.get(other) ?? definition;
        this.#explain(applied({ kind: "definition", id }, place), hidden, seen);
      }
    }
    return [...seen];
  }

  /** Notes the lines of a definition, and instruments its body if that is a formula. */
  #explainDefinition(definition: Definition): void {
    const { id, name, place, body } = definition;
    if (this.#text.has(name)) return;
    this.#parts = [];
    this.#text.set(name, [place.module, place.line, endOf(place).line, this.#parts]);
    if (this.#analysis.typeOf(body) !== "boolean") return;
    const isAction = this.#actions.has(id);
    const role: Role = { isAction, kind: isAction ? "guard" : "condition" };
    this.#definitions.set(id, { ...definition, body: this.#formula(body, role) });
  }

  /** The same formula, with all its parts instrumented. */
  #formula<Of extends Argument>(expression: Of, role: Role): Of | Expression {
    if (expression.kind === "operator") return expression;
    if (expression.kind === "let") {
      for (const id of expression.definitions) this.#explainLocal(id, role);
      return { ...expression, body: this.#formula(expression.body, role) };
    }
    if (expression.kind !== "apply") return this.#part(expression, role);
    const parts = (partRole: Role) => ({
      ...expression,
      operands: expression.operands.map((operand) => this.#formula(operand, partRole)),
    });
    // A false conjunct fails the whole, so it keeps the role. Under the other connectives a part
    // may be false in a step that is allowed, so it is only a condition.
    switch (formOf(expression)) {
      case "and":
        return parts(role);
      case "or":
      case "implication":
      case "if":
        return parts({ ...role, kind: "condition" });
      case "exists":
        // Only an `\E` that assigns is opened, to show its effects. Any other is reported as a
        // whole.
        if (!role.isAction || !this.#readsNext(expression)) break;
        return parts({ ...role, kind: "condition" });
      case "forAll":
        return this.#forAll(expression, role);
      default:
        break;
    }
    return this.#part(expression, role);
  }

  /** Instruments a conjunction or disjunction that a LET defines. */
  #explainLocal(id: Id, role: Role): void {
    const definition = this.#analysis.definition(id);
    if (!["and", "or"].includes(formOf(definition.body) ?? "")) return;
    const body = this.#formula(definition.body, { ...role, kind: "condition" });
    this.#definitions.set(id, { ...definition, body });
  }

  /** Instruments `\A`, so that it also reports each element that it tries. */
  #forAll(expression: Application, role: Role): Expression {
    const { place, bounds, operands } = expression;
    const bound = bounds.flatMap(({ parameters }) => parameters);
    const names = bound.map((id) => this.#parameters.get(id)?.name ?? "?");
    const number = this.#number(expression, "all", names.join(" "));
    const elements = bound.map((id) => applied({ kind: "parameter", id }, place));
    const tuple = applied({ kind: "builtin", name: "$Tuple" }, place, elements);
    const bodies = operands.map((body) =>
      this.#report("$Element", tuple, this.#formula(body, { ...role, kind: "condition" })),
    );
    const whole = { ...expression, operands: bodies };
    return this.#report("$End", this.#report("$Begin", number), whole);
  }

  /**
   * Instruments a formula that is not split further. One that assigns is an effect, and a
   * comparison reports its operands.
   */
  #part(expression: Expression, { isAction, kind }: Role): Expression {
    if (isAction && this.#readsNext(expression)) {
      const number = this.#number(expression, "effect", this.#variableOf(expression));
      return this.#report("$End", number, expression);
    }
    const sign = expression.kind === "apply" ? this.#analysis.comparisonOf(expression) : null;
    const number = this.#number(expression, kind, sign);
    if (sign === null || expression.kind !== "apply") {
      return this.#report("$End", this.#report("$Begin", number), expression);
    }
    const operands = expression.operands.map((operand) => this.#report("$Operand", operand));
    return this.#report("$End", number, { ...expression, operands });
  }

  /** The variable that `x' = value` assigns. */
  #variableOf(expression: Expression): string | null {
    const [left] = operandsOf(expression, "=") ?? [];
    const [variable] = operandsOf(left, "'") ?? [];
    const id = variableIn(variable, this.#spec);
    return id === null ? null : (this.#spec.declarations.get(id)?.name ?? null);
  }

  /** Records a part of the current definition, and returns its number. */
  #number({ place }: Expression, kind: Part[0], detail: string | null): Expression {
    const end = endOf(place);
    const range = [place.line, place.column, end.line, end.column] as const;
    this.#parts.push(detail === null ? [kind, ...range] : [kind, ...range, detail]);
    return { kind: "number", place, value: this.#count++ };
  }

  #report(name: keyof typeof REPORTING, ...operands: readonly Argument[]): Expression {
    const id = this.#reporting.get(name) ?? 0;
    const place = operands.at(-1)?.place ?? { module: "", line: 1, column: 1 };
    return applied({ kind: "definition", id }, place, operands);
  }
}
