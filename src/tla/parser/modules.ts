/**
 * The front end's main file: from the texts of modules to the tree that the compiler takes. It
 * needs neither Java nor Node. It gives SANY's tree, or throws. Outside theorems and their proofs, it
 * never accepts what SANY rejects.
 *
 * 1. tokens.ts splits a module, proofs.ts removes its proofs, and syntax.ts parses it with tree-sitter.
 * 2. precedence.ts groups operators. expressions.ts, references.ts, definitions.ts and instances.ts
 *    resolve names, and check the numbers of operands.
 * 3. levels.ts checks primes and temporal operators.
 *
 * syntax-advice.ts and name-advice.ts say what to write in place of a mistake.
 */
import { closestName } from "../../support/suggest.ts";
import type { Declaration, Definition, Expression, SpecTree } from "../compiler/tree.ts";
import { Definitions, declared, type Start } from "./definitions.ts";
import { builtin, Expressions } from "./expressions.ts";
import { extend, instantiate, type ModuleFinder } from "./instances.ts";
import { Levels } from "./levels.ts";
import {
  MissingModuleError,
  MistakeError,
  mistake,
  UnknownNameError,
  UnreadError,
  unread,
} from "./mistake.ts";
import { ModuleScope, plainArities, Scope, Tables } from "./names.ts";
import { nameOf } from "./references.ts";
import {
  ONLY_IN_TLC,
  PROOF_LIBRARIES,
  STANDARD_TEXTS,
  USED_BY_STANDARD_MODULES,
} from "./standard-modules.ts";
import { type ModuleParser, partAt, partsOfType, type Syntax } from "./syntax.ts";

/** The text of the module with a name. Undefined if there is none. */
export type ModuleTexts = (module: string) => string | undefined;

/**
 * Resolves a root module and all that it uses.
 *
 * @throws MistakeError for the first mistake
 * @throws UnreadError for a construct that only SANY reads, such as a label
 */
export function resolveSpec(
  parse: ModuleParser,
  rootModule: string,
  textOf: ModuleTexts,
): SpecTree {
  const start = { module: rootModule, line: 1, column: 1 };
  const modules = new Modules(parse, textOf);
  let root: ModuleScope;
  try {
    root = modules.named(rootModule, start);
  } catch (error) {
    if (error instanceof RangeError && error.message.includes("call stack"))
      unread("an expression that is nested so deeply", start);
    const [library] = modules.tables.missingLibraries;
    if (library === undefined || !(error instanceof UnknownNameError)) throw error;
    const advice = `If it comes from ${library}, give the folder of that module with --library.`;
    throw new MistakeError(error.place, error.message, `${error.advice ?? ""} ${advice}`.trim());
  }
  const { definitions, declarations, parameters } = modules.tables;
  // SANY's order is that of a hash table. Reports list variables in the order of their names.
  const key = ({ kind, name }: Declaration): string => `${kind} ${name}`;
  const rootDeclarations = root
    .idsOf("declaration")
    .map((id) => declarations.get(id) as Declaration)
    .sort((a, b) => (key(a) < key(b) ? -1 : 1))
    .map(({ id }) => id);
  return {
    rootModule,
    definitions,
    declarations,
    parameters,
    rootDeclarations,
    rootDefinitions: root.idsOf("definition"),
    assumptions: [...root.assumptions.difference(modules.tables.axioms)],
  };
}

class Modules {
  readonly tables = new Tables();
  readonly #levels = new Levels(this.tables);
  readonly #parse: ModuleParser;
  readonly #textOf: ModuleTexts;
  /** Null while a module is being resolved. */
  readonly #scopes = new Map<string, ModuleScope | null>();

  constructor(parse: ModuleParser, textOf: ModuleTexts) {
    this.#parse = parse;
    this.#textOf = textOf;
  }

  /**
   * The scope of a module, which is parsed and resolved at its first use. Meanwhile its entry is
   * null, which shows a circle.
   */
  named(name: string, place: Syntax["place"]): ModuleScope {
    const known = this.#scopes.get(name);
    if (known === null) mistake(place, `Module ${name} depends on itself.`);
    if (known !== undefined) return known;
    if (STANDARD_TEXTS.has(name)) this.#requireNoNamesakes(name, place);
    const text = this.#textOf(name) ?? STANDARD_TEXTS.get(name) ?? PROOF_LIBRARIES.get(name);
    if (text === undefined) {
      if (ONLY_IN_TLC.has(name)) unread(`the module ${name}`, place);
      const closest = closestName(name, STANDARD_TEXTS.keys());
      throw new MissingModuleError(place, name, closest && `Did you mean ${closest}?`);
    }
    // The module TLAPS has only names of provers.
    if (text === PROOF_LIBRARIES.get(name) && name !== "TLAPS")
      this.tables.missingLibraries.push(name);
    this.#scopes.set(name, null);
    const node = this.#parse(name, text);
    const title = partAt(node, 1);
    if (nameOf(title) !== name) {
      const message = `The module is named ${nameOf(title)}, but its file is ${name}.tla.`;
      mistake(title.place, message, `Write MODULE ${name}, or rename the file.`);
    }
    const findModule = (each: Syntax) => this.named(nameOf(each), each.place);
    const scope = new ModuleResolver(node, this.tables, this.#levels, findModule).resolve();
    this.#scopes.set(name, scope);
    return scope;
  }

  /** SANY prefers a user's file to a standard module, also inside the other standard modules. */
  #requireNoNamesakes(standard: string, place: Syntax["place"]): void {
    for (const name of [standard, ...USED_BY_STANDARD_MODULES]) {
      if (this.#textOf(name) !== undefined)
        unread(`your own ${name}.tla in place of the standard module`, place);
    }
  }
}

class ModuleResolver {
  readonly #scope = new ModuleScope();
  readonly #expressions: Expressions;
  readonly #definitions: Definitions;
  readonly #levels: Levels;
  readonly #findModule: ModuleFinder;
  /** Its theorems and instances. They are not in the tree, but their levels must be checked. */
  readonly #others: Expression[] = [];

