import {
  beginWrite,
  type Durable,
  durableAtStart,
  endWrite,
  executableIndex,
  type Index,
  type Output,
  type Read,
  restart as restartCore,
  type Server,
  type ServerId,
  type ServerOptions,
  type SnapshotData,
  type Step,
  takeOutput,
} from "../../../core/index.ts";
import { KeyValueStore } from "../../../store/index.ts";
import type { TraceEvent } from "../../../trace/format.ts";
import { createRecorder, type Recorder } from "../../../trace/recorder.ts";
import { Disk, type EntriesOf } from "./disk.ts";
import { recordStep, type StepRecord } from "./step-record.ts";

/** A client whose command a server has taken and will answer once it is executed. */
export interface WaitingClient {
  readonly client: number;
  readonly request: number;
  readonly command: string;
}

export interface HostOptions {
  readonly serverIndex: number;
  readonly server: Omit<ServerOptions, "observer">;
  /** All servers that may ever be members. */
  readonly cluster: readonly ServerId[];
  readonly maxSessions: number;
  readonly isTraced: boolean;
  readonly entriesOf: EntriesOf;
}

/** A server with this many pending steps is in an endless loop. No correct call comes near it. */
const MAX_PENDING = 50_000;

/** A client that waits for its read. */
export interface WaitingReader {
  readonly client: number;
  readonly request: number;
  readonly query: string;
}

/**
 * The machine that one server runs on. It has the disk, the pending steps, the state machine, and
 * the waiting clients. It survives crashes of the server.
 */
export class Host {
  readonly serverIndex: number;
  readonly id: ServerId;
  readonly disk: Disk;
  /** The running server; null while it is down. */
  server: Server | null;
  /** Steps taken and not persisted: a crash undoes them. */
  pending: StepRecord[] = [];
  machine: KeyValueStore;
  /** The last index that is applied and durable, so that the state machine may have it. */
  applied: Index = 0;
  /** The last index that was given to the state machine. */
  executed: Index = 0;
  /** By the index that the command was given. */
  readonly waiting = new Map<Index, WaitingClient>();
  /** By the read that they wait for. */
  readonly readers = new Map<Read, WaitingReader[]>();
  /** The confirmed reads, each with the index that must be executed before it is answered. */
  readonly confirmed = new Map<Read, Index>();
  readonly #options: HostOptions;
  #durable: Durable;
  /** The `seq` of the last event that reached the trace. */
  #tracedSeq = 0;
  #recorder: Recorder | null = null;
  /** The recorder's event for the last step; null if the run is not traced. */
  #event: TraceEvent | null = null;

  constructor(options: HostOptions, createServer: (options: ServerOptions) => Server) {
    this.#options = options;
    this.serverIndex = options.serverIndex;
    this.id = options.server.id;
    this.disk = new Disk(options.entriesOf);
    this.machine = new KeyValueStore({ maxSessions: options.maxSessions });
    this.#newRecorder();
    this.server = createServer(this.#serverOptions());
    this.#durable = durableAtStart(this.server);
  }

  /** Takes the output of steps that are all on the disk. A write takes no time here. */
  takeStoredOutput(server: Server): Output {
    this.#durable = endWrite(beginWrite(server, this.#durable));
    return takeOutput(server);
  }

  /** Lets the state machine have the entries that are applied and durable. */
  releaseEntries(server: Server): void {
    // A broken core is not held back, so that the clients show its harm.
    const isBroken = server.lastApplied > Math.min(server.commitIndex, server.log.lastIndex);
    this.applied = isBroken ? server.lastApplied : executableIndex(server, this.#durable);
  }

  /** The process is killed: what is not on disk is gone. */
  crash(): void {
    this.server = null;
    this.pending = [];
    this.applied = 0;
    this.executed = 0;
    this.waiting.clear();
    this.confirmed.clear();
    this.readers.clear();
    this.machine = new KeyValueStore({ maxSessions: this.#options.maxSessions });
    this.#newRecorder();
  }

  /** The process starts again from what is on its disk. */
  restart(): void {
    this.server = restartCore(this.#serverOptions(), this.disk.read());
    this.#durable = durableAtStart(this.server);
    const { snapshotData, snapshotIndex } = this.server;
    if (snapshotData !== null) this.install(snapshotIndex, snapshotData);
  }

  /** Restores the state machine from a snapshot. */
  install(index: Index, data: SnapshotData): void {
    this.machine = new KeyValueStore({ maxSessions: this.#options.maxSessions });
    this.machine.restore(data);
    this.applied = index;
    this.executed = index;
  }

  /** Whether the state machine has something to do: entries that are applied, or reads. */
  get isBehind(): boolean {
    return this.executed < this.applied || this.confirmed.size > 0;
  }

  /**
   * Counts an event that has reached the trace. So `seq` has no gaps, even if a crash undoes steps.
   */
  countTraced(): void {
    this.#tracedSeq++;
  }

  #serverOptions(): ServerOptions {
    const observer = (server: Server, step: Step): void => {
      // This sets `#event`. It goes into the trace only when the step is durable.
      this.#recorder?.observe(server, step);
      this.pending.push(recordStep(this.serverIndex, server, step, this.#event));
      if (this.pending.length >= MAX_PENDING) {
        throw new RangeError(`${this.id} takes ${MAX_PENDING} steps, and does not return`);
      }
    };
    return Object.assign({}, this.#options.server, { observer });
  }

  /** After a crash, a new recorder continues from the last event that reached the trace. */
  #newRecorder(): void {
    if (!this.#options.isTraced) return;
    this.#recorder = createRecorder({
      servers: this.#options.cluster,
      write: (event) => {
        this.#event = event;
      },
      lastSeq: { [this.id]: this.#tracedSeq },
    });
  }
}
