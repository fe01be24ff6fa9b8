/**
 * Finds what an answer reads that it may not read, also through the definitions that it uses.
 *
 * A read of `log[s]` is allowed only if `s` is certainly one of the answer's own servers. It is
 * called forbidden only if `s` can be another server. Any other read is reported as unclear.
 *
 * To "read" a formula is to visit each part that an evaluation may need, and to note what is wrong
 * there. The top of formulas.ts explains `Formula`, `Meant` and `Who`.
 */
import {
  type Application,
  type Definition,
  definitionsByName,
  type Operator,
  parts,
  type SpecTree,
} from "../../tla/compiler/tree.ts";
import type { SourceLocation } from "../../tla/engine/errors.ts";
import {
  binderOf,
  binding,
  builtinOf,
  type Context,
  contextOfCall,
  type Formula,
  formulas,
  isFormula,
  Meanings,
  type Meant,
  OWN,
  operandsOf,
  SET_OPERATORS,
  UNKNOWN,
  type Who,
} from "./formulas.ts";

export interface Knowledge {
  /** The variables that the answer may read of the servers that are its parameters. */
  readonly own?: readonly string[];
  /** Which servers the parameters are, if `own` is not about all of them. */
  readonly parameters?: readonly Who["kind"][];
  /** The variables that it may read whole. */
  readonly whole?: readonly string[];
  /** The definitions of the chapter that it may use, whatever they read. */
  readonly given?: readonly string[];
  /** The definitions that the question rules out. */
  readonly ruledOut?: readonly string[];
  /** The reason for these limits, for the reader. */
  readonly why: string;
}

export interface Overreach {
  /** If not, the answer may be right, or have a slip. It must neither pass nor be accused. */
  readonly isCertain: boolean;
  readonly message: string;
  readonly why: string;
  /** Where the answer uses it, or uses the definition that does. */
  readonly place: SourceLocation;
}

const BOUNDS = ["MaxTerm", "MaxLen"];
const STEP_OPERATORS = ["'", "UNCHANGED", "ENABLED"];
const FUNCTIONS = ["$FcnConstructor", "$NonRecursiveFcnSpec"];

/**
 * What the definition of this name may not read: the first certain read, or the first unclear one.
 * Null if all its reads are allowed.
 */
export function overreachOf(spec: SpecTree, name: string, knowledge: Knowledge): Overreach | null {
  const answer = definitionsByName(spec).get(name);
  if (answer === undefined) throw new Error(`${spec.rootModule} does not define ${name}.`);
  const bindings = new Map<number, Meant>(
    answer.parameters.map((id, at) => [id, { kind: knowledge.parameters?.[at] ?? "own" }]),
  );
  const reads = new Reads(spec, name, knowledge);
  reads.read({ node: answer.body, context: { bindings, entered: [] } }, answer.place);
  return reads.found.find(({ isCertain }) => isCertain) ?? reads.found[0] ?? null;
}

/** Follows each use of a definition with its operands, in the order of an evaluation. */
class Reads {
  readonly found: Overreach[] = [];
  readonly #spec: SpecTree;
  readonly #name: string;
  readonly #knowledge: Knowledge;
  readonly #meanings: Meanings;

  constructor(spec: SpecTree, name: string, knowledge: Knowledge) {
    this.#spec = spec;
    this.#name = name;
    this.#knowledge = knowledge;
    const { given = [], ruledOut = [] } = knowledge;
    this.#meanings = new Meanings(spec, [...given, ...ruledOut]);
  }

  /** @param outer the place that is reported if the formula is not in the exercise's own module */
  read(meant: Meant, outer: SourceLocation): void {
    if (!isFormula(meant)) {
      // A bound variable that is used for more than an index may be compared with a parameter.
      if (meant.kind === "other" && meant.isTested === false) meant.isTested = true;
      return;
    }
    const { node, context } = meant;
    const place = this.#placeOf(meant, outer);
    if (node.kind === "operator") this.#readCall(node.operator, [], context, place);
    else if (node.kind !== "apply") {
      const replacements = node.kind === "instantiated" ? node.substitutions : [];
      const all = [...parts(node), ...replacements.map(({ argument }) => argument)];
      this.#readAll(formulas(all, context), place);
    } else if (!this.#readInPart(meant, place)) {
      const inner = this.#withBounds(node, context);
      this.#readCall(node.operator, formulas(parts(node), inner), inner, place);
    }
  }

