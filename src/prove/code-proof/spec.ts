/** Code.tla with the unchanged spec, through the prover's own translation. */
import type { DeclaredVariable } from "../../tla/declared/declarations.ts";
import { type Branch, branchesOfAction, enabled } from "../prover/branches.ts";
import { listNewFields } from "../prover/declared.ts";
import { outlineOf } from "../prover/outline.ts";
import { anyValue } from "../prover/shapes.ts";
import type { State } from "../prover/states.ts";
import {
  bind,
  binders,
  bodyOf,
  invalid,
  operand,
  operands,
  type ProofTree,
  type ScopedExpr,
  Syntax,
  withLocation,
} from "../prover/syntax.ts";
import { canonical, digest } from "../prover/terms.ts";
import { Translator } from "../prover/translator.ts";
import * as V from "../prover/values.ts";
import { SETS } from "./commands.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { and, call, FALSE, implies, or, type Term, TRUE } from "./logic.ts";
import { type Commands, type Members, unsupported } from "./machine.ts";
import { isSameValue, listNewVariables } from "./new-variables.ts";

/** The server of the spec that takes the step. */
export const SELF = call("self", "Node");

/** A formula with the name of its definition. */
export type Conjunct = readonly [name: string, f: Term];

/** A call of an action in CompleteNext, with the quantifiers around it. */
interface ActionCall {
  readonly call: ScopedExpr;
  readonly around: readonly ReturnType<typeof binders>[number][];
}

const MOST_KEPT = 500;

type Left = Pick<Members, "hasLeft" | "left">;

/** The `left` in the text of a command, as two more fields of it. */
function readLeft(command: Term): Left {
  return {
    hasLeft: call("Cmd.hasLeft", "Bool", [command]),
    left: call("Cmd.left", "Servers", [command]),
  };
}

/** As the layout of an optional array shows it. */
function viewLeft({ hasLeft, left }: Left): V.Value {
  return V.record([
    ["isSet", hasLeft],
    ["value", V.servers(left)],
  ]);
}

/** The constant `LeftIn` of Code.tla. */
const LEFT_IN: V.Value = {
  kind: "function",
  domain: V.COMMAND,
  at: (command) => viewLeft(readLeft(command)),
};

export class Spec {
  readonly syntax: Syntax;
  readonly #translator: Translator;
  /** The actions of the spec, by their names without `Do`. */
  readonly #calls = new Map<string, ActionCall[]>();
  /** Steps ask for the same conjuncts again and again, and `Represents` is long. */
  readonly #conjuncts = new Map<string, readonly Conjunct[]>();
  readonly #states = new Map<string, State>();
  #typesWithNewFields: readonly string[] | undefined;
  /** The ASSUMEs of the spec. */
  readonly assumptions: readonly Term[];
  readonly newVariables: readonly DeclaredVariable[];

  constructor(tree: ProofTree) {
    this.syntax = new Syntax(tree);
    this.#translator = new Translator(this.syntax);
    const { values, assumptions } = this.#translator.constants;
    // Members may change. A cluster with fixed members is one in which nobody changes them.
    for (const { id, name } of tree.declarations.values()) {
      if (name === "MembersChange") values.set(id, TRUE);
      if (name === "LeftIn") values.set(id, LEFT_IN);
    }
    values.set(this.syntax.definition("GoesByApplied").id, FALSE);
    this.assumptions = assumptions.map((each) => this.#translator.truth(each, {}));
    this.newVariables = listNewVariables(this.syntax);
    this.#findCalls(bodyOf(this.syntax.definition("ProofNext")), []);
  }

  /**
   * Collects the calls `DoX(…)` in the disjuncts of the next-state relation. `around` has the `\E`s
   * that lead to `expr`. They say which arguments the spec allows.
   */
  #findCalls(expr: ScopedExpr, around: ActionCall["around"]): void {
    const name = this.syntax.named(expr)?.name;
    const operator = this.syntax.operator(expr);
    if (name?.startsWith("Do")) {
      const action = name.slice(2);
      // Several disjuncts may call one action, each with its own sets. `isInNext` accepts any of
      // them.
      this.#calls.getOrInsertComputed(action, () => []).push({ call: expr, around });
      this.#requireNoReadsOfNetwork(expr);
    } else if (operator === "\\lor")
      for (const each of operands(expr)) this.#findCalls(each, around);
    else if (operator === "$BoundedExists") {
      this.#findCalls(operand(expr, 0), [...around, ...binders(expr)]);
    } else {
      // Anything else must be a name for more disjuncts. A guard beside a call would be ignored, so
      // a conjunction is unsupported.
      const inner =
        this.syntax.unfold(expr) ?? invalid("This is not an action DoX", expr.node.place);
      this.#findCalls(inner, around);
    }
  }