  constructor(node: Syntax, tables: Tables, levels: Levels, findModule: ModuleFinder) {
    this.#expressions = new Expressions(tables, node, (each, scope) => this.#let(each, scope));
    this.#definitions = new Definitions(this.#expressions, this.#scope, this.#scope);
    this.#levels = levels;
    this.#findModule = findModule;
  }

  resolve(): ModuleScope {
    const { module, tables } = this.#expressions;
    const scope = this.#scope;
    // The first three parts are the header: dashes, name, dashes. The last is the line of `====`.
    for (const unit of module.parts.slice(3, -1)) this.#unit(unit);
    this.#definitions.finish();
    // Levels are checked last, because a recursive definition may call one that follows it.
    const own = this.#definitions.ids.map((id) => tables.definitions.get(id) as Definition);
    for (const formula of [...own.map(({ body }) => body), ...this.#others]) {
      this.#levels.check(formula);
      scope.formulas.add(formula);
    }
    for (const { id } of own) this.#levels.checkRecursion(id);
    for (const assumption of scope.assumptions) this.#levels.checkAssumption(assumption);
    return scope;
  }

  #unit(node: Syntax): void {
    switch (node.type) {
      case "single_line":
        break;
      case "extends":
        for (const name of node.parts) extend(this.#scope, this.#findModule(name), name.place);
        break;
      case "constant_declaration":
        this.#declare(node, "constant");
        break;
      case "variable_declaration":
        this.#declare(node, "variable");
        break;
      case "assumption": {
        const fact = this.#fact(node);
        this.#scope.assumptions.add(fact);
        if (node.token.text === "AXIOM") this.#expressions.tables.axioms.add(fact);
        break;
      }
      case "theorem":
        this.#others.push(this.#fact(node));
        break;
      default: {
        const isLocal = node.type === "local_definition";
        const start = { place: node.place, isLocal };
        const definition = isLocal ? partAt(node, 0) : node;
        this.#others.push(...this.#define(definition, start, this.#definitions));
      }
    }
  }

  /** @returns the instance, if the node is one */
  #define(node: Syntax, start: Start, into: Definitions): readonly Expression[] {
    if (node.type === "instance" || node.type === "module_definition")
      return [instantiate(node, start, into, this.#findModule)];
    if (node.type === "operator_definition") into.operator(node, start);
    else if (node.type === "function_definition") into.function(node, start);
    else if (node.type === "recursive_declaration") into.declareRecursive(node);
    else unread(node.type.replaceAll("_", " "), node.place);
    return [];
  }

  #declare(node: Syntax, kind: Declaration["kind"]): void {
    const { tables } = this.#expressions;
    this.#definitions.requireNoneAwaited("a declaration", node.place);
    for (const { name, place, arity } of node.parts.map(declared)) {
      const id = tables.newId();
      const operator = { kind: "declaration", id } as const;
      const arities = plainArities(arity);
      this.#scope.add({ kind: "operator", name, place, arities, operator, home: this.#scope });
      tables.declarations.set(id, { id, name, place, kind, arity });
    }
  }

  /** An ASSUME or a THEOREM. */
  #fact(node: Syntax): Expression {
    this.#definitions.requireNoneAwaited(node.token.text, node.place);
    const body = this.#resolveStatement(node);
    for (const { token, place } of partsOfType(node, "identifier"))
      this.#scope.add({
        kind: "fact",
        name: token.text,
        place,
        arities: [],
        body,
        home: this.#scope,
      });
    return body;
  }

  /** A theorem that cannot be read is an error only if the model uses it. */
  #resolveStatement(node: Syntax): Expression {
    try {
      return this.#expressions.of(partAt(node, -1), this.#scope);
    } catch (error) {
      if (node.type !== "theorem") throw error;
      const hide = (what: string) =>
        this.#expressions.markUnsupported(builtin("TRUE", node.place, []), what);
      if (error instanceof UnreadError) return hide(error.what);
      const [library] = this.#expressions.tables.missingLibraries;
      if (library === undefined || !(error instanceof UnknownNameError)) throw error;
      return hide(`a theorem that needs the file ${library}.tla`);
    }
  }

  /** A LET's parts are its definitions, and then its body. */
  #let(node: Syntax, outer: Scope): Expression {
    const into = new Definitions(this.#expressions, new Scope(outer), this.#scope);
    const instances = node.parts
      .slice(0, -1)
      .flatMap((each) => this.#define(each, { place: each.place, isLocal: false }, into));
    into.finish();
    const body = this.#expressions.of(partAt(node, -1), into.scope);
    const expression = { kind: "let", place: node.place, definitions: into.ids, body } as const;
    this.#expressions.tables.instancesOfLet.set(expression, instances);
    return expression;
  }
}
