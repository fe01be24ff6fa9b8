/** Finds what an answer reads that it may not read, also through the definitions that it uses. */
import {
  type Application,
  type Argument,
  definitionsByName,
  type Id,
  parts,
  type SpecTree,
} from "../../tla/compiler/tree.ts";
import type { SourceLocation } from "../../tla/engine/errors.ts";

export interface Knowledge {
  /** The variables that the answer may read of the servers that are its parameters. */
  readonly own?: readonly string[];
  /** How many of the first parameters `own` is about, if not all. */
  readonly ownParameters?: number;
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
  readonly message: string;
  readonly why: string;
  /** Where the answer uses it, or uses the definition that does. */
  readonly place: SourceLocation;
}

const BOUNDS = ["MaxTerm", "MaxLen"];
const STEP_OPERATORS = ["'", "UNCHANGED", "ENABLED"];

/** The first thing that the definition of this name reads and may not read. Null if there is none. */
export function overreachOf(spec: SpecTree, name: string, knowledge: Knowledge): Overreach | null {
  const answer = definitionsByName(spec).get(name);
  if (answer === undefined) throw new Error(`${spec.rootModule} does not define ${name}.`);
  const own = answer.parameters.slice(0, knowledge.ownParameters);
  return new Reads(spec, name, knowledge).of(answer.body, new Set(own), answer.place);
}

class Reads {
  readonly #spec: SpecTree;
  readonly #name: string;
  readonly #knowledge: Knowledge;
  /** So that a recursive definition ends. */
  readonly #entered = new Set<string>();

  constructor(spec: SpecTree, name: string, knowledge: Knowledge) {
    this.#spec = spec;
    this.#name = name;
    this.#knowledge = knowledge;
  }

  /** @param own the parameters and bound variables that stand for a parameter of the answer */
  of(node: Argument, own: ReadonlySet<Id>, outer: SourceLocation): Overreach | null {
    const place = node.place.module === this.#spec.rootModule ? node.place : outer;
    if (node.kind === "apply" && this.#isOwnRead(node, own)) return null;
    const found = this.#ofOperator(node, own, place);
    if (found !== null) return found;
    const inner = node.kind === "apply" ? this.#withBounds(node, own) : own;
    const replacements = node.kind === "instantiated" ? node.substitutions : [];
    for (const part of [...parts(node), ...replacements.map(({ argument }) => argument)]) {
      const inPart = this.of(part, inner, place);
      if (inPart !== null) return inPart;
    }
    return null;
  }

  #ofOperator(node: Argument, own: ReadonlySet<Id>, place: SourceLocation): Overreach | null {
    if (node.kind !== "apply" && node.kind !== "operator") return null;
    const { operator } = node;
    const { whole = [], given = [], ruledOut = [] } = this.#knowledge;
    const fault = (what: string, why = this.#knowledge.why): Overreach => ({
      message: `${this.#name} ${what}.`,
      why,
      place,
    });
    if (operator.kind === "parameter") return null;
    if (operator.kind === "builtin") {
      if (!STEP_OPERATORS.includes(operator.name)) return null;
      return fault("describes a step", "It must be a condition on the state before the step.");
    }
    if (operator.kind === "declaration") {
      const { kind, name = "" } = this.#spec.declarations.get(operator.id) ?? {};
      if (BOUNDS.includes(name))
        return fault(`uses ${name}`, "That is a bound of the model. A real server has none.");
      if (kind !== "variable" || whole.includes(name)) return null;
      const ofOthers = this.#knowledge.own?.includes(name) ? " of other servers" : "";
      return fault(`reads ${name}${ofOthers}`);
    }
    const definition = this.#spec.definitions.get(operator.id);
    if (definition === undefined || given.includes(definition.name)) return null;
    if (ruledOut.includes(definition.name))
      return fault(`uses ${definition.name}`, "The question asks for an answer without it.");
    const inBody = new Set(own);
    for (const [position, parameter] of definition.parameters.entries()) {
      const operand = node.kind === "apply" ? node.operands[position] : undefined;
      if (this.#isOwn(operand, own)) inBody.add(parameter);
      else inBody.delete(parameter);
    }
    const key = [definition.id, ...[...inBody].sort()].join();
    if (this.#entered.has(key)) return null;
    this.#entered.add(key);
    return this.of(definition.body, inBody, place);
  }

  /** Whether it is `variable[server]`, and both are allowed. */
  #isOwnRead({ operator, operands }: Application, own: ReadonlySet<Id>): boolean {
    const [variable, server] = operands;
    if (operator.kind !== "builtin" || operator.name !== "$FcnApply") return false;
    if (variable?.kind !== "apply" || variable.operator.kind !== "declaration") return false;
    const name = this.#spec.declarations.get(variable.operator.id)?.name ?? "";
    return this.#knowledge.own?.includes(name) === true && this.#isOwn(server, own);
  }

  #isOwn(node: Argument | undefined, own: ReadonlySet<Id>): boolean {
    if (node?.kind !== "apply") return false;
    const { operator } = node;
    if (operator.kind === "parameter") return own.has(operator.id);
    const alias = operator.kind === "definition" && this.#spec.definitions.get(operator.id);
    if (!alias || alias.isRecursive || alias.parameters.length > 0) return false;
    return this.#isOwn(alias.body, own);
  }

  /** In `\A s \in {f, l}`, the variable `s` stands for a parameter too. */
  #withBounds({ bounds }: Application, own: ReadonlySet<Id>): ReadonlySet<Id> {
    const overOwn = bounds.filter(
      ({ domain }) =>
        domain?.kind === "apply" &&
        domain.operator.kind === "builtin" &&
        domain.operator.name === "$SetEnumerate" &&
        domain.operands.every((each) => this.#isOwn(each, own)),
    );
    return new Set([...own, ...overOwn.flatMap(({ parameters }) => parameters)]);
  }
}
