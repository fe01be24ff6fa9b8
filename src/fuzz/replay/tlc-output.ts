import { createReadStream } from "node:fs";
import { ReplayInputError } from "./inputs.ts";

const CHUNK_BYTES = 256 * 1024;

/** A state as TLC wrote it, not parsed yet. */
export interface WrittenState {
  /** From 1, where a behavior begins. */
  readonly number: number;
  /** The line that it begins on. */
  readonly line: number;
  /** The text of each variable's value, as written. */
  readonly variables: ReadonlyMap<string, string>;
}

/**
 * Where a state begins: in the files of `-simulate file=...`, in a counterexample as TLC prints
 * it, and in one with `-tool`.
 */
const STATE = /^(?:STATE_(\d+) ==|State (\d+): <|(\d+): <)/;
const MAX_LINE_CHARACTERS = 64 * 1024 * 1024;
const MODULE = /^-{4,} MODULE /;
const MODULE_END = /^={4,}$/;
const VARIABLE = /^\/\\ (\w+) =(?: |$)/;

/**
 * The states of all behaviors in an output of TLC, in the order of the file. Each state with the
 * number 1 begins a behavior. Lines outside of states are ignored.
 *
 * @throws ReplayInputError if the file cannot be read, is cut off, or skips a state
 */
export async function* readStates(file: string): AsyncGenerator<WrittenState> {
  const reader = new StateReader(file);
  try {
    let rest = "";
    for await (const chunk of createReadStream(file, {
      encoding: "utf8",
      highWaterMark: CHUNK_BYTES,
    })) {
      const lines = `${rest}${chunk}`.split("\n");
      rest = lines.pop() ?? "";
      if (rest.length > MAX_LINE_CHARACTERS) {
        const what = "it has a line of more than 64 MiB, as no output of TLC has";
        throw new ReplayInputError(file, 0, `${what}. Check the path`);
      }
      for (const line of lines) {
        const state = reader.take(line);
        if (state !== null) yield state;
      }
    }
    // The last line may lack its newline.
    const last = reader.take(rest);
    if (last !== null) yield last;
  } catch (error) {
    if (error instanceof Error && "syscall" in error) {
      throw new ReplayInputError(file, 0, `it cannot be read (${error.message}). Check the path`);
    }
    throw error;
  }
  const state = reader.end();
  if (state !== null) yield state;
}

/** Reads lines, and returns each state when it is complete. */
class StateReader {
  readonly #file: string;
  #line = 0;
  #lastStateNumber = 0;
  #isModuleOpen = false;
  /** The state that is being read; null between two states. */
  #open: { number: number; line: number; variables: Map<string, string> } | null = null;
  /** The variable whose lines `#value` collects; empty before the first of a state. */
  #name = "";
  #value: string[] = [];

  constructor(file: string) {
    this.#file = file;
  }

  /** @returns the state that this line ends; null if it ends none */
  take(written: string): WrittenState | null {
    this.#line++;
    const line = written.endsWith("\r") ? written.slice(0, -1) : written;
    if (this.#open !== null) {
      const variable = VARIABLE.exec(line);
      if (variable !== null) {
        this.#endVariable();
        this.#name = variable[1] ?? "";
        this.#value = [line.slice(variable[0].length)];
        return null;
      }
      // TLC indents the further lines of a long value.
      if (line.startsWith(" ") && this.#name !== "") {
        this.#value.push(line);
        return null;
      }
    }
    return this.#takeBetween(line);
  }

  /** Called at the end of the file. Returns the last state, or throws if the file is cut off. */
  end(): WrittenState | null {
    if (this.#isModuleOpen) {
      throw new ReplayInputError(
        this.#file,
        this.#line,
        "the behavior is cut off: its end (====) is missing. Let TLC write it anew",
      );
    }
    return this.#close();
  }

  #takeBetween(line: string): WrittenState | null {
    if (MODULE.test(line)) this.#isModuleOpen = true;
    if (MODULE_END.test(line)) this.#isModuleOpen = false;
    const start = STATE.exec(line);
    // A blank line before the first variable does not end the state.
    const finished = line.trim() === "" && this.#name === "" ? null : this.#close();
    if (start !== null) this.#begin(Number(start[1] ?? start[2] ?? start[3]));
    return finished;
  }

  #begin(number: number): void {
    if (number !== 1 && number !== this.#lastStateNumber + 1) {
      const before =
        this.#lastStateNumber === 0
          ? "no state before it"
          : `state ${this.#lastStateNumber} before it`;
      throw new ReplayInputError(
        this.#file,
        this.#line,
        `state ${number} has ${before}: a behavior has all its states, from 1. Let TLC write it anew`,
      );
    }
    this.#lastStateNumber = number;
    this.#open = { number, line: this.#line, variables: new Map() };
  }

  #close(): WrittenState | null {
    this.#endVariable();
    const state = this.#open;
    this.#open = null;
    return state;
  }

  #endVariable(): void {
    if (this.#name !== "") this.#open?.variables.set(this.#name, this.#value.join("\n"));
    this.#name = "";
    this.#value = [];
  }
}
