import type { Index, Server, Term } from "../../core/index.ts";
import { readOnce } from "../backup/read-once.ts";
import { type Abort, describeAbort, unlessAborted } from "../client/abort.ts";
import { SUSPECTED_STUB } from "../guard/kept-log.ts";
import type { MachineGuard } from "../guard/machine-guard.ts";
import { dropRest, type SnapshotPieces } from "../machine/read-snapshot.ts";
import { findCursor, type StableCursor } from "../machine/stable-cursor.ts";
import type { ServedMachine } from "../state-machine.ts";
import { snapshotOf } from "./machine-calls.ts";
import type { MachineTurns } from "./machine-turns.ts";

/** The state of a cluster's state machine after the entry at `index`. */
export interface Backup {
  readonly index: Index;
  readonly term: Term;
  /** Present in a copy of what this one server had applied, which may lack acknowledged writes. */
  readonly copyOf?: string;
  /** Present if the state machine has shown that its `snapshot` is no stub. A restored cluster keeps that. */
  readonly hasRealSnapshots?: true;
  /** The state, in the parts that the state machine gives. They can be read once. */
  readonly texts: Iterable<string>;
}

interface BackupsOptions {
  readonly core: Server;
  readonly machine: ServedMachine;
  readonly turns: MachineTurns;
  readonly guard: MachineGuard;
}

type Position = Pick<Backup, "index" | "term">;

interface BackupRequest {
  /** The stable cursor that is read for it. */
  cursor?: StableCursor | undefined;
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
  async request(signal?: Abort): Promise<Backup> {
    const request: BackupRequest = { resolve: () => {}, reject: () => {} };
    const backup = new Promise<Backup>((resolve, reject) => {
      this.#waiting.add(Object.assign(request, { resolve, reject }));
    });
    if (signal === undefined) return await backup;
    return await unlessAborted(signal, backup, () => {
      // The next backup or snapshot would wait for this cursor.
      if (this.#waiting.delete(request)) request.cursor?.cancel();
      return describeAbort();
    });
  }

  /** Captures the state for all waiting requests; one at a time if the state machine is async. */
  take(index: Index): void {
    const { core, machine, turns } = this.#options;
    for (const request of this.#waiting) {
      if (!turns.isFree) return;
      const term = core.log.termAt(index);
      const snapshot = () => {
        const pieces = snapshotOf(machine, index, turns.skipping);
        request.cursor = findCursor(pieces);
        return pieces;
      };
      turns.run("snapshot", index, snapshot, (pieces) => {
        // During an async call, the server may have stopped, or the caller may have given up.
        if (this.#waiting.delete(request)) this.#give(request, { index, term }, pieces);
        else dropRest(pieces);
      });
    }
  }

  #give(request: BackupRequest, position: Position, pieces: string[] | SnapshotPieces): void {
    const { core, guard } = this.#options;
    const texts = Array.isArray(pieces)
      ? pieces
      : { [Symbol.iterator]: readOnce(() => failAfterStub(pieces, guard)) };
    const shown = guard.hasShownSnapshots ? ({ hasRealSnapshots: true } as const) : {};
    if (texts === pieces && guard.suspectsStub()) request.reject(new Error(SUSPECTED_STUB));
    else request.resolve({ ...position, ...shown, texts, copyOf: core.id });
  }

  abandon(reason: string): void {
    for (const { reject } of this.#waiting) reject(new Error(reason));
    this.#waiting.clear();
  }
}

/**
 * A copy shows only at its end that it may be a stub. This is no generator, because that would not
 * pass `return` on before its first piece.
 */
function failAfterStub(pieces: SnapshotPieces, guard: MachineGuard): Iterator<string> {
  return {
    next() {
      const next = pieces.next();
      if (next.done === true && guard.suspectsStub()) throw new Error(SUSPECTED_STUB);
      return next;
    },
    return: () => pieces.return(),
  };
}
