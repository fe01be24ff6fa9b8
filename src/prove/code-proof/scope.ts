/** The names that a piece of code sees, and where its `return` and `break` lead. */
import type { ts } from "ts-morph";
import { allocate } from "./heap.ts";
import type { Term } from "./logic.ts";
import { unsupported } from "./machine.ts";
import type { Cell, Loop, Value } from "./values.ts";

/** One call of a function. */
export interface Frame {
  /** Each `return` that has run, with the paths that it has taken out. */
  readonly returns: { readonly guard: Term; readonly value: Value }[];
  /**
   * `run.loop` at the call. A `return` under another `run.loop` is unsupported, because it would
   * have to end the later turns. `any` allows it: `overRange` makes such a frame, and searches for
   * the first turn that returns.
   */
  readonly loop: Loop | null | "any";
}

/** One turn of a loop, with the paths that have left it. */
export interface Turn {
  readonly continues: Term[];
  readonly breaks: Term[];
}

/** Expressions and statements have each other as parts. This keeps their files apart. */
export interface Interpreter {
  evaluate(node: ts.Expression, scope: Scope): Value;
  execute(node: ts.Statement | undefined, scope: Scope): Value;
}

export class Scope {
  readonly #interpreter: Interpreter;
  readonly #outer: Scope | undefined;
  readonly #names = new Map<string, () => Cell>();
  /** Undefined outside of a function. */
  readonly frame: Frame | undefined;
  /** Undefined outside of a loop or a switch. */
  readonly turn: Turn | undefined;

  constructor(interpreter: Interpreter, outer?: Scope, frame?: Frame, turn?: Turn) {
    this.#interpreter = interpreter;
    this.#outer = outer;
    this.frame = frame;
    this.turn = turn;
  }

  /** The scope of a block. */
  inner(): Scope {
    return this.within(this.frame, this.turn);
  }

  /** The scope of a call or of a turn. */
  within(frame: Frame | undefined, turn: Turn | undefined): Scope {
    return new Scope(this.#interpreter, this, frame, turn);
  }

  /** Declares a name that cannot be assigned. */
  declareConstant(name: string, value: Value): void {
    this.declare(name, value, { isConstant: true });
  }

  /** Declares a variable, or a constant. */
  declare(name: string, value: Value, { isConstant = false } = {}): void {
    const cell: Cell = { kind: "variable", ...allocate(), value, isFrozen: isConstant };
    this.#names.set(name, () => cell);
  }

  /** Declares a name whose variable is found when it is used. */
  declareLazily(name: string, find: () => Cell): void {
    this.#names.set(name, find);
  }

  /** Whether this scope itself declares a name. */
  declares(name: string): boolean {
    return this.#names.has(name);
  }

  /** The variable with this name. */
  find(name: string): Cell {
    return (
      this.#names.get(name)?.() ??
      this.#outer?.find(name) ??
      unsupported(`the name ${name}: use the core's own names, Math, Set or Map`)
    );
  }

  /** The value of an expression. */
  evaluate(node: ts.Expression): Value {
    return this.#interpreter.evaluate(node, this);
  }

  /** Runs a statement. */
  execute(node: ts.Statement | undefined): Value {
    return this.#interpreter.execute(node, this);
  }
}
