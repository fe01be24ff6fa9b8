/**
 * The contracts in the comments of the code: `@requires`, `@ensures` and `@invariant`. Each is an
 * expression of TypeScript. It may call the operators of Code.tla. `old` is the server at the start
 * of the function or of the loop, and `result` is what the function returns.
 */
import { ts } from "ts-morph";
import type { State } from "../prover/states.ts";
import type * as V from "../prover/values.ts";
import { layoutsOf } from "./core-layout.ts";
import { isTruthy } from "./equality.ts";
import { scopeAround, scopeOfCall } from "./functions.ts";
import { changingOnly, copyOf, partsOf } from "./heap.ts";
import type { BeginLoop } from "./invariants.ts";
import { type Layout, Memory, number } from "./layout.ts";
import { FALSE, not, type Term } from "./logic.ts";
import {
  assume,
  attempt,
  demand,
  type Hooks,
  run,
  unsupported,
  unsupportedUnless,
} from "./machine.ts";
import type { Program } from "./program.ts";
import type { Scope } from "./scope.ts";
import { tagsOf } from "./source.ts";
import type { Spec } from "./spec.ts";
import { literal } from "./special-layouts.ts";
import { parseContract } from "./subset-comments.ts";
import { describe, native, UNDEFINED, type Value } from "./values.ts";

/** The code and the spec. */
export interface Subject {
  readonly program: Program;
  readonly spec: Spec;
}

export interface Parameter {
  readonly name: string;
  readonly type: string;
  readonly layout: Layout;
}

/** The parameters of a function. One with the type Message is a message of `messageType`. */
export function parametersOf(
  program: Program,
  node: ts.SignatureDeclaration,
  messageType?: string,
): Parameter[] {
  const layouts = layoutsOf(program);
  return node.parameters.map((each) => {
    const name = each.name.getText();
    // `checkSignature` allows a parameter without a type only if its default is a number. For a
    // method of EntryArray, `checkContainerCall` demands a number at each call.
    if (each.type === undefined) return { name, type: "number", layout: number };
    const message = layouts.messages.get(messageType ?? "");
    return each.type.getText() === "Message" && messageType && message
      ? { name, type: messageType, layout: message }
      : { name, ...layouts.of(each.type) };
  });
}

/** The layout of what a function returns. Without a type it must be proved to return nothing. */
export function resultOf(program: Program, node: ts.SignatureDeclaration): Layout {
  return node.type ? layoutsOf(program).of(node.type).layout : literal(UNDEFINED);
}

/** Demands that the values which a memory has viewed fit their layouts. */
export function demandFit({ misfits }: Memory): void {
  for (const { guard, what } of misfits) unsupportedUnless(not(guard), `a state where ${what}`);
}

/** One call of a function. */
export interface Call {
  readonly node: ts.FunctionLikeDeclaration;
  readonly args: readonly Value[];
  readonly self?: Value;
}

/** The names that a contract has besides those of the code. */
type Extras = Readonly<Record<string, Value | undefined>>;

function scopeOf({ node, args, self = UNDEFINED }: Call): Scope {
  return scopeOfCall(node, scopeAround(node), args, self);
}

/**
 * Evaluates a formula that Node never runs. So it must leave no trace in the execution but its
 * obligations: it changes nothing, takes no step, reaches no code, and all its paths get to its end.
 */
function withoutEffects(hooks: Pick<Hooks, "hidesIdentity">, evaluate: () => Term): Term {
  const before = { ...run };
  const { observe: _, ...others } = run.hooks;
  Object.assign(run, { called: new Set(), taken: [], trail: [] });
  run.hooks = {
    ...others,
    ...hooks,
    isContract: true,
    call: (_node, _args, _self, body) => body(),
  };
  const value = attempt(() => changingOnly([], "a contract that changes something", evaluate));
  const { paths, obligations, unknowns } = run;
  Object.assign(run, before, { obligations, unknowns });
  if (paths !== run.paths) unsupportedUnless(FALSE, "a contract that throws");
  return value.kind === "term" ? value : FALSE;
}

/** Evaluates the contracts of one execution. */
export class Contracts {
  readonly #subject: Subject;
  /** The layouts of the values that a contract may give to an operator. */
  readonly #layouts = new Map<Value, Layout>();
  /** The names that `any` has given out. */
  readonly #names = new Set<string>();
  /** The state of the spec, if the execution has one. */
  state: State | undefined;
  /** Set in the proof of a summarized function. So no `@ensures` can be proved from itself. */
  usesNoContract = false;

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  get program(): Program {
    return this.#subject.program;
  }

  /** Notes the layout of a value, and returns the value. */
  having(layout: Layout, value: Value): Value {
    this.#layouts.set(value, layout);
    return value;
  }

