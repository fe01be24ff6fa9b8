import type { Index } from "../../core/index.ts";
import type { MachineTurns } from "../host/machine-turns.ts";
import type { Log } from "../monitoring/log.ts";
import type { ServedMachine } from "../state-machine.ts";
import { OBJECT_IS_USED, warnOfStub } from "./stub-warning.ts";
import { beginUse, noteRestored, showsState } from "./used-machines.ts";

interface FirstUseOptions {
  readonly machine: ServedMachine;
  readonly turns: MachineTurns;
  readonly log: Log;
  readonly snapshotBytes: number;
  isRunning(): boolean;
}

/** The log stays in memory. So a user who sets such a limit means never to take a snapshot. */
const NO_SNAPSHOTS_BYTES = 1_000_000_000;

/**
 * Checks that a server which begins with the first entry has an object without commands. A used
 * object that gives its first snapshot again is cleared, or gives a stub. The replay shows which.
 */
export class FirstUse {
  readonly #options: FirstUseOptions;
  #phase: "before" | "in doubt" | "replaying" | "over" = "before";

  constructor(options: FirstUseOptions) {
    this.#options = options;
  }

  /** A snapshot has replaced the object's state. */
  noteRestored(): void {
    this.#phase = "over";
    noteRestored(this.#options.machine, this.#options.isRunning);
  }

  /** Called before each command. The state machine may be busy afterwards. */
  prepare(index: Index): void {
    if (this.#phase !== "before") return;
    this.#phase = "over";

    const { machine, turns, log, snapshotBytes, isRunning } = this.#options;
    const mayBeStub = snapshotBytes >= NO_SNAPSHOTS_BYTES;
    const inspect = () => beginUse(machine, isRunning, { mayBeStub });
    turns.inspect(index, inspect, (finding) => {
      if (finding === "no snapshot") warnOfStub(log, OBJECT_IS_USED);
      if (finding === "cleared or stub") this.#phase = "in doubt";
    });
  }

  /** The user's object has got a command. */
  noteCommand(): void {
    if (this.#phase === "in doubt") this.#phase = "replaying";
  }

  /** The idle state machine has the whole stored log. It may be busy afterwards. */
  noteReplayed(index: Index): void {
    if (this.#phase !== "replaying") return;
    this.#phase = "over";

    const { machine, turns, log } = this.#options;
    const inspect = () => showsState(machine);
    turns.inspect(index, inspect, (shows) => {
      if (!shows) warnOfStub(log, OBJECT_IS_USED);
    });
  }
}
