/**
 * Finds the constructs of TLA+ that a formula uses, through all its definitions, and the level of
 * each use.
 */
import type { SourceLocation } from "../engine/errors.ts";
import type { Analysis } from "./analysis.ts";
import { builtinOperator, standardOperator } from "./operators.ts";
import {
  type Application,
  type Argument,
  type Definition,
  type Id,
  type Operator,
  parts,
  sourceOf,
} from "./tree.ts";

/** What an expression reads: no variable, variables, or primed variables. */
export const LEVELS = ["constant", "state", "action"] as const;
export type Level = (typeof LEVELS)[number];

/** A level by its position in `LEVELS`. */
type Rank = number;
const [CONSTANT, STATE, ACTION] = [0, 1, 2];

/** Called for each use. A construct has SANY's name, `Module's Operator`, or a description. */
export type OnUse = (construct: string, level: Level, place: SourceLocation) => void;

/** An operator with the scope in which its names have their meaning. */
interface Closure {
  readonly operator: Operator;
  readonly scope: Scope;
}

/** What a name stands for. Of a value, only its level matters here. */
type Meaning = Rank | Closure;

class Scope {
  /** The parameters, and the declarations that an INSTANCE replaces. */
  readonly names: Map<Id, Meaning>;
  /** The scope of the definitions of the module: it has what an INSTANCE substitutes. */
  readonly module: Scope;
  /** The definitions of LETs, with their scopes. */
  readonly locals: Map<Id, Scope>;
  /** The levels of the applications of this scope's definitions that were visited. */
  readonly visited = new Map<string, Rank>();

  constructor(parent: Scope | null, { isModule = parent === null } = {}) {
    this.names = new Map(parent?.names);
    this.locals = new Map(parent?.locals);
    this.module = isModule || parent === null ? this : parent.module;
  }
}

/** Visits formulas. A definition is visited once for each combination of its operands' levels. */
export class Uses {
  readonly #analysis: Analysis;
  readonly #onUse: OnUse;
  readonly #foreign: ReadonlySet<string>;
  /** Whether fairness and liveness are visited. No safety property depends on them. */
  hasLiveness = false;
  readonly #top = new Scope(null);

  /** @param foreign the definitions whose text is not compiled */
  constructor(analysis: Analysis, onUse: OnUse, foreign: ReadonlySet<string> = new Set()) {
    this.#analysis = analysis;
    this.#onUse = onUse;
    this.#foreign = foreign;
  }

  /** Reports the uses of a formula of the root module. Parameters without a value are constants. */
  visit(formula: Argument): Level {
    return LEVELS[this.#rank(formula, this.#top)] as Level;
  }

  #note(construct: string, rank: Rank, place: SourceLocation): Rank {
    this.#onUse(construct, LEVELS[rank] as Level, place);
    return rank;
  }

  /** Reports the uses in an expression, and returns its level. */
  #rank(expression: Argument, scope: Scope): Rank {
    const { place } = expression;
    if (expression.kind === "apply") return this.#application(expression, scope);
    if (expression.kind === "let") {
      const inner = new Scope(scope);
      // They are visited only where they are called, and may call each other.
      for (const id of expression.definitions) inner.locals.set(id, inner);
      return this.#note("LET", this.#rank(expression.body, inner), place);
    }
    if (expression.kind !== "instantiated") return CONSTANT;
    // The definitions that the body calls must see the substitutions too, so this is their module.
    const inner = new Scope(scope, { isModule: true });
    for (const { declaration, argument } of expression.substitutions) {
      if (this.#analysis.primes.isPrimingOperator(argument))
        this.#note("an INSTANCE with an operator that primes its parameter", ACTION, place);
      inner.names.set(declaration, this.#meaning(argument, scope));
    }
    return this.#note("INSTANCE", this.#rank(expression.body, inner), place);
  }

  /** What a parameter gets for this argument: its level, or the operator with its scope. */
  #meaning(argument: Argument, scope: Scope): Meaning {
    if (argument.kind !== "operator") return this.#rank(argument, scope);
    const { operator } = argument;
    const passedOn = operator.kind === "builtin" ? undefined : scope.names.get(operator.id);
    return passedOn ?? { operator, scope };
  }