  /** Any value of a layout. No other value of the execution may have this name. */
  any(layout: Layout, name: string): Value {
    if (this.#names.has(name)) unsupported(`two values with the name ${name}`);
    this.#names.add(name);
    return this.twin(layout, name);
  }

  /** Another object with the unknowns that `any` gives for this name. */
  twin(layout: Layout, name: string): Value {
    const memory = new Memory(this.#subject.program);
    const value = memory.make(layout, name);
    assume(...memory.assumed);
    return this.having(layout, value);
  }

  /** A value as one of TLA+. It must fit the layout. */
  view(layout: Layout, value: Value, name: string): V.Value {
    const memory = new Memory(this.#subject.program);
    const view = memory.view(layout, value, name, run.paths);
    demandFit(memory);
    return view;
  }

  /** The server as it is now, for `old`. */
  keep(server: Value): Value {
    return this.having(layoutsOf(this.program).server, copyOf(server));
  }

  /**
   * The value of a contract. `more` has `old` and `result`, where they exist. If the contract
   * cannot be evaluated, the value is FALSE. That is safe as a hypothesis too, because the present
   * paths must then be proved unreachable.
   *
   * @param outer a function is called as a part of the contract, and so has no effects either
   */
  holds(text: string, outer: Scope | (() => Scope), more: Extras = {}): Term {
    const hidesIdentity = more.old !== undefined || more.result !== undefined;
    return withoutEffects({ hidesIdentity }, () => {
      const expression = parseContract(text);
      if (typeof expression === "string") unsupported(expression);
      const scope = (typeof outer === "function" ? outer() : outer).inner();
      for (const [name, each] of Object.entries(more)) if (each) scope.declareConstant(name, each);
      // A call of a name with a capital letter is a call of an operator of Code.tla.
      for (const [name] of text.matchAll(/\b[A-Z]\w*(?=\()/g)) {
        scope.declareConstant(name, this.#operator(name));
      }
      return isTruthy(scope.evaluate(expression));
    });
  }

  /**
   * An operator of Code.tla as a function for contracts. An argument must be a term, or have a
   * layout from `having`.
   */
  #operator(name: string): Value {
    const { spec, program } = this.#subject;
    const view = (value: Value) => {
      if (value.kind === "term") return value;
      const layout = this.#layouts.get(value) ?? unsupported(`${describe(value)} given to ${name}`);
      return new Memory(program).view(layout, value, "argument");
    };
    return native((args) => {
      if (!spec.syntax.byName.has(name)) unsupported(`${name}, which Code.tla does not define`);
      const value = spec.value(name, args.map(view), this.state);
      return value.kind === "term" ? value : unsupported(`the value of ${name}`);
    });
  }

  /** The contracts of a function with this tag, each with its text. */
  of(call: Call, tag: "requires" | "ensures", more: Extras = {}): (readonly [string, Term])[] {
    const texts = run.paths === FALSE ? [] : tagsOf(call.node, tag);
    return texts.map((text) => [text, this.holds(text, () => scopeOf(call), more)]);
  }

  /** Demands what a function requires of its caller. */
  demandRequired(call: Call): void {
    const name = call.node.name?.getText();
    for (const [text, formula] of this.of(call, "requires"))
      demand(`${name} requires ${text}`, formula);
  }

  /** An action or a step function is proved for arguments that share no changing part with its server. */
  demandUnshared({ node, args }: Call): void {
    const { program } = this.#subject;
    if (args.slice(1).flatMap(partsOf).length === 0) return;
    const memory = new Memory(program);
    memory.view(layoutsOf(program).server, args[0] ?? UNDEFINED, "server", run.paths);
    // The checkpoint has demanded these.
    memory.misfits.length = 0;
    for (const [index, { layout, name }] of parametersOf(program, node).entries()) {
      const argument = args[index];
      if (index > 0 && argument !== undefined) memory.view(layout, argument, name, run.paths);
    }
    demandFit(memory);
  }

  /** Assumes the contracts of a function with this tag. */
  assume(call: Call, tag: "requires" | "ensures", more: Extras = {}): void {
    // One may rely on those before it.
    for (const text of run.paths === FALSE ? [] : tagsOf(call.node, tag)) {
      assume(this.holds(text, () => scopeOf(call), more));
    }
  }

  /** Demands what a function ensures, and that its result has its type. */
  demandEnsured(call: Call, result: Value, old?: Value): void {
    const layout = resultOf(this.program, call.node);
    // `viewAfter` in actions.ts demands the layout of a server that is returned.
    if (layout !== layoutsOf(this.program).server) this.view(layout, result, "result");
    const more = { old, result: this.having(layout, result) };
    for (const [text, formula] of this.of(call, "ensures", more))
      demand(`ensures ${text}`, formula);
  }

  /**
   * A call of a function that takes no step. Its `@requires` is demanded. If it is summarized, its
   * body does not run: the result is any value that meets its `@ensures`, which is proved on its
   * own.
   */
  callPlain(call: Call, inline: () => Value): Value {
    this.demandRequired(call);
    if (!isSummarized(call.node)) return inline();
    if (run.loop !== null) unsupported("a call of a function with @ensures in this loop");
    if (this.usesNoContract)
      unsupported("a function with @ensures that calls one: remove one @ensures");
    for (const [index, { layout, name }] of parametersOf(this.program, call.node).entries()) {
      // The function is proved for arguments that it cannot change, so they may be shared.
      this.view(layout, call.args[index] ?? UNDEFINED, `the-${name}`);
    }
    const result = this.any(resultOf(this.program, call.node), `result${++run.unknowns}`);
    this.assume(call, "ensures", { result });
    return result;
  }

  /** A loop that changes only local variables. */
  readonly beginPlainLoop: BeginLoop = (_node, scope) => ({
    changing: () => [],
    holds: (text, more) => this.holds(text, scope, more),
    forget: () => {},
    end: () => {},
  });
}

/**
 * Whether a function has `@ensures`, and neither takes nor returns a server. Then its callers know
 * only its contract. Its own proof shows that it changes nothing, because its arguments are frozen.
 */
export function isSummarized(node: ts.Node): node is ts.FunctionDeclaration {
  if (!ts.isFunctionDeclaration(node) || tagsOf(node, "ensures").length === 0) return false;
  const types = [...node.parameters.map(({ type }) => type), node.type];
  return types.every((type) => type?.getText() !== "Server");
}
