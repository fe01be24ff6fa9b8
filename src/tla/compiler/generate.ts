/**
 * The compiler's main file: turns a spec and a configuration into the text of a JavaScript module.
 *
 * 1. Parsing. sany.ts runs SANY, and read.ts turns its XML into a tree (tree.ts).
 *    configuration.ts reads a .cfg, and overrides.ts resolves its replacements.
 * 2. Analysis. analysis.ts finds which states a definition reads, what is primed, and what is always
 *    evaluated. operators.ts is the table of all operators. accepted.ts rejects what the tests have
 *    not compared with TLC.
 * 3. Values. expressions.ts passes each kind of expression to its file: builtins.ts, quantifiers.ts,
 *    records.ts, references.ts, lets.ts, calls.ts. They call each other through `ExpressionWriter`
 *    (writer.ts). A `Context` (scope.ts) says what each name is bound to: see ../README.md.
 * 4. States. actions.ts compiles Init and Next. Each formula gets a `then`, which writes the code
 *    that runs if the formula is true.
 * 5. The model. model-fields.ts compiles what the configuration names, such as the invariants.
 *
 * The generated code calls src/tla/engine/runtime.ts, and output.ts chooses its names. targets.ts
 * lists what is compiled into this package: `lockstep compile --check` shows whether that changed.
 */

import { RefusedError, showLocation, UndefinedNameError } from "../engine/errors.ts";
import { showPlace } from "../setup/configuration-tokens.ts";
import { requireAccepted } from "./accepted.ts";
import type { ActionCalls } from "./action-calls.ts";
import { Actions } from "./actions.ts";
import { Analysis } from "./analysis.ts";
import type { Configuration } from "./configuration.ts";
import type { TextAt } from "./conjuncts.ts";
import { replaceConstantOperators } from "./constant-operators.ts";
import { exported } from "./exports.ts";
import { Expressions } from "./expressions.ts";
import { InnerActions } from "./inner-actions.ts";
import { ModelFields } from "./model-fields.ts";
import { indent, Output } from "./output.ts";
import { overridden, overriddenBy, requireConstantLevels } from "./overrides.ts";
import { TOP } from "./scope.ts";
import { readShapes } from "./shapes.ts";
import {
  type Argument,
  applied,
  type Declaration,
  type Definition,
  definitionsByName,
  type Id,
  type SpecTree,
  unsupported,
} from "./tree.ts";
import { partOf, type Type } from "./types.ts";

export interface GenerateOptions {
  readonly spec: SpecTree;
  readonly configuration: Configuration;
  /** The definitions to export as functions that generate states. */
  readonly steps?: readonly string[];
  /** The definitions to export as functions that return values. */
  readonly values?: readonly string[];
  /** The definitions that the caller of the spec supplies, in place of the spec's own. */
  readonly foreign?: readonly string[];
  /** The prefix of the names of definitions that may replace others: ForgottenX for X. */
  readonly alternatives?: string;
  /**
   * Whether the spec declares its types (shapes.ts). Its `steps` then start from a copy of the
   * current state, and overwrite all of the next state that they are given.
   */
  readonly hasShapes?: boolean;
  /** Whether to write the code of a search, with caches: see sites.ts. It has no initial states. */
  readonly isCached?: boolean;
  /** Whether to write TypeScript, with types, and not JavaScript. */
  readonly isTyped?: boolean;
  /** Gives the text of conjuncts, to be included in the compiled spec. */
  readonly textAt?: TextAt;
  /**
   * Whether a named guard with disjuncts is one conjunct, which is reported and waived as a whole.
   */
  readonly hasWholeRules?: boolean | undefined;
  /** Whether a step gets a label too, with its action where TLC says `Next`: see inner-actions.ts. */
  readonly namesInnerActions?: boolean;
  /** With that: definitions whose actions get their own labels, wherever a module MC… calls them. */
  readonly lists?: readonly string[];
  /** Whether plain code keeps the calls of actions in `R.openCalls`. */
  readonly recordsCalls?: boolean;
}

/**
 * The body of a function of the runtime `R`, the constants `C` and the foreign definitions
 * `H`, returning a CompiledSpec.
 */
export function generate(options: GenerateOptions): string {
  const { spec, configuration } = options;
  const byName = definitionsByName(spec);
  const find = (name: string) => findDefinition(byName, name, spec);
  try {
    return new Generator({
      ...options,
      spec: replaceConstantOperators(spec, configuration.overrides, find),
    }).generate();
  } catch (error) {
    if (!(error instanceof RangeError && error.message.includes("call stack"))) throw error;
    throw new RefusedError(
      `The definitions of module ${spec.rootModule} are nested too deeply, or a replacement in the configuration uses what it replaces. That is not covered by the compiled engine.`,
    );
  }
}

function findDefinition(
  byName: ReadonlyMap<string, Definition>,
  name: string,
  spec: SpecTree,
): Definition {
  const definition = byName.get(name);
  if (definition !== undefined) return definition;
  throw new UndefinedNameError(
    `The configuration names ${name}, which module ${spec.rootModule} does not define.`,
    { reason: { code: "undefinedName", name } },
  );
}

