import type { MessageContent } from "../../trace/protocol/index.ts";
import { ReplayInputError } from "./inputs.ts";
import { SERVER_VARIABLES, type ServerState } from "./server-state.ts";
import type { ReplayStep } from "./take-step.ts";
import { messagesOf, stepOf, TlaFormatError, variableOf } from "./tla-data.ts";
import { readStates, type WrittenState } from "./tlc-output.ts";

/** A state of a behavior, and the step that led to it. */
export interface BehaviourState {
  /** From 1. */
  readonly number: number;
  /** The line of the file that it begins on. */
  readonly line: number;
  /** Null for the initial state. */
  readonly step: ReplayStep | null;
  /** The messages that the step sent. */
  readonly sent: readonly MessageContent[];
  readonly servers: readonly string[];
  /**
   * The same object in two states means the same value. An equal value may still be a new object.
   */
  readonly variables: ServerVariables;
}

/** Each variable of the spec by server. */
type ServerVariables = {
  readonly [Name in keyof ServerState]: ReadonlyMap<string, ServerState[Name]>;
};

/** The limit of each cache of parsed texts. */
const MAX_CACHED = 20_000;

/**
 * Reads the states of TLC's behaviors. They repeat many values, so parsed texts are cached.
 * Variables that a replay does not need (`messages`, the history) are not parsed at all.
 */
export class BehaviourReader {
  readonly #variables = new Map<string, ReadonlyMap<string, unknown>>();
  readonly #messages = new Map<string, readonly MessageContent[]>();
  readonly #steps = new Map<string, ReplayStep | null>();

  /** The states of all behaviors of the file, in its order. @throws ReplayInputError */
  async *read(file: string): AsyncGenerator<BehaviourState> {
    for await (const written of readStates(file)) yield this.state(file, written);
  }

  /** Reads one state. Call it in the order of the states. Throws a ReplayInputError. */
  state(file: string, written: WrittenState): BehaviourState {
    const step = this.#value(file, written, "step", this.#steps, stepOf);
    const sent = this.#value(file, written, "sent", this.#messages, messagesOf);
    if ((step === null) !== (written.number === 1)) {
      const what = step === null ? "says that it is the initial state" : "has a step before it";
      throw this.#fault(file, written, `${what}. A behavior begins with its state 1`);
    }
    const read = SERVER_VARIABLES.map((name) => {
      const convert = (text: string) => variableOf(name, text);
      return [name, this.#value(file, written, name, this.#variables, convert)] as const;
    });
    // SAFETY: `variableOf` gives every variable the values of its domain.
    const variables = Object.fromEntries(read) as ServerVariables;
    const servers = [...variables.currentTerm.keys()];
    for (const [name, values] of read) {
      if (servers.some((server) => !values.has(server)) || values.size !== servers.length) {
        throw this.#fault(file, written, `${name} is of other servers than currentTerm`);
      }
    }
    return { number: written.number, line: written.line, step, sent, servers, variables };
  }

  /** One variable of a state, converted. The same text gives the same object while it is cached. */
  #value<T>(
    file: string,
    written: WrittenState,
    name: string,
    cache: Map<string, T>,
    convert: (text: string) => T,
  ): T {
    const text = written.variables.get(name);
    if (text === undefined) throw this.#fault(file, written, missing(name));
    // All variables of the servers share one cache, and each converts a text in its own way.
    const key = `${name} ${text}`;
    const known = cache.get(key);
    if (known !== undefined) return known;
    try {
      const value = convert(text);
      if (cache.size >= MAX_CACHED) cache.clear();
      cache.set(key, value);
      return value;
    } catch (error) {
      if (error instanceof TlaFormatError) {
        throw this.#fault(file, written, `the variable ${name} cannot be read: ${error.message}`);
      }
      throw error;
    }
  }

  #fault(file: string, { line, number }: WrittenState, what: string): ReplayInputError {
    return new ReplayInputError(file, line, `state ${number}: ${what}`);
  }
}

function missing(name: string): string {
  if (name === "step" || name === "sent") {
    return (
      `there is no variable ${name}, so the states do not say which steps led to them. ` +
      "Use a model whose states do so, such as spec/models/MCBehaviours.tla or any that extends MCRestricted"
    );
  }
  return `there is no variable ${name} of spec/Raft.tla. Use a model of Raft.tla`;
}
