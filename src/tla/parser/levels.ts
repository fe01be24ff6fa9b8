/**
 * Checks levels: an expression is constant, reads a state, reads a step, or is temporal. It
 * evaluates each definition on the levels of its operands, so `Op(x')` fails if `Op` adds a prime.
 *
 * It works like an interpreter whose values are levels. A `Scope` gives each parameter the level of
 * its operand, or the operator that was passed. A body is visited once as it is written, with
 * constants for its parameters, and again for its calls. Only the first visit checks the form of
 * temporal formulas. A call whose result is ignored is made for the mistakes that it throws.
 */
import type {
  Application,
  Argument,
  Definition,
  Expression,
  Id,
  Instantiated,
  LetExpression,
  Operator,
} from "../compiler/tree.ts";
import { subexpressions } from "../compiler/tree.ts";
import type { SourceLocation } from "../engine/errors.ts";
import { MistakeError, mistake, unread } from "./mistake.ts";
import type { ModuleScope, Tables } from "./names.ts";
import {
  ACTION,
  CONSTANT,
  checkTemporalForm,
  hasOwnLevel,
  type Level,
  levelOfBuiltin,
  STATE,
} from "./operator-levels.ts";

/** An operator that was passed as an operand, with the scope of its names. */
interface Closure {
  readonly operator: Operator;
  readonly scope: Scope;
}

type Operand = Level | Closure;

/** The key of `@` among the names. */
const AT: Id = -1;

class Scope {
  /** The parameters and the replaced declarations. */
  readonly names = new Map<Id, Operand>();
  /** The definitions of a LET. */
  readonly locals = new Set<Id>();
  /** The levels of calls of this scope's definitions. */
  readonly calls = new Map<string, Level>();
  readonly outer: Scope | null;
  /** The scope of the definitions of the module. */
  readonly module: Scope;
  /** Whether the text is read as it stands, with constants for all parameters. */
  readonly isAsWritten: boolean;

  constructor(
    outer: Scope | null,
    { isAsWritten }: { isAsWritten: boolean },
    module = outer?.module,
  ) {
    this.outer = outer;
    this.isAsWritten = isAsWritten;
    this.module = module ?? this;
  }

  find(id: Id): Operand | undefined {
    return this.names.get(id) ?? this.outer?.find(id);
  }

  /** The scope in which a definition was written: that of its LET, or else the module's. */
  homeOf(id: Id): Scope {
    for (let scope: Scope | null = this; scope !== null; scope = scope.outer)
      if (scope.locals.has(id)) return scope;
    return this.module;
  }
}

export class Levels {
  readonly #tables: Tables;
  readonly #top = new Scope(null, { isAsWritten: true });
  /** The scopes of instantiated modules, by the levels of their substitutions. */
  readonly #instances = new Map<string, Scope>();
  readonly #constantModules = new Map<ModuleScope, boolean>();

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  /** Checks a formula of a module, and gives its level. @throws MistakeError, UnreadError */
  check(formula: Expression): Level {
    return this.#level(formula, this.#top);
  }

  checkAssumption(formula: Expression): void {
    if (this.check(formula) === CONSTANT) return;
    const advice = "State a fact about variables as an INVARIANT of the configuration.";
    mistake(formula.place, "An ASSUME may use only constants.", advice);
  }

  /** A recursive definition may not prime a parameter, so it must take actions as operands. */
  checkRecursion(id: Id, scope = this.#top): void {
    const { isRecursive, parameters, name, place } = this.#definition(id);
    if (!isRecursive) return;
    this.#call(id, [], scope, place);
    const operands = parameters.map(() => ACTION);
    try {
      this.#body(id, operands, scope, { isAsWritten: false });
    } catch (error) {
      if (!(error instanceof MistakeError)) throw error;
      mistake(place, `${name} is recursive, so it may not prime a parameter.`);
    }
  }