/** A constant's name in the spec, and in JavaScript. */
interface Named {
  readonly name: string;
  readonly js: string;
}

class Generator {
  readonly #options: GenerateOptions;
  readonly #byName: ReadonlyMap<string, Definition>;
  readonly #output: Output;
  /** The constants that get their values when the spec is run, and their names in JavaScript. */
  readonly #constants: Named[] = [];
  /** The constants that the configuration replaces by a definition. */
  readonly #overriddenConstants: (Named & { readonly target: Definition })[] = [];
  readonly #expressions: Expressions;
  readonly #actions: Actions;
  readonly #model: ModelFields;

  constructor(options: GenerateOptions) {
    this.#options = options;
    this.#output = new Output({ isTyped: options.isTyped ?? false });
    const { spec, configuration } = options;
    if (configuration.postcondition !== null) {
      throw new RefusedError("The configuration has a POSTCONDITION, which only TLC evaluates.");
    }
    for (const { text, place } of configuration.onlyForTlc) {
      const entry = `${text} (${showPlace(place)})`;
      throw new RefusedError(
        `The configuration's ${entry} is not covered by the compiled engine.`,
        { place },
      );
    }
    this.#byName = definitionsByName(spec);
    const overrides = overriddenBy(spec, configuration.overrides, (name) => this.#definition(name));
    const names = this.#declaredConstants();
    // `Name = value` in a configuration may also replace a definition.
    const replaced = new Set<Id>();
    for (const name of configuration.constants.keys()) {
      const [, module = null, own = name] = /^\[(\w+)\](.*)/.exec(name) ?? [];
      for (const { id } of overridden(spec, { name: own, module })) {
        replaced.add(id);
        names.set(id, this.#constant(name));
      }
    }
    const analysis = new Analysis(spec, overrides, replaced, this.#alternatives());
    requireConstantLevels(analysis, this.#overriddenConstants);
    const { foreign, hasShapes = false } = options;
    this.#expressions = new Expressions(analysis, this.#output, names, new Set(foreign), {
      startsFromCopy: hasShapes,
      isCached: options.isCached,
    });
    if (hasShapes) {
      const { declared } = this.#expressions;
      const declare = (name: string, type: Type) => declared.set(name, type);
      readShapes(
        this.#expressions,
        this.#definition("Shapes"),
        (set) => this.#elementsOf(set),
        declare,
      );
    }
    // Without a next-state relation there is no search, so no count of states must match TLC's.
    const isExploring = configuration.specification !== null || configuration.next !== null;
    this.#actions = new Actions(this.#expressions, isExploring, options.textAt);
    const inner = options.namesInnerActions
      ? new InnerActions(this.#expressions, options.lists ?? [])
      : null;
    if (isExploring && !hasShapes)
      this.#expressions.writeAction = (action, context, then) => {
        const write = () => this.#actions.write(action, context, "part", then);
        return inner?.inTrial(write) ?? write();
      };
    this.#actions.calls.hasWholeRules = options.hasWholeRules === true;
    this.#actions.calls.inner = inner;
    this.#actions.recordsCalls = options.recordsCalls === true;
    this.#model = new ModelFields(configuration, this.#expressions, this.#actions, (name) =>
      this.#definition(name),
    );
  }

  /** The formulas from which all evaluation starts. */
  #compiledFormulas(): readonly Argument[] {
    const { configuration, spec, steps = [], values = [] } = this.#options;
    const { specification, init, next, symmetry, view } = configuration;
    const { invariants, properties, constraints, actionConstraints } = configuration;
    const names = [
      ...[specification, init, next, symmetry, view].flatMap((name) => name ?? []),
      ...[invariants, properties, constraints, actionConstraints, steps, values].flat(),
    ];
    const definitions = [
      ...names.map((name) => this.#definition(name)),
      ...this.#overriddenConstants.map(({ target }) => target),
    ];
    const named = definitions.map(({ id, place }) => applied({ kind: "definition", id }, place));
    return [...spec.assumptions, ...named];
  }

  /** The type of a set's elements. The code that is written to find it is discarded. */
  #elementsOf(set: Argument): Type {
    const { analysis, constantNames, foreign, declared } = this.#expressions;
    const scratch = new Expressions(
      analysis,
      new Output({ isTyped: false }),
      constantNames,
      foreign,
      { startsFromCopy: false },
    );
    for (const [name, type] of declared) scratch.declared.set(name, type);
    return partOf("set", scratch.value(set, TOP).type);
  }