  /** The network is cut down to the received message. That is exact if only two operators use it. */
  #requireNoReadsOfNetwork(expr: ScopedExpr): void {
    const isAllowed = ["Send", "CanReceive"].includes(this.syntax.named(expr)?.name ?? "");
    // The bodies of these two are skipped. Their operands are still searched below.
    const inner = isAllowed ? undefined : this.syntax.unfold(expr);
    if (inner === undefined && this.syntax.declared(expr)?.name === "messages") {
      invalid("An action must use messages only by Send and CanReceive", expr.node.place);
    }
    const domains = binders(expr).map(({ domain }) => domain);
    for (const each of inner ? [inner] : [...operands(expr), ...domains]) {
      this.#requireNoReadsOfNetwork(each);
    }
  }

  /** The types of the messages that an edit has given a new field. The unedited spec has none. */
  get typesWithNewFields(): readonly string[] {
    this.#typesWithNewFields ??= listNewFields(this.#translator, outlineOf(this.syntax).types).map(
      ({ message }) => message.type,
    );
    return [...new Set(this.#typesWithNewFields)];
  }

  /** The names of the spec's actions. */
  get actions(): string[] {
    return [...this.#calls.keys()];
  }

  /** A state with the variables of proofs too, such as the log of each term's leader. */
  withHistory(state: State, name: string): State {
    const { shapes, ghosts } = this.#translator;
    const history = [...shapes].filter(([each]) => ghosts.has(each));
    const values = history.map(
      ([each, shape]) => [each, anyValue(shape, `${name}-${each}`)] as const,
    );
    return new Map([...state, ...values]);
  }

  /** Any state of the spec, without messages and without the variables of proofs. */
  anyState(name: string): State {
    const known = this.#states.get(name);
    if (known !== undefined) return known;
    const { shapes, ghosts } = this.#translator;
    const variables = [...shapes].filter(([each]) => each !== "messages" && !ghosts.has(each));
    const state = new Map(
      variables.map(([each, shape]) => [each, anyValue(shape, `${name}-${each}`)]),
    );
    this.#states.set(name, state);
    return state;
  }

  /** A definition, applied. A first parameter with the name `s` is the server that takes the step. */
  #applied(name: string, args: readonly V.Value[]): ScopedExpr {
    const definition = this.syntax.definition(name);
    const [first] = definition.parameters;
    const values =
      first !== undefined && this.syntax.boundName(first) === "s" ? [SELF, ...args] : args;
    if (values.length !== definition.parameters.length) {
      invalid(`${name} is used with ${args.length} arguments`, definition.place);
    }
    const names = new Map(
      definition.parameters.map((id, index) => [id, values[index] ?? V.NOTHING]),
    );
    return { node: definition.body, names, of: definition };
  }

  /** The value of a definition. */
  value(name: string, args: readonly V.Value[], now?: State): V.Value {
    return this.#translator.value(this.#applied(name, args), { now });
  }

  /** The value of a definition that is TRUE or FALSE. */
  holds(name: string, args: readonly V.Value[], now?: State): Term {
    return this.#translator.truth(this.#applied(name, args), { now });
  }

  /** The conjuncts of a definition. */
  conjuncts(name: string, args: readonly V.Value[], now?: State): readonly Conjunct[] {
    const fingerprints = [...args, now ?? V.NOTHING].map(fingerprintOf);
    if (fingerprints.includes(undefined)) return this.#translateConjuncts(name, args, now);
    const key = `${name} ${fingerprints.join()}`;
    const known = this.#conjuncts.get(key) ?? this.#translateConjuncts(name, args, now);
    // The map keeps its keys in the order of their last use.
    this.#conjuncts.delete(key);
    this.#conjuncts.set(key, known);
    const [oldest = key] = this.#conjuncts.keys();
    if (this.#conjuncts.size > MOST_KEPT) this.#conjuncts.delete(oldest);
    return known;
  }

  /**
   * Translates each conjunct. One that is not a call of a definition gets the name of the whole.
   */
  #translateConjuncts(name: string, args: readonly V.Value[], now?: State): Conjunct[] {
    const flat = (expr: ScopedExpr): ScopedExpr[] =>
      this.syntax.operator(expr) === "\\land" ? operands(expr).flatMap(flat) : [expr];
    const written = flat(this.#applied(name, args)).map(
      (each): Conjunct => [
        this.syntax.named(each)?.name ?? name,
        this.#translator.truth(each, { now }),
      ],
    );
    const [server] = args;
    if (name !== "Represents" || server === undefined || now === undefined) return written;
    return [...written, ...this.#compareNewVariables(V.as("record", server), now)];
  }

  /** A variable without a field in the server is the spec's alone, and may have any value. */
  #compareNewVariables(server: V.RecordValue, now: State): Conjunct[] {
    return this.newVariables.flatMap((variable): Conjunct[] => {
      const { name } = variable;
      const [ofCode, ofSpec] = [server.fields.get(name)?.value, now.get(name)];
      if (ofCode === undefined || ofSpec === undefined) return [];
      const { place } = this.syntax.definition("Represents");
      const isSame = withLocation(place, () => isSameValue(variable, ofCode, ofSpec, SELF));
      return [[`Same${name.charAt(0).toUpperCase()}${name.slice(1)}`, isSame]];
    });
  }

  /** The branches of an action. */
  branches(action: string, args: readonly V.Value[], now: State): Branch[] {
    return branchesOfAction(this.#translator, this.#applied(`Do${action}`, args), now);
  }

  /** Whether an action is enabled. */
  isEnabled(action: string, args: readonly V.Value[], now: State): Term {
    return enabled(this.#translator, this.#applied(`Do${action}`, args), now);
  }

  /** Whether the spec takes an action with these arguments. */
  isInNext(action: string, args: readonly V.Value[], now: State): Term {
    return or(...(this.#calls.get(action) ?? []).map((each) => this.#allows(each, args, now)));
  }

  /** Whether each argument is in the set from which this call of the action takes it. */
  #allows({ call: taken, around }: ActionCall, args: readonly V.Value[], now: State): Term {
    const values = new Map(
      operands(taken).map((each, index) => [this.#boundIn(each), [SELF, ...args][index]]),
    );
    // The set of one `\E` may use the variables of the others, so all get their arguments first.
    const bound = (expr: ScopedExpr) =>
      around.reduce((inner, { id }) => bind(inner, id, values.get(id) ?? V.NOTHING), expr);
    return and(
      ...around.map(({ id, domain }) => {
        const value = values.get(id) ?? invalid("This action lacks a parameter", taken.node.place);
        return V.as("set", this.#translator.value(bound(domain), { now })).has(value);
      }),
    );
  }

  /** The id of the bound variable that an argument of an action is. */
  #boundIn(expr: ScopedExpr): number {
    const { node: inner } = this.syntax.resolved(expr);
    if (inner.kind === "apply" && inner.operator.kind !== "builtin") return inner.operator.id;
    return invalid("An argument in CompleteNext must be a bound variable", inner.place);
  }

  /** Whether a record is in the set that defines Configurations. The prover knows only its name. */
  isInConfigurations(record: V.Value): Term {
    const set = bodyOf(this.syntax.definition("Configurations"));
    const [binder] = this.syntax.operator(set) === "$SubsetOf" ? binders(set) : [];
    if (binder === undefined) invalid("Configurations must be {x \\in S : P}", set.node.place);
    return and(
      V.as("set", this.#translator.value(binder.domain, {})).has(record),
      this.#translator.truth(bind(operand(set, 0), binder.id, record), {}),
    );
  }

  /** What the commands of configurations mean. */
  readonly commands: Commands = {
    hasMembers: (command) => this.holds("HasMembers", [command]),
    membersIn: (command) => {
      const record = V.as("record", this.value("MembersIn", [command]));
      const set = (name: string) => V.termOf(V.as("set", V.fieldOf(record, name).value));
      return {
        voters: set("voters"),
        newVoters: set("newVoters"),
        learners: set("learners"),
        ...readLeft(command),
      };
    },
    commandOf: (members: Members) => {
      const parts = Object.values(members);
      if (parts.some((term) => term.free.length > 0))
        unsupported("a configuration's command in a loop");
      const record = V.record([
        ...SETS.map((name) => [name, V.servers(members[name])] as const),
        ["left", viewLeft(members)],
      ]);
      const name = `command-${digest(parts.map((term) => canonical(term)).join())}`;
      // Each record in Configurations has a text with any `left`, so this assumes nothing.
      const facts = (): Term[] => [
        implies(this.holds("IsWellFormed", [record]), this.holds("IsCommandOf", [command, record])),
      ];
      const command: Term = { ...call(name, "Cmd", [], facts), members };
      return command;
    },
  };
}
