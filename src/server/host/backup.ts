import type { Index, Server, Term } from "../../core/index.ts";
import { readOnce } from "../backup/read-once.ts";
import type { AnyStateMachine } from "../state-machine.ts";
import { snapshotOf } from "./machine-calls.ts";
import type { MachineTurns } from "./machine-turns.ts";

/** The state of a cluster's state machine after the entry at `index`. */
export interface Backup {
  readonly index: Index;
  readonly term: Term;
  /** The state, in the parts that the state machine gives. They can be read once. */
  readonly texts: Iterable<string>;
}

interface BackupsOptions {
  readonly core: Server;
  readonly machine: AnyStateMachine;
  readonly turns: MachineTurns;
}

interface BackupRequest {
  resolve(backup: Backup): void;
  reject(error: Error): void;
}

/** Captures the state for each requested backup, while the server keeps running. */
export class Backups {
  readonly #options: BackupsOptions;
  readonly #waiting: BackupRequest[] = [];

  constructor(options: BackupsOptions) {
    this.#options = options;
  }

  /** The state as it is at the server's next turn. */
  request(): Promise<Backup> {
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }));
  }

  /** Captures the state for all waiting requests; one at a time if the state machine is async. */
  take(index: Index): void {
    const { core, machine, turns } = this.#options;
    while (!turns.isBusy) {
      const request = this.#waiting.shift();
      if (request === undefined) return;
      const term = core.log.termAt(index);
      const snapshot = () => snapshotOf(machine, index);
      turns.run("snapshot", index, snapshot, (pieces) => {
        const texts = Array.isArray(pieces)
          ? pieces
          : { [Symbol.iterator]: readOnce(() => pieces[Symbol.iterator]()) };
        request.resolve({ index, term, texts });
      });
    }
  }

  abandon(reason: string): void {
    for (const { reject } of this.#waiting.splice(0)) reject(new Error(reason));
  }
}
