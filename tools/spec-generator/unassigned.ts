/**
 * Finds the actions that leave a variable without a value. In TLA+ it may then take any value. The
 * checker's steps start from a copy of the state, and would take it as unchanged.
 */
import {
  type Argument,
  definitionsByName,
  type Id,
  type SpecTree,
} from "../../src/tla/compiler/tree.ts";
import { appliedIn, armsOf, operandsOf, variableIn } from "../../src/tla/declared/syntax.ts";
import { RefusedError, type SourceLocation } from "../../src/tla/engine/errors.ts";

interface Behavior {
  readonly init: string;
  readonly next: string;
  /** The modules whose variables it must assign. */
  readonly modules: ReadonlyMap<string, unknown>;
  /** Whether each step must call `Send`. A trace spec replaces that, to learn what the step sends. */
  readonly needsSend?: boolean;
}

/** A formula with the definition that has it, and the arguments of that definition. */
interface Formula {
  readonly text: Argument;
  readonly owner: string;
  readonly bindings: ReadonlyMap<Id, Formula>;
}

/** An equation or an UNCHANGED. */
interface Assignment {
  readonly variables: readonly Id[];
  readonly owner: string;
  readonly place: SourceLocation;
}

/** The assignments of one way in which a formula can be true. */
type Way = readonly Assignment[];

const ONLY_TESTS: readonly Way[] = [[]];

/** @throws RefusedError with each such action, its variable, and the line to correct */
export function requireAssigned(
  spec: SpecTree,
  { init, next, modules, needsSend }: Behavior,
): void {
  const variables = spec.rootDeclarations
    .flatMap((id) => spec.declarations.get(id) ?? [])
    .filter(({ kind, place }) => kind === "variable" && modules.has(place.module));
  const definitions = definitionsByName(spec);
  const problems = new Set<string>();
  for (const owner of [init, next]) {
    const text = definitions.get(owner)?.body;
    if (text === undefined) throw new RefusedError(`The spec does not define ${owner}.`);
    const reader = new WayReader(spec, { isInitial: owner === init });
    for (const way of reader.listWays({ text, owner, bindings: new Map() })) {
      const assigned = new Set(way.flatMap((each) => each.variables));
      for (const { name, place } of variables.filter(({ id }) => !assigned.has(id))) {
        const at = findLikelyPlace(way, place.module, spec) ?? { owner, place: text.place };
        const where = `${at.place.module}.tla, line ${at.place.line}`;
        problems.add(`${at.owner} (${where}) gives ${name} no value.`);
      }
      if (needsSend && owner === next) requireSend(way, spec);
    }
  }
  if (problems.size === 0) return;
  const heading = "A variable is left without a value. Assign it, or add it to UNCHANGED.";
  throw new RefusedError([heading, ...problems].join("\n  "));
}

function requireSend(way: Way, spec: SpecTree): void {
  const isNetwork = (id: Id) => spec.declarations.get(id)?.name === "messages";
  const at = way.find(({ variables, owner }) => owner !== "Send" && variables.some(isNetwork));
  if (at === undefined) return;
  throw new RefusedError(
    `${at.owner} (${at.place.module}.tla, line ${at.place.line}) must say by Send what it sends. ` +
      "For no message, write Send({}), and leave messages and vars out of UNCHANGED.",
  );
}

/** The assignment with the most variables of the module. That is usually the action's UNCHANGED. */
function findLikelyPlace(way: Way, module: string, spec: SpecTree): Assignment | undefined {
  const count = ({ variables }: Assignment) =>
    variables.filter((id) => spec.declarations.get(id)?.place.module === module).length;
  return [...way].sort((a, b) => count(a) - count(b)).at(-1);
}

class WayReader {
  readonly #spec: SpecTree;
  readonly #isInitial: boolean;

  constructor(spec: SpecTree, { isInitial }: { readonly isInitial: boolean }) {
    this.#spec = spec;
    this.#isInitial = isInitial;
  }

  listWays(formula: Formula): readonly Way[] {
    const ways = this.#split(this.#resolve(formula));
    // The branches of a guard would multiply the ways of its action.
    return ways.length > 1 && ways.every((way) => way.length === 0) ? ONLY_TESTS : ways;
  }

  #split(formula: Formula): readonly Way[] {
    const { text } = formula;
    if (text.kind !== "apply" || text.operator.kind !== "builtin") return ONLY_TESTS;
    const { operands } = text;
    const listWays = (part: Argument) => this.listWays({ ...formula, text: part });
    switch (text.operator.name) {
      case "FALSE":
        return [];
      case "$ConjList":
      case "\\land":
        return operands.map(listWays).reduce(combine, ONLY_TESTS);
      case "$DisjList":
      case "\\lor":
      case "$BoundedExists":
        return operands.flatMap(listWays);
      case "$IfThenElse":
        return operands.slice(1).flatMap(listWays);
      case "$Case":
        return armsOf(text).flatMap(([, result]) => listWays(result));
      case "UNCHANGED":
        return this.#assign(formula, operands);
      case "=":
      case "\\in": {
        const left = this.#resolve({ ...formula, text: operands[0] as Argument });
        const targets = this.#isInitial ? [left.text] : operandsOf(left.text, "'");
        return this.#assign(left, targets ?? []);
      }
      default:
        return ONLY_TESTS;
    }
  }

  #assign(formula: Formula, targets: readonly Argument[]): readonly Way[] {
    const variables = targets.flatMap((text) => this.#listVariables({ ...formula, text }));
    if (variables.length === 0) return ONLY_TESTS;
    return [[{ variables, owner: formula.owner, place: formula.text.place }]];
  }

  #listVariables(given: Formula): Id[] {
    const formula = this.#resolve(given);
    const variable = variableIn(formula.text, this.#spec);
    if (variable !== null) return [variable];
    const parts = operandsOf(formula.text, "$Tuple") ?? [];
    return parts.flatMap((text) => this.#listVariables({ ...formula, text }));
  }

  /** Follows LETs, parameters and calls to the text that they stand for. */
  #resolve(formula: Formula): Formula {
    const { text } = formula;
    if (text.kind === "let") return this.#resolve({ ...formula, text: text.body });
    if (text.kind !== "apply") return formula;
    if (text.operator.kind === "parameter") {
      const argument = formula.bindings.get(text.operator.id);
      return argument === undefined ? formula : this.#resolve(argument);
    }
    const called = appliedIn(text, this.#spec);
    if (called === null || called.isRecursive) return formula;
    // A definition of a LET also sees the parameters around it.
    const bindings = new Map(formula.bindings);
    for (const [i, id] of called.parameters.entries())
      bindings.set(id, { ...formula, text: text.operands[i] as Argument });
    return this.#resolve({ text: called.body, owner: called.name, bindings });
  }
}

function combine(first: readonly Way[], second: readonly Way[]): readonly Way[] {
  return first.flatMap((one) => second.map((other) => [...one, ...other]));
}
