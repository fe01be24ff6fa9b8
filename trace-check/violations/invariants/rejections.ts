/** Checks RefusedNeverRuns: follows each command from its attempts to its entry or rejection. */
import type { Call, LoggedEntry } from "../../read/handlers/call.ts";
import { batchOf } from "../../read/handlers/entries.ts";
import { commandAsValue } from "../../read/handlers/read-entry.ts";
import type { Committed } from "./committed.ts";
import type { PendingViolations } from "./pending-violations.ts";
import { Recent } from "./recent.ts";
import { lineText, type Origin, originOf, Violation, valueText } from "./violation.ts";

/** One command. Requests with different ids may ask for the same one. */
export interface Command {
  readonly json: string;
  /** How many times it was requested and not rejected. */
  attempts: number;
  rejection: (Origin & { readonly id: string }) | null;
  /** Where it was committed after it was asked for. */
  index: number | null;
  isAcknowledged: boolean;
}

export class Rejections {
  readonly #commands = new Recent<string, Command>();
  readonly #committed: Committed;
  /** By command: it was rejected and it ran. */
  readonly #ranAfterRejection: PendingViolations;

  constructor(committed: Committed, ranAfterRejection: PendingViolations) {
    this.#committed = committed;
    this.#ranAfterRejection = ranAfterRejection;
  }

  /** How many commands it remembers. */
  get size(): number {
    return this.#commands.size;
  }

  /** The record of a command that is not acknowledged yet, or a new one. */
  commandOf(json: string): Command {
    const known = this.#commands.get(json);
    return known ?? { json, attempts: 0, rejection: null, index: null, isAcknowledged: false };
  }

  /** Whether a client waits for this command. */
  isAwaited(json: string): boolean {
    return (this.#commands.get(json)?.attempts ?? 0) !== 0;
  }

  /** Counts an attempt. The command may now run, also if it was rejected before. */
  ask(command: Command): void {
    command.attempts++;
    command.rejection = null;
    this.#ranAfterRejection.clear(command.json);
    if (!command.isAcknowledged) this.#commands.open(command.json, command);
  }

  /**
   * Counts the rejection of one attempt. The command may run as long as another one is
   * not rejected.
   */
  reject(command: Command, id: string, call: Call): void {
    if (--command.attempts > 0) return;
    command.rejection = { ...originOf(call), id };
    if (!command.isAcknowledged) this.#commands.close(command.json, command);
    this.#requireNotRejected(command, call);
  }

  /** A command is acknowledged to its client. @throws Violation if it was rejected */
  acknowledge(command: Command, index: number, call: Call): void {
    command.index = index;
    command.isAcknowledged = true;
    this.#requireNotRejected(command, call);
    this.#commands.delete(command.json);
  }

  /** An acknowledged request has run, even if another request has an equal command. */
  reportBothAnswers({ json }: Command, id: string, index: number, call: Call): void {
    const facts = `Every attempt of ${id} was rejected, and its client was also told that ${valueText(json)} is committed at index ${index}.`;
    this.#ranAfterRejection.report(
      json,
      id,
      new Violation("RefusedNeverRuns", call, facts, [null, json]),
    );
  }

  /**
   * An entry is committed. So each command that it may hold has run, unless the entry is from
   * before the trace.
   *
   * @param flat the command of a request that has exactly the fields of the entry
   */
  commit(entry: LoggedEntry, flat: string | undefined, index: number, call: Call): void {
    if (this.#committed.initial.has(index, entry)) return;
    // If a client asked for all of the fields, no single field is a command.
    if (flat !== undefined && entry.command !== flat) {
      this.#ran(flat, index, call);
      return;
    }
    const { command: json, fields } = entry;
    if (json === undefined) {
      for (const [name, value] of fields ?? []) if (name !== "index") this.#ran(value, index, call);
      return;
    }
    // If a client asked for the whole list, it is one command and not a batch.
    if (this.#ran(json, index, call)) return;
    for (const part of batchOf(entry)?.keys() ?? []) this.#ran(part, index, call);
  }

  /** Returns false if no client waits for this command, and none was rejected. */
  #ran(json: string, index: number, call: Call): boolean {
    const command = this.#commands.get(json);
    if (command === undefined) return false;
    command.index = index;
    this.#requireNotRejected(command, call);
    return true;
  }

  /**
   * Reports a command that is both rejected and committed, unless the entry may be another
   * request's.
   */
  #requireNotRejected(command: Command, call: Call): void {
    const { rejection, index, json } = command;
    if (rejection === null || index === null) return;
    // Where equal commands are committed, only the kernel can tie an entry to its request.
    if (!command.isAcknowledged && this.#committed.isExplained(commandAsValue(json), index)) {
      this.#commands.delete(json);
      return;
    }
    const facts = `${rejection.server} told the client of ${rejection.id} that ${valueText(json)} will never run (${lineText(rejection, call)}). That command is committed at index ${index}.`;
    const violation = new Violation("RefusedNeverRuns", call, facts, [null, json]);
    this.#ranAfterRejection.report(json, rejection.id, violation);
  }
}