  /** A read in another module is reported where the exercise's module uses that definition. */
  #placeOf({ node }: Formula, outer: SourceLocation): SourceLocation {
    return node.place.module === this.#spec.rootModule ? node.place : outer;
  }

  #readAll(all: readonly Meant[], place: SourceLocation): void {
    for (const each of all) this.read(each, place);
  }

  /** Reads a formula that needs an operand only for some servers. False for any other formula. */
  #readInPart(formula: Formula, place: SourceLocation): boolean {
    const name = builtinOf(formula);
    const operands = operandsOf(formula);
    const [left, right] = operands;
    if (left === undefined || right === undefined) return false;
    const isOwn = (set: Formula) => this.#meanings.whoIsIn(set) === "own";
    if (name === "$FcnApply") this.#readAt(left, right, place);
    else if (name === "\\in" || name === "\\notin") this.#readMember(left, right, place);
    else if (["\\subseteq", "\\intersect", "\\"].includes(name) && isOwn(left)) {
      // `{f, l} \subseteq S` asks only whether f and l are in S. So do `\cap` and `\`.
      this.read(left, place);
      this.#readMember(OWN, right, place);
    } else if (name === "\\intersect" && isOwn(right)) {
      this.#readMember(OWN, left, place);
      this.read(right, place);
    } else if (name === "=>" || name === "$IfThenElse") {
      // Each operand is read under the assumption that those before it are true, as in a
      // conjunction.
      this.#readInTurn([left, right], formula.context, place);
      // The ELSE is read without the assumption that the condition is true.
      this.#readAll(operands.slice(2), place);
    } else if (name === "\\land" || name === "$ConjList")
      this.#readInTurn(operands, formula.context, place);
    else return false;
    return true;
  }

  /** Each formula matters only if those before it are true. */
  #readInTurn(all: readonly Formula[], first: Context, place: SourceLocation): void {
    let context = first;
    for (const { node } of all) {
      this.read({ node, context }, place);
      context = this.#meanings.assuming({ node, context }, context);
    }
  }

  /**
   * Reads `applied[index]`. Only here can an `own` variable be allowed: `#check` doubts any other
   * use of it. `[s \in S |-> e][x]` reads `e` only for `x`.
   */
  #readAt(applied: Formula, index: Formula, place: SourceLocation): void {
    const meant = this.#meanings.of(applied);
    const binder = FUNCTIONS.includes(builtinOf(meant)) ? binderOf(meant) : null;
    if (binder !== null) {
      this.read(binder.domain, place);
      const { node, context } = binder.body;
      this.read({ node, context: binding(context, binder.id, index) }, place);
      return;
    }
    const variable = this.#meanings.declarationOf(meant);
    const { own = [], whole = [] } = this.#knowledge;
    if (!own.includes(variable) && !whole.includes(variable)) {
      this.#readAll([applied, index], place);
      return;
    }
    const who = this.#meanings.who(index);
    // The choice of the server may read something too. A bound variable is skipped, because reading
    // it would mark it as tested.
    if (isFormula(this.#meanings.of(index))) this.read(index, place);
    if (whole.includes(variable) || who === "own") return;
    if (who === "other") this.#accuse(`reads ${variable} of other servers`, place);
    else this.#doubt(variable, place);
  }

  /** `x \in {s \in S : p}` reads `p` only for `x`. */
  #readMember(element: Meant, set: Formula, outer: SourceLocation): void {
    const place = this.#placeOf(set, outer);
    const meant = this.#meanings.of(set);
    const binder = builtinOf(meant) === "$SubsetOf" ? binderOf(meant) : null;
    if (binder !== null) {
      this.#readMember(element, binder.domain, place);
      const { node, context } = binder.body;
      this.read({ node, context: binding(context, binder.id, element) }, place);
    } else if (SET_OPERATORS.includes(builtinOf(meant))) {
      for (const part of operandsOf(meant)) this.#readMember(element, part, place);
    } else {
      // `s \in Server` rules out no server, so it must not mark `s` as tested.
      const isName = !isFormula(this.#meanings.of(element));
      const rulesOutNone = isName && this.#meanings.declarationOf(meant) === "Server";
      if (!rulesOutNone) this.#readAll([element, set], place);
    }
  }

  /** Reads the body of a definition, or else the operands. A parameter may stand for an operator. */
  #readCall(
    operator: Operator,
    operands: readonly Formula[],
    context: Context,
    place: SourceLocation,
  ): void {
    this.#check(operator, place);
    const bound = operator.kind === "parameter" ? context.bindings.get(operator.id) : undefined;
    const definition = this.#meanings.definitionOf(operator);
    if (bound !== undefined && isFormula(bound) && bound.node.kind === "operator")
      this.#readCall(bound.node.operator, operands, bound.context, place);
    else if (definition === undefined) this.#readAll([bound ?? UNKNOWN, ...operands], place);
    else if (definition.isRecursive) this.#readRecursive(definition, operands, context, place);
    else {
      // An operand is read only where the body uses it, so that `LastTerm(v)` reads `log[v]`.
      const inBody = contextOfCall(definition, operands, context);
      this.read({ node: definition.body, context: inBody }, place);
    }
  }

  /** The body is read once for each way in which the operands can be servers. */
  #readRecursive(
    { id, parameters, body }: Definition,
    operands: readonly Formula[],
    context: Context,
    place: SourceLocation,
  ): void {
    const kinds = parameters.map((_, position) => this.#meanings.who(operands[position]));
    this.#readAll(operands, place);
    const inBody = parameters.reduce(
      (inner, each, position) => binding(inner, each, untested(kinds[position] ?? "unknown")),
      context,
    );
    // A definition in a LET can also read the names around it.
    const own = [...inBody.bindings].filter(([, each]) => this.#meanings.who(each) === "own");
    const key = [id, ...kinds, ...own.map(([each]) => each).sort()].join();
    // This call is already being read with the same own servers, so the recursion can end here.
    if (context.entered.includes(key)) return;
    this.read({ node: body, context: { ...inBody, entered: [...context.entered, key] } }, place);
  }

  /** Notes what is wrong with any use of the operator. */
  #check(operator: Operator, place: SourceLocation): void {
    const { own = [], whole = [], ruledOut = [] } = this.#knowledge;
    if (operator.kind === "builtin" && STEP_OPERATORS.includes(operator.name))
      this.#accuse(
        "describes a step",
        place,
        "It must be a condition on the state before the step.",
      );
    const used = operator.kind === "definition" && this.#spec.definitions.get(operator.id)?.name;
    if (used && ruledOut.includes(used))
      this.#accuse(`uses ${used}`, place, "The question asks for an answer without it.");
    if (operator.kind !== "declaration") return;
    const { kind, name = "" } = this.#spec.declarations.get(operator.id) ?? {};
    if (BOUNDS.includes(name))
      this.#accuse(`uses ${name}`, place, "That is a bound of the model. A real server has none.");
    if (kind !== "variable" || whole.includes(name)) return;
    // `#readAt` handles `log[s]` itself. So this is another use, such as `<<log>>[1][s]`.
    if (own.includes(name)) this.#doubt(name, place);
    else this.#accuse(`reads ${name}`, place);
  }

  #accuse(what: string, place: SourceLocation, why = this.#knowledge.why): void {
    this.found.push({ isCertain: true, message: `${this.#name} ${what}.`, why, place });
  }

  #doubt(variable: string, place: SourceLocation): void {
    const message = `The checker cannot tell whose ${variable} ${this.#name} reads here.`;
    const why = `${this.#knowledge.why} Use a parameter of ${this.#name} as the server.`;
    this.found.push({ isCertain: false, message, why, place });
  }

  /** In `\A s \in {f, l}`, the variable `s` stands for a parameter too. */
  #withBounds(node: Application, context: Context): Context {
    // A function over all servers may be applied only to some.
    const isFunction = /Fcn/.test(builtinOf({ node, context }));
    let inner = context;
    for (const { domain, parameters, isTuple } of node.bounds) {
      const set = domain === null || isTuple ? UNKNOWN : { node: domain, context };
      const kind = this.#meanings.whoIsIn(set);
      for (const id of parameters)
        inner = binding(inner, id, isFunction && kind !== "own" ? UNKNOWN : untested(kind));
    }
    return inner;
  }
}

/** For a bound variable, which no condition has tested yet. */
function untested(kind: Who["kind"]): Who {
  return { kind, isTested: false };
}