  /** The JavaScript of each constant that the spec declares. */
  #declaredConstants(): Map<Id, string> {
    const { spec, configuration } = this.#options;
    const names = new Map<Id, string>();
    for (const id of spec.rootDeclarations) {
      const { kind, name, arity, place } = spec.declarations.get(id) as Declaration;
      if (kind === "variable") {
        // A variable becomes a field, `now.name`. That does not work for these names.
        if (/^(\d|__proto__$)/.test(name)) unsupported(`a variable named ${name}`, place);
        continue;
      }
      // `replaceConstantOperators` has removed each use of it.
      if (arity > 0) continue;
      const override = configuration.overrides.find(
        (each) => each.module === null && each.name === name,
      );
      if (override === undefined) {
        names.set(id, this.#constant(name));
        continue;
      }
      const target = this.#definition(override.target);
      const js = this.#output.global(name);
      names.set(id, `${js}()`);
      this.#overriddenConstants.push({ name, js, target });
    }
    return names;
  }

  #constant(name: string): string {
    const js = this.#output.global(name);
    this.#constants.push({ name, js });
    return js;
  }

  /** The alternative of each definition that has one: ForgottenX for X. */
  #alternatives(): ReadonlyMap<Id, Id> {
    const prefix = this.#options.alternatives;
    if (prefix === undefined) return new Map();
    const pairs = [...this.#byName].flatMap(([name, { id }]): [Id, Id][] => {
      const alternative = this.#byName.get(`${prefix}${name}`);
      return alternative === undefined ? [] : [[id, alternative.id]];
    });
    return new Map(pairs);
  }

  #definition(name: string): Definition {
    return findDefinition(this.#byName, name, this.#options.spec);
  }

  /**
   * Writes the module. The fields are compiled first, because that adds the functions which they
   * call.
   */
  generate(): string {
    const { rootModule } = this.#options.spec;
    const { analysis, foreign } = this.#expressions;
    const { variables } = analysis;
    const constants = this.#constants.map(({ name, js }) =>
      this.#output.setting(js, `R.constant(constants, ${JSON.stringify(name)})`),
    );
    const replaced = this.#overriddenConstants.map(({ js }) => js);
    const parts = { ...this.#model.write(replaced), operators: this.#exports() };
    requireAccepted(analysis, this.#compiledFormulas(), foreign, {
      hasLiveness: "liveness" in parts,
    });
    const overridden = this.#overriddenConstants.map(({ js, target }) =>
      this.#output.memoizedFunction(js, () => this.#expressions.value(target.body, TOP)),
    );
    const { actions, inner } = this.#actions.calls;
    const typed = this.#output.isTyped ? ": Value" : "";
    const blank = variables.map((name) => `${name}: R.UNASSIGNED`).join(", ");
    const copy = variables.map((name) => `${name}: from.${name}`).join(", ");
    return [
      `/** The constants of module ${rootModule}. */`,
      ...constants,
      ...overridden,
      "",
      "/** A state whose variables have no values yet. */",
      `const blank = () => ({ ${blank} });`,
      `const copy = (from${typed}) => ({ ${copy} });`,
      "",
      ...this.#output.functions.flatMap((text) => [text, ""]),
      this.#output.declaration(
        "configure",
        ["constants"],
        indent(this.#output.settings.join("\n")),
      ),
      "configure(C);",
      "",
      "return {",
      `  name: ${JSON.stringify(rootModule)},`,
      `  variables: ${JSON.stringify(variables)},`,
      "  configure,",
      "  blank,",
      "  copy,",
      ...Object.entries(parts).map(([name, js]) => `  ${name}: ${js},`),
      `  conjuncts: ${JSON.stringify(this.#actions.conjuncts.list)},`,
      `  actions: ${JSON.stringify([...actions])},`,
      ...(inner === null ? [] : [`  inner: ${inner.field},`]),
      `  places: ${JSON.stringify(this.#locations())},`,
      "};",
    ].join("\n");
  }

  /**
   * The locations of the actions, and of what the configuration names. The view's key is `VIEW`.
   */
  #locations(): Readonly<Record<string, string>> {
    const { configuration, spec } = this.#options;
    const { invariants, properties, constraints, actionConstraints, view } = configuration;
    const locations: Record<string, string> = {};
    const add = (key: string, name: string): void => {
      const definition = this.#byName.get(name);
      if (definition !== undefined) locations[key] = showLocation(definition.place);
    };
    const names = [...invariants, ...properties, ...constraints, ...actionConstraints];
    for (const name of [...names, ...this.#actions.calls.actions]) add(name, name);
    if (properties.length > 0) add("the fairness", configuration.specification ?? "");
    if (view !== null) add("VIEW", view);
    for (const [i, { place }] of spec.assumptions.entries()) {
      locations[`ASSUME ${i + 1}`] = showLocation(place);
    }
    return locations;
  }

  /** The exported definitions: `steps` generate states, and `values` return a value. */
  #exports(): string {
    const { steps = [], values = [], hasShapes } = this.#options;
    const operands = hasShapes
      ? this.#elementsOf(this.#model.formula("Operands").expression)
      : "unknown";
    const entry = (name: string, calls: ActionCalls | null) =>
      `    ${name}: ${exported(this.#expressions, this.#definition(name), operands, calls)},`;
    const all = [
      ...steps.map((name) => entry(name, this.#actions.calls)),
      ...values.map((name) => entry(name, null)),
    ];
    return all.length === 0 ? "{}" : `{\n${all.join("\n")}\n  }`;
  }
}
