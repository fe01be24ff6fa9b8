/**
 * The protocol as the spec defines it. `src/trace/protocol/generated.ts` and
 * `spec/generated/TraceActions.tla` are made from this. A rule is a definition that has a
 * `Forgotten` form.
 */

import {
  type Declaration,
  type Definition,
  definitionsByName,
  type Id,
  type SpecTree,
} from "../../../src/tla/compiler/tree.ts";
import { operandsOf } from "../../../src/tla/declared/syntax.ts";
import {
  type Fields,
  messageForms,
  rolesOfVariables,
  type VariableType,
  variableTypes,
} from "../../../src/tla/declared/types.ts";
import { RefusedError } from "../../../src/tla/engine/errors.ts";
import { effectsOf, receivedBy } from "./effects.ts";
import { DO, NEXT, stepsIn } from "./steps.ts";

/** Where the spec defines something. */
export interface DefinedAt {
  readonly module: string;
  readonly line: number;
}

export interface ActionFacts extends DefinedAt {
  /** Its parameters, except the server that takes the action. */
  readonly parameters: readonly string[];
  /** The type of message that it handles. */
  readonly receives: string | null;
  readonly sends: readonly string[];
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  readonly rules: readonly string[];
}

export interface MessageFacts extends DefinedAt {
  /** The name of its type invariant. */
  readonly invariant: string;
  readonly invariantLine: number;
  /** The action that handles it. */
  readonly handler: string;
  readonly forms: readonly Fields[];
}

export interface VariableFacts extends DefinedAt, VariableType {
  /**
   * The role that it belongs to. It is reset when the server leaves that role. Null if there is
   * none.
   */
  readonly role: string | null;
}

export interface RuleFacts extends DefinedAt {
  /** Its forgotten form, if that is TRUE or FALSE. */
  readonly without: boolean | null;
}

type Named<Facts> = ReadonlyMap<string, Facts>;

export interface Vocabulary {
  readonly actions: Named<ActionFacts>;
  readonly messages: Named<MessageFacts>;
  readonly variables: Named<VariableFacts>;
  readonly rules: Named<RuleFacts>;
  /** The actions that add to the history `committed`, and to `elections`. */
  readonly committing: readonly string[];
  readonly electing: readonly string[];
  /** The initial predicates, except those that a trace supplies. */
  readonly inits: readonly string[];
}

const FORGOTTEN = "Forgotten";
/**
 * The initial predicates that `InitialProtocol` in spec/traces/TraceRaft.tla takes from the trace.
 */
const INITS_FROM_TRACE: readonly string[] = [
  "NetworkInit",
  "Init",
  "SnapshotsInit",
  "CompleteInit",
];

export function vocabularyOf(spec: SpecTree): Vocabulary {
  return new Reader(spec).read();
}

class Reader {
  readonly #spec: SpecTree;
  readonly #byName: Named<Definition>;
  readonly #all: readonly Definition[];
  /** In the order in which they extend each other. */
  readonly #modules: readonly string[];
  readonly #rules: readonly Definition[];
  readonly #types: ReadonlyMap<Id, VariableType>;
  /** The variables that a type invariant gives a type for each server. */
  readonly #variables: readonly Declaration[];

  constructor(spec: SpecTree) {
    this.#spec = spec;
    this.#byName = definitionsByName(spec);
    this.#all = [...this.#byName.values()];
    this.#modules = [...new Set(this.#all.map(({ place }) => place.module))];
    this.#rules = this.#inOrder(this.#all).filter(({ name }) => this.#byName.has(FORGOTTEN + name));
    const invariants = this.#all.filter(({ name }) => name.includes("TypeOK"));
    this.#types = variableTypes(invariants, spec);
    this.#variables = this.#declared().filter(({ id }) => this.#types.has(id));
  }