  /** `#rank` for an operator with its operands and bounds. */
  #application(expression: Application, scope: Scope): Rank {
    const { operator, bounds, place } = expression;
    if (operator.kind === "builtin") {
      const { form, isTemporal } = builtinOperator(operator.name);
      if (isTemporal && form !== "always" && !this.hasLiveness) return ACTION;
    }
    const operands = parts(expression).map((part) => this.#meaning(part, scope));
    const rank = this.#applied({ operator, scope }, operands, place);
    if (bounds.some(({ isTuple }) => isTuple))
      this.#note("a tuple of bound variables", rank, place);
    return rank;
  }

  /** The level of an operator that is applied to operands with these meanings. */
  #applied(
    { operator, scope }: Closure,
    operands: readonly Meaning[],
    place: SourceLocation,
  ): Rank {
    // A passed operator has no level of its own. It counts where it is applied.
    const highest = Math.max(CONSTANT, ...operands.filter((each) => typeof each === "number"));
    if (operator.kind === "builtin") {
      const { form, spansStates, isTemporal } = builtinOperator(operator.name);
      if (form === "enabled") return this.#note("ENABLED", STATE, place);
      // These are not reported. temporal.ts rejects the temporal operators that it does not know.
      if (isTemporal || SYNTAX.has(operator.name)) return highest;
      return this.#note(operator.name, spansStates ? ACTION : highest, place);
    }
    if (operator.kind === "definition") {
      // Neither a replaced body nor a foreign one is compiled, so its constructs are not used.
      if (this.#analysis.isConstant(operator.id)) return CONSTANT;
      const definition = this.#analysis.definition(operator.id);
      if (this.#foreign.has(definition.name)) return highest;
      if (standardOperator(definition) === null)
        return this.#call(definition, scope, operands, highest, place);
      const name = definition.name.slice(definition.name.lastIndexOf("!") + 1);
      // A standard operator, such as SortSeq, applies a passed one to at most two parts of its operands.
      const passed = operands.map((each) => this.#passed(each, [highest, highest], place));
      const rank = Math.max(highest, ...passed);
      return this.#note(`${sourceOf(definition.body).place.module}'s ${name}`, rank, place);
    }
    // A parameter or a declaration is left. The scope has it only if a call or an INSTANCE has
    // bound it.
    const meaning = scope.names.get(operator.id);
    if (meaning !== undefined) return this.#passed(meaning, operands, place);
    const declaration = this.#analysis.spec.declarations.get(operator.id);
    return declaration?.kind === "variable" ? STATE : highest;
  }

  /** The level of what was passed: a value, or an operator that is applied here. */
  #passed(meaning: Meaning, operands: readonly Meaning[], place: SourceLocation): Rank {
    if (typeof meaning === "number") return meaning;
    const what = meaning.operator.kind === "builtin" ? "a built-in operator" : "an operator";
    return this.#note(`${what} as an argument`, this.#applied(meaning, operands, place), place);
  }

  /**
   * The level of a call of a definition of the spec. `highest` is the highest level of its
   * operands.
   */
  #call(
    definition: Definition,
    scope: Scope,
    operands: readonly Meaning[],
    highest: Rank,
    place: SourceLocation,
  ): Rank {
    const { id, name, parameters, body, isRecursive } = definition;
    const home = name === "LAMBDA" ? scope : (scope.locals.get(id) ?? scope.module);
    const key = [id, ...operands.map(keyOf)].join(" ");
    const known = home.visited.get(key);
    if (known !== undefined) return known;
    // A recursive call finds this provisional level.
    home.visited.set(key, highest);
    const inner = new Scope(home);
    for (const [i, each] of parameters.entries()) inner.names.set(each, operands[i] ?? CONSTANT);
    const other = this.#analysis.alternativeOf(definition);
    const ofOther = other ? this.#call(other, scope, operands, highest, place) : CONSTANT;
    const rank = Math.max(this.#rank(body, inner), ofOther);
    home.visited.set(key, rank);
    return isRecursive ? this.#note("RECURSIVE", rank, place) : rank;
  }
}

/** SANY's parts of CASE, EXCEPT and records, which mean nothing alone. */
const SYNTAX: ReadonlySet<string> = new Set(["$Pair", "$Seq"]);

/** There are finitely many keys, so a recursion that passes operators on terminates. */
function keyOf(meaning: Meaning): string {
  if (typeof meaning === "number") return String(meaning);
  const ranks = [...meaning.scope.names].filter(([, each]) => typeof each === "number");
  return JSON.stringify([meaning.operator, ranks]);
}
