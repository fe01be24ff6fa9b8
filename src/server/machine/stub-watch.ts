import { type Command, isOfMembers } from "../../core/index.ts";
import type { Log } from "../monitoring/log.ts";
import type { ServedMachine } from "../state-machine.ts";
import { mayGiveStub, noteCommand } from "./shown-states.ts";
import { BACKUP_IS_EMPTY, LOG_IS_REPLACED, warnOfStub } from "./stub-warning.ts";
import { findInnermost } from "./used-machines.ts";

/**
 * Notices a snapshot that shows nothing of the commands that it replaces. That is no error: a queue
 * may be empty again. And the log must stay bounded.
 */
export class StubWatch {
  readonly #machine: object;
  readonly #log: Log;
  #hasCommands = false;
  #hasWarned = false;

  constructor(machine: ServedMachine, log: Log) {
    this.#machine = findInnermost(machine);
    this.#log = log;
  }

  noteExecuted(command: Command | null): void {
    if (command === null || isOfMembers(command)) return;
    this.#hasCommands = true;
    noteCommand(this.#machine);
  }

  /** The snapshot of a backup was read to its end. */
  noteBackup(): void {
    if (this.#hasCommands && mayGiveStub(this.#machine)) warnOfStub(this.#log, BACKUP_IS_EMPTY);
  }

  /** Whether the snapshot that was just read may replace the log. A stub does only if it is needed. */
  accepts({ isNeeded }: { readonly isNeeded: boolean }): boolean {
    if (!this.#hasCommands || !mayGiveStub(this.#machine)) return true;
    if (!isNeeded) return false;

    if (!this.#hasWarned) warnOfStub(this.#log, LOG_IS_REPLACED);
    this.#hasWarned = true;
    return true;
  }
}
