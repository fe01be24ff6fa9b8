import type { Index } from "../../core/index.ts";
import type { MachineTurns } from "../host/machine-turns.ts";
import type { ServedMachine } from "../state-machine.ts";
import {
  beginUse,
  needsSecondSnapshot,
  noteCommanded,
  noteRestored,
  showsState,
} from "./used-machines.ts";

interface FirstUseOptions {
  readonly machine: ServedMachine;
  readonly turns: MachineTurns;
  readonly snapshotBytes: number;
  isRunning(): boolean;
}

/** The log stays in memory. So a user who sets such a limit means never to take a snapshot. */
const NO_SNAPSHOTS_BYTES = 1_000_000_000;

/**
 * Checks that a server which begins with the first entry has an object without commands.
 *
 * A used object that gives its first snapshot again is cleared, or gives a stub. Only a snapshot
 * with commands tells these apart. So the server takes one at once, while the state is small.
 */
export class FirstUse {
  readonly #options: FirstUseOptions;
  #hasBegun = false;
  #commands = 0;
  /** The count of commands at which the snapshot is compared with the first one. */
  #compareAt = 1;

  constructor(options: FirstUseOptions) {
    this.#options = options;
  }

  /** A snapshot has replaced the object's state. */
  noteRestored(): void {
    this.#hasBegun = true;
    this.#compareAt = Number.POSITIVE_INFINITY;
    noteRestored(this.#options.machine, this.#options.isRunning);
  }

  /** Called before each command. The state machine may be busy afterwards. */
  prepare(index: Index): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;

    const { machine, turns, snapshotBytes, isRunning } = this.#options;
    const mayBeStub = snapshotBytes >= NO_SNAPSHOTS_BYTES;
    turns.inspect(index, () => beginUse(machine, isRunning, { mayBeStub }));
  }

  /** The user's object has executed a command. It may be busy afterwards. */
  noteCommand(index: Index): void {
    const { machine, turns } = this.#options;
    if (this.#commands++ === 0) noteCommanded(machine);
    if (this.#commands < this.#compareAt || !turns.isFree || turns.isClosed) return;

    // The first commands may change nothing. Doubling keeps the calls for a real stub rare.
    this.#compareAt = 2 * this.#commands;
    if (needsSecondSnapshot(machine)) turns.inspect(index, () => showsState(machine));
  }
}
