/** A state machine that allows only the calls, and the order, that `ReplicatedStateMachine` states. */
import type { Index } from "../../core/index.ts";
import { PROBE } from "../session-commands.ts";
import type { AnyStateMachine } from "../state-machine.ts";
import { type MaybePromise, mapResult } from "../thenable.ts";

/** What a run knows of the server that makes the calls. */
export interface Caller {
  /** False while its log is below `snapshotBytes`, and no request or repair needs a snapshot. */
  mayNeedSnapshot(): boolean;
  count(what: string): void;
  fail(what: string): void;
}

/** One of so many first commands changes the state. The openings of sessions may come before it. */
export const FIRST_COMMANDS = 16;

/** Passes each call on. The monitor of the contract checks which commands and states they carry. */
export class StrictMachine {
  readonly machine: AnyStateMachine;
  readonly #caller: Caller;
  /** The call that has not ended. That of `snapshot` ends with its last piece, unless it is a copy. */
  #running: string | null = null;
  #openCopies = 0;
  #hasState = false;
  #hasStopped = false;
  #lastIndex: Index = 0;
  /** Whether the last call was an `apply` after which the server may look for a stub. */
  #mayLookForStub = false;
  #commands = 0;
  #wasRestored = false;

  constructor(inner: AnyStateMachine, caller: Caller) {
    this.#caller = caller;
    this.machine = {
      ...inner,
      apply: (command, index, ...rest) => {
        this.#noteCommand(index);
        return this.#call("apply", () => inner.apply(command, index, ...rest));
      },
      query: (query) => {
        this.#expectIdle("query");
        if (query === PROBE.query && !this.#hidesWrapper)
          caller.fail("asks for a wrapper that the state machine declares");
        return inner.query(query);
      },
      snapshot: () => {
        this.#expectReason();
        const pieces = this.#call("snapshot", () => inner.snapshot());
        return mapResult(pieces, (all) => this.#open(all));
      },
      restore: (text) => {
        this.#wasRestored = true;
        this.#hasState = true;
        return this.#call("restore", () => inner.restore(text));
      },
    };
  }

  /** `stopped` has resolved to null. The program may now close its database. */
  noteStopped(): void {
    this.#hasStopped = true;
    if (this.#running !== null) this.#caller.fail(`has stopped before ${this.#running} has ended`);
    if (this.#openCopies > 0) this.#caller.fail("has stopped, and left a snapshot half read");
  }

  get #hidesWrapper(): boolean {
    return this.machine.snapshotWrappers === undefined;
  }

  #noteCommand(index: Index): void {
    if (index <= this.#lastIndex)
      this.#caller.fail(`applies entry ${index} after entry ${this.#lastIndex}`);
    this.#lastIndex = index;
    this.#mayLookForStub = !this.#wasRestored && ++this.#commands <= FIRST_COMMANDS;
    this.#hasState = true;
  }

  #expectReason(): void {
    const { mayNeedSnapshot, count, fail } = this.#caller;
    if (!this.#hasState && !(this.machine.isReusable && this.machine.mayBeEmpty)) {
      count("a snapshot is read before the first command");
      return;
    }
    if (!this.#hidesWrapper && !this.#mayLookForStub && !mayNeedSnapshot())
      fail("calls snapshot before its log has grown by snapshotBytes");
  }

  #expectIdle(method: string): void {
    const { fail } = this.#caller;
    if (this.#hasStopped) fail(`calls ${method} after it has stopped`);
    if (this.#running !== null) fail(`calls ${method} before ${this.#running} has ended`);
  }

  #call<Value>(method: string, act: () => MaybePromise<Value>): MaybePromise<Value> {
    this.#expectIdle(method);
    this.#running = method;
    return mapResult(act(), (value) => {
      this.#running = null;
      return value;
    });
  }

  #open(pieces: Iterable<string>): Iterable<string> {
    if (this.machine.snapshotIsCopy === true) this.#openCopies++;
    else this.#running = "the generator of snapshot";
    return this.#give(pieces);
  }

  *#give(pieces: Iterable<string>): Generator<string> {
    let isWhole = false;
    try {
      yield* pieces;
      isWhole = true;
    } finally {
      if (!isWhole) this.#caller.fail("leaves the generator of snapshot half read");
    }
    if (this.machine.snapshotIsCopy === true) this.#openCopies--;
    else this.#running = null;
  }
}
