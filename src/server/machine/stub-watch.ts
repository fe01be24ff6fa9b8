import type { ServedMachine } from "../state-machine.ts";
import { mayGiveStub, noteCommand } from "./shown-states.ts";
import { findInnermost } from "./used-machines.ts";

/** Why a snapshot is not used. Its beginning makes it final for clients: see `isFinal`. */
export const SUSPECTED_STUB =
  "the state machine's snapshot shows nothing of its commands, so it may be a stub. " +
  "Let snapshot return the state. If the state can really be empty or unchanged, give the state machine mayBeEmpty: true";

/** Why a server rejects commands when its log cannot be compacted. */
export const LOG_IS_FULL = `${SUSPECTED_STUB}. The log has reached limits.snapshotBytes, and takes no more commands. To run without snapshots, raise that limit`;

/** Notices a snapshot that shows nothing of the commands. It must not stand for them anywhere. */
export class StubWatch {
  readonly #machine: object;
  #hasCommands = false;

  constructor(machine: ServedMachine) {
    this.#machine = findInnermost(machine);
  }

  /** The user's object has executed a command. The opening of a session does not reach it. */
  noteCommand(): void {
    this.#hasCommands = true;
    noteCommand(this.#machine);
  }

  /** Whether the snapshot that was just read to its end may be a stub. */
  get isSuspected(): boolean {
    return this.#hasCommands && mayGiveStub(this.#machine);
  }
}