  #definition(id: Id): Definition {
    return this.#tables.definitions.get(id) as Definition;
  }

  /**
   * The level of an expression. It throws for a mistake of levels, such as a prime under a prime.
   */
  #level(expression: Expression, scope: Scope): Level {
    switch (expression.kind) {
      case "number":
      case "string":
        return CONSTANT;
      case "at":
        return levelOf(scope.find(AT));
      case "unsupported":
        return this.#level(this.#tables.hidden.get(expression) as Application, scope);
      case "let":
        return this.#let(expression, scope);
      case "instantiated":
        return this.#instantiated(expression, scope);
      case "apply":
        return this.#application(expression, scope);
    }
  }

  /** What a parameter gets for this argument: its level, or the operator with its scope. */
  #operand(argument: Argument, scope: Scope): Operand {
    if (argument.kind !== "operator") return this.#level(argument, scope);
    const { operator } = argument;
    if (operator.kind === "builtin") return { operator, scope };
    const passedOn = scope.find(operator.id);
    if (passedOn !== undefined) return passedOn;
    if (operator.kind !== "definition") return { operator, scope };
    if (this.#definition(operator.id).name !== "LAMBDA") return { operator, scope };
    // A LAMBDA sees the names around it, like a definition of a LET. It is checked here, because it
    // might never be called.
    const home = new Scope(scope, { isAsWritten: scope.isAsWritten });
    home.locals.add(operator.id);
    this.#body(operator.id, [], home, { isAsWritten: scope.isAsWritten });
    return { operator, scope: home };
  }

  /** The level of an operator with its operands, and with the sets of its bound variables. */
  #application(application: Application, scope: Scope): Level {
    const { operator, bounds, place } = application;
    if (operator.kind === "builtin" && operator.name === "$Except")
      return this.#except(application, scope);
    const operands = application.operands.map((each) => this.#operand(each, scope));
    if (operator.kind !== "builtin") return this.#apply(operator, operands, scope, place);
    const levels = operands.map(levelOf);
    const sets = bounds.map(({ domain }) => (domain ? this.#level(domain, scope) : CONSTANT));
    if (scope.isAsWritten) checkTemporalForm(operator.name, application, levels, sets);
    return levelOfBuiltin(operator.name, levels, sets, place);
  }

  /**
   * The level of an EXCEPT. `@` has the level of the function and of the paths and values before
   * it.
   */
  #except({ operands, place }: Application, scope: Scope): Level {
    const [base, ...updates] = operands as readonly [Expression, ...Application[]];
    const levels = [this.#level(base, scope)];
    for (const update of updates) {
      const [path, value] = update.operands as readonly [Expression, Expression];
      levels.push(this.#level(path, scope));
      const inner = new Scope(scope, { isAsWritten: scope.isAsWritten });
      inner.names.set(AT, Math.max(...levels));
      levels.push(this.#level(value, inner));
    }
    return levelOfBuiltin("$Except", levels, [], place);
  }

  /**
   * The level of an operator on these operands. A parameter or a declaration has at least the level
   * of its operands, even if the operator that it stands for ignores them.
   */
  #apply(
    operator: Operator,
    operands: readonly Operand[],
    scope: Scope,
    place: SourceLocation,
  ): Level {
    if (operator.kind === "definition") return this.#call(operator.id, operands, scope, place);
    const levels = operands.map(levelOf);
    if (operator.kind === "builtin") return levelOfBuiltin(operator.name, levels, [], place);
    const isVariable = this.#tables.declarations.get(operator.id)?.kind === "variable";
    const meaning = scope.find(operator.id) ?? (isVariable ? STATE : CONSTANT);
    if (typeof meaning === "number") return Math.max(meaning, ...levels);
    return Math.max(this.#apply(meaning.operator, operands, meaning.scope, place), ...levels);
  }

  /**
   * The level of a call. The body is evaluated with the levels of the operands, once for each
   * combination.
   */
  #call(id: Id, operands: readonly Operand[], scope: Scope, place: SourceLocation): Level {
    const home = scope.homeOf(id);
    const group = this.#tables.recursiveGroups.get(id);
    if (group !== undefined) {
      // A recursive body is not evaluated on the operands, because that would not end. The call has
      // the highest level of its operands and of its group.
      const levels = operands.map((each) =>
        typeof each === "number" ? each : this.#apply(each.operator, [], each.scope, place),
      );
      const level = levelOfBuiltin("a recursive operator", levels, [], place);
      return Math.max(level, this.#levelOfGroup(group, home));
    }
    // Null if an operator is passed. Such a call is not cached, because it depends on that scope.
    const key = operands.every((each) => typeof each === "number") ? `${id} ${operands}` : null;
    const known = key === null ? undefined : home.calls.get(key);
    if (known !== undefined) return known;
    try {
      const level = this.#body(id, operands, home, { isAsWritten: false });
      if (key !== null) home.calls.set(key, level);
      return level;
    } catch (error) {
      if (!(error instanceof MistakeError) || operands.length === 0) throw error;
      const { name } = this.#definition(id);
      return mistake(place, `In this call of ${name}: ${error.message}`, error.advice);
    }
  }

  /**
   * The definitions of one RECURSIVE share the highest of their levels. It assumes a level for the
   * recursive calls, and raises that until the bodies need no higher one.
   */
  #levelOfGroup(group: readonly Id[], home: Scope): Level {
    const [first = 0] = group;
    const key = `group ${first}`;
    const known = home.calls.get(key);
    if (known !== undefined) return known;
    const before = new Map(home.calls);
    for (let assumed = CONSTANT; ; assumed++) {
      home.calls.set(key, assumed);
      const level = Math.max(
        ...group.map((id) => this.#body(id, [], home, { isAsWritten: false })),
      );
      if (level <= assumed) return assumed;
      // These calls were evaluated under too low an assumption.
      for (const each of home.calls.keys()) if (!before.has(each)) home.calls.delete(each);
    }
  }

  /** The level of a definition's body. A parameter without an operand counts as a constant. */
  #body(
    id: Id,
    operands: readonly Operand[],
    home: Scope,
    { isAsWritten }: { isAsWritten: boolean },
  ): Level {
    const { parameters, body } = this.#definition(id);
    const inner = new Scope(home, { isAsWritten });
    for (const [i, each] of parameters.entries()) inner.names.set(each, operands[i] ?? CONSTANT);
    return this.#level(body, inner);
  }

  /**
   * The level of a LET is that of its body. Its definitions are checked too, even if nothing uses
   * them.
   */
  #let(expression: LetExpression, outer: Scope): Level {
    const scope = new Scope(outer, { isAsWritten: outer.isAsWritten });
    for (const id of expression.definitions) scope.locals.add(id);
    for (const id of expression.definitions) {
      this.#body(id, [], scope, { isAsWritten: scope.isAsWritten });
      this.checkRecursion(id, scope);
    }
    for (const each of this.#tables.instancesOfLet.get(expression) ?? []) this.#level(each, scope);
    return this.#level(expression.body, scope);
  }

  /**
   * The level of a definition from an INSTANCE. Instances whose substitutions have the same levels
   * share a scope.
   */
  #instantiated({ substitutions, body }: Instantiated, outer: Scope): Level {
    const instantiated = this.#tables.instantiated.get(substitutions) as ModuleScope;
    const replaced = substitutions.map(({ declaration, argument }) => {
      const operand = this.#operand(argument, outer);
      this.#checkSubstitution(declaration, operand, instantiated, argument.place);
      // An operator that passed that check is as good as a constant one.
      return [declaration, levelOf(operand)] as const;
    });
    // `body` may use the names around the INSTANCE. The definitions that it calls see only `module`.
    const key = replaced.join(" ");
    const module = this.#instances.getOrInsertComputed(
      key,
      () => new Scope(null, { isAsWritten: false }),
    );
    const scope = new Scope(outer, { isAsWritten: false }, module);
    for (const [declaration, level] of replaced) {
      module.names.set(declaration, level);
      scope.names.set(declaration, level);
    }
    return this.#level(body, scope);
  }

  /** Checks that a replacement has no higher level than the declaration allows. */
  #checkSubstitution(id: Id, operand: Operand, module: ModuleScope, place: SourceLocation): void {
    const { name = "", kind, arity = 0 } = this.#tables.declarations.get(id) ?? {};
    if (typeof operand !== "number") {
      const constants = new Array<Level>(arity).fill(CONSTANT);
      if (this.#apply(operand.operator, constants, operand.scope, place) !== CONSTANT)
        unread(`an operator with variables in place of the constant ${name}`, place);
      // SANY also minds a prime that does not reach the result, as in `LET u == a' IN 1`.
      if (!this.#looksAtOtherStates(operand, new Set())) return;
      unread(`an operator with a prime or the like in place of the constant ${name}`, place);
    }
    if (operand <= (kind === "variable" ? STATE : CONSTANT)) return;
    if (kind === "variable")
      mistake(place, `What replaces the variable ${name} may have no prime.`);
    // What is left is a constant that is replaced by more than a constant.
    if (!this.#isConstantModule(module))
      mistake(place, `Only a constant can replace the constant ${name}.`);
    if (operand > STATE || module.assumptions.size > 0)
      unread(`an expression with variables in place of the constant ${name}`, place);
  }

  /** Whether an operator has a prime, ENABLED or a temporal operator anywhere in its text. */
  #looksAtOtherStates({ operator, scope }: Closure, seen: Set<Id>): boolean {
    if (operator.kind === "builtin") return hasOwnLevel(operator.name);
    if (seen.has(operator.id)) return false;
    seen.add(operator.id);
    if (operator.kind !== "definition") {
      // A parameter or a declaration. It counts only if an operator was passed for it, and not a
      // level.
      const passed = scope.find(operator.id);
      return typeof passed === "object" && this.#looksAtOtherStates(passed, seen);
    }
    const inOperator = (each: Operator) =>
      this.#looksAtOtherStates({ operator: each, scope }, seen);
    const inText = (text: Argument): boolean =>
      [...subexpressions(text)].some((each) => {
        // `subexpressions` enters neither a hidden construct nor the definitions of a LET.
        if (each.kind === "unsupported")
          return inText(this.#tables.hidden.get(each) as Application);
        if (each.kind === "let")
          return each.definitions.some((id) => inOperator({ kind: "definition", id }));
        return "operator" in each && inOperator(each.operator);
      });
    return inText(this.#definition(operator.id).body);
  }

  /** The constants of a module without variables and primes may be replaced by variables. */
  #isConstantModule(module: ModuleScope): boolean {
    const isConstant = this.#constantModules.getOrInsertComputed(
      module,
      () =>
        module
          .idsOf("declaration")
          .every((id) => this.#tables.declarations.get(id)?.kind === "constant") &&
        [...module.formulas].every((formula) => this.check(formula) === CONSTANT),
    );
    return isConstant;
  }
}

/** A passed operator counts as a constant. Its level is found where it is applied. */
function levelOf(operand: Operand | undefined): Level {
  return typeof operand === "number" ? operand : CONSTANT;
}