  read(): Vocabulary {
    const complete = stepsIn(this.#definition(NEXT).body, this.#spec);
    const steps = this.#inOrder(
      complete.map(({ name }) => this.#definition(name.slice(DO.length))),
    );
    const actions = factsOf(steps, (step) => this.#action(step));
    const sent = new Set([...actions.values()].flatMap(({ sends }) => sends));
    const messages = this.#inOrder([...sent].map((type) => this.#messageType(type)));
    const roles = rolesOfVariables(this.#all, this.#spec);
    return {
      actions,
      messages: factsOf(messages, (message) => this.#message(message, actions)),
      variables: factsOf(this.#variables, ({ id }) => ({
        ...(this.#types.get(id) as VariableType),
        role: roles.get(id) ?? null,
      })),
      rules: factsOf(this.#rules, ({ name }) => this.#rule(name)),
      committing: this.#listWriters("committed", steps),
      electing: this.#listWriters("elections", steps),
      inits: this.#inOrder(this.#all)
        .map(({ name }) => name)
        .filter((name) => name.endsWith("Init") && !INITS_FROM_TRACE.includes(name)),
    };
  }

  #definition(name: string): Definition {
    const definition = this.#byName.get(name);
    if (definition !== undefined) return definition;
    throw new RefusedError(`Module ${this.#spec.rootModule} does not define ${name}.`);
  }

  #messageType(type: string): Definition {
    const definition = this.#byName.get(type);
    if (definition !== undefined) return definition;
    throw new RefusedError(
      `An action sends the type "${type}". Define ${type} == "${type}" in its module, and use that name.`,
    );
  }

  #inOrder<T extends { readonly place: DefinedAt }>(items: readonly T[]): readonly T[] {
    const rank = ({ place }: T): number => this.#modules.indexOf(place.module);
    return [...items].sort((a, b) => rank(a) - rank(b) || a.place.line - b.place.line);
  }

  /** The declarations of the protocol's modules, in order, without those of the trace modules. */
  #declared(): readonly Declaration[] {
    const declarations = this.#spec.rootDeclarations.flatMap(
      (id) => this.#spec.declarations.get(id) ?? [],
    );
    return this.#inOrder(declarations.filter(({ place }) => !place.module.startsWith("Trace")));
  }

  #action({ name, body, parameters }: Definition): Omit<ActionFacts, keyof DefinedAt> {
    const ruleIds = new Set(this.#rules.map(({ id }) => id));
    const effects = effectsOf([this.#definition(DO + name).body], this.#spec, ruleIds);
    const named = (of: ReadonlySet<Id>, all: readonly (Definition | Declaration)[]) =>
      all.filter(({ id }) => of.has(id)).map((each) => each.name);
    return {
      parameters: parameters.slice(1).map((id) => this.#spec.parameters.get(id)?.name ?? ""),
      receives: receivedBy(body, this.#spec),
      sends: [...effects.sends],
      reads: named(effects.reads, this.#variables),
      writes: named(effects.writes, this.#variables),
      rules: named(effects.rules, this.#rules),
    };
  }

  #listWriters(variable: string, steps: readonly Definition[]): string[] {
    const isWriter = (name: string) => {
      const { writes } = effectsOf([this.#definition(DO + name).body], this.#spec, new Set());
      return [...writes].some((id) => this.#spec.declarations.get(id)?.name === variable);
    };
    return steps.map(({ name }) => name).filter(isWriter);
  }

  #rule(name: string): Omit<RuleFacts, keyof DefinedAt> {
    const { body } = this.#definition(FORGOTTEN + name);
    return { without: operandsOf(body, "TRUE", "FALSE") && operandsOf(body, "TRUE") !== null };
  }

  #message({ name, place }: Definition, actions: Named<ActionFacts>) {
    const handler = [...actions].find(([, { receives }]) => receives === name)?.[0];
    if (handler === undefined) throw new RefusedError(`No action handles a ${name}.`);
    const invariant = this.#all.find(
      (each) => each.name.endsWith("MessageTypeOK") && each.place.module === place.module,
    );
    if (invariant === undefined) {
      throw new RefusedError(`Module ${place.module} has no MessageTypeOK for its ${name}.`);
    }
    const forms = messageForms(name, invariant, this.#spec);
    return { invariant: invariant.name, invariantLine: invariant.place.line, handler, forms };
  }
}

/** Maps each item's name to its location and its other facts. */
function factsOf<Item extends Definition | Declaration, Facts>(
  items: readonly Item[],
  facts: (item: Item) => Facts,
): Named<DefinedAt & Facts> {
  const definedAt = ({ place }: Item): DefinedAt => ({ module: place.module, line: place.line });
  return new Map(items.map((item) => [item.name, { ...definedAt(item), ...facts(item) }]));
}
