import type { Index, Server, Term } from "../../core/index.ts";
import { readOnce } from "../backup/read-once.ts";
import type { Abort } from "../client/abort.ts";
import { dropRest } from "../machine/read-snapshot.ts";
import type { StubWatch } from "../machine/stub-watch.ts";
import type { ServedMachine } from "../state-machine.ts";
import { snapshotOf } from "./machine-calls.ts";
import type { MachineTurns } from "./machine-turns.ts";

/** The state of a cluster's state machine after the entry at `index`. */
export interface Backup {
  readonly index: Index;
  readonly term: Term;
  /** Present in a copy of what this one server had applied, which may lack acknowledged writes. */
  readonly copyOf?: string;
  /** The state, in the parts that the state machine gives. They can be read once. */
  readonly texts: Iterable<string>;
}

interface BackupsOptions {
  readonly core: Server;
  readonly machine: ServedMachine;
  readonly turns: MachineTurns;
  readonly stubs: StubWatch;
}

interface BackupRequest {
  readonly signal: Abort | undefined;
  resolve(backup: Backup): void;
  reject(error: Error): void;
}

/** Captures the state for each requested backup, while the server keeps running. */
export class Backups {
  readonly #options: BackupsOptions;
  /** A request stays here during its call of the state machine, which may throw or hang. */
  readonly #waiting = new Set<BackupRequest>();

  constructor(options: BackupsOptions) {
    this.#options = options;
  }

  /** A copy of the state as it is at the server's next turn. */
  request(signal?: Abort): Promise<Backup> {
    this.#dropAborted();
    return new Promise((resolve, reject) => this.#waiting.add({ signal, resolve, reject }));
  }

  /** While the state machine hangs, callers that have given up would pile up. */
  #dropAborted(): void {
    for (const request of this.#waiting) if (request.signal?.aborted) this.#waiting.delete(request);
  }

  /** Captures the state for all waiting requests; one at a time if the state machine is async. */
  take(index: Index): void {
    const { core, machine, turns, stubs } = this.#options;
    this.#dropAborted();
    for (const request of this.#waiting) {
      if (!turns.isFree) return;
      const term = core.log.termAt(index);
      const snapshot = () => snapshotOf(machine, index, turns.skipping, () => stubs.noteBackup());
      turns.run("snapshot", index, snapshot, (pieces) => {
        // During an async call, the server may have stopped, or the caller may have given up.
        if (!this.#waiting.delete(request) || request.signal?.aborted) return dropRest(pieces);
        const texts = Array.isArray(pieces)
          ? pieces
          : { [Symbol.iterator]: readOnce(() => pieces[Symbol.iterator]()) };
        request.resolve({ index, term, texts, copyOf: core.id });
      });
    }
  }

  abandon(reason: string): void {
    for (const { reject } of this.#waiting) reject(new Error(reason));
    this.#waiting.clear();
  }
}
