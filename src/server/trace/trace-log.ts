import type { Entry, Index, Server, ServerId, Step } from "../../core/index.ts";
import { type TraceEvent, VARIABLES } from "../../trace/format.ts";
import { createRecorder, type Recorder } from "../../trace/recorder.ts";
import type { CarriedLines, OpenedStorage, TraceLines } from "../storage/storage.ts";
import { EntrySizes } from "./entry-sizes.ts";
import { entryJsonBytes } from "./entry-text.ts";
import { EventText, NO_ENTRIES, type RecordEntries } from "./event-text.ts";
import { TraceFile, TraceNotResumable } from "./trace-file.ts";

/** The result of `take`: events as text. */
export interface TakenEvents {
  readonly lastSeq: number;
  readonly text: EventText;
  readonly own: RecordEntries;
}

/** The final text of events, ready to be written. */
export interface WritableEvents {
  readonly lastSeq: number;
  readonly text: string;
  /** The length of the text in UTF-8. */
  readonly bytes: number;
}

/** If more than this waits for the next record, the trace file is flushed instead. */
const MAX_CARRIED_CHARACTERS = 256 * 1024;

/**
 * Traces a server's steps. Each event is written twice: to the trace, and with the next record to
 * the write-ahead log. So no event is lost if the server crashes after persisting a step and before
 * tracing it. A record has all events since the previous record, even those already in the trace.
 * So the log also restores what a power loss erases from the end of the trace.
 */
export class TraceLog {
  readonly #file: TraceFile;
  readonly #id: ServerId;
  readonly #recorder: Recorder;
  /** Events that were observed and not taken yet. */
  #events: TraceEvent[] = [];
  /** Lines that are in the file and in no record yet, from event `#carriedFrom` on. */
  #carried: string[] = [];
  #carriedFrom: number;
  #carriedCharacters = 0;
  #isSyncing = false;
  readonly #sizes = new EntrySizes();

  constructor(file: TraceFile, id: ServerId, servers: readonly ServerId[]) {
    this.#file = file;
    this.#id = id;
    this.#carriedFrom = file.lastSeq + 1;
    this.#recorder = createRecorder({
      servers,
      lastSeq: { [id]: file.lastSeq },
      write: (event) => {
        this.#events.push(event);
      },
    });
  }

  /** Records a step, and assigns ids to the messages that it sent. */
  observe(server: Server, step: Step): void {
    this.#recorder.observe(server, step);
  }

  /** Whether steps were taken since `take` was called last. */
  get hasEvents(): boolean {
    return this.#events.length > 0;
  }

  /**
   * Removes and returns the events since the last call.
   *
   * @param own the entries of the record that will carry them
   */
  take(own: RecordEntries = NO_ENTRIES): TakenEvents {
    const lastSeq = this.#recorder.lastSeqOf(this.#id);
    const text = new EventText(own);
    for (const event of this.#events) text.add(event);
    this.#events = [];
    return { lastSeq, text, own };
  }

  /** The lines for the record that makes these events durable. It takes the carried lines too. */
  forRecord({ lastSeq, text }: TakenEvents): CarriedLines {
    const lines = Buffer.from(this.#carried.join("") + text.abbreviated);
    const firstSeq = this.#carriedFrom;
    this.#carry([], lastSeq + 1);
    return { firstSeq, lastSeq, lines, areAbbreviated: true };
  }

  /** Builds the final text of the events. This is the expensive part. */
  writable(taken: TakenEvents): WritableEvents {
    const text = taken.text.whole;
    const bytes = Buffer.byteLength(text);
    const { from, entries } = taken.own;
    if (entries.length > 0) this.#sizes.note(from, taken.text.entryBytes(bytes === text.length));
    return { lastSeq: taken.lastSeq, text, bytes };
  }

  /** The size of the entry at `index` in the trace. Call it in the order of the log. */
  bytesOf(index: Index, { term, command }: Entry): number {
    return this.#sizes.take(index) ?? entryJsonBytes(term, command);
  }

  /** Writes events whose record is durable. Returns null if the write has already ended. */
  writeRecorded({ lastSeq, text, bytes }: WritableEvents): Promise<void> | null {
    return this.#file.appendText(lastSeq, text, bytes);
  }

  /** Writes events that changed nothing durable, and that the next record carries. */
  writeVolatile(taken: TakenEvents): Promise<void> | null {
    const events = this.writable(taken);
    const written = this.writeRecorded(events);
    this.#carried.push(events.text);
    this.#carriedCharacters += events.text.length;
    if (this.#carriedCharacters > MAX_CARRIED_CHARACTERS && !this.#isSyncing) {
      void this.#syncCarried();
    }
    return written;
  }

  /** The length of the trace. */
  get bytes(): number {
    return this.#file.bytes;
  }

  /** Makes durable what is in the file. */
  sync(): Promise<void> {
    return this.#file.sync();
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  #carry(carried: string[], from: number): void {
    this.#carried = carried;
    this.#carriedFrom = from;
    this.#carriedCharacters = carried.reduce((sum, { length }) => sum + length, 0);
  }

  /** Flushes the file, so that the next record need not carry the lines that are in it. */
  async #syncCarried(): Promise<void> {
    const { lastSeq } = this.#file;
    const count = this.#carried.length;
    this.#isSyncing = true;
    try {
      await this.#file.sync();
      // If a record has taken the lines during the flush, `#carried` has only later ones, which
      // must stay.
      const isUnchanged = this.#carriedFrom <= lastSeq;
      if (isUnchanged) this.#carry(this.#carried.slice(count), lastSeq + 1);
    } catch {
      // The next record carries them.
    } finally {
      this.#isSyncing = false;
    }
  }
}

export interface TraceOptions {
  readonly path: string;
  readonly id: ServerId;
  /** All servers that may ever be members. */
  readonly servers: readonly ServerId[];
  /** The first members; undefined if this server does not know them. */
  readonly voters: readonly ServerId[] | undefined;
  /** The `execution` in the header, which links the files of all servers. */
  readonly clusterId: string;
}

/** An open trace that may still lack events from the write-ahead log. */
export interface OpenedTrace {
  /** Whether its header allows changes of the members. */
  readonly hasChanges: boolean;
  /** Gets the events of the log's records, in order, and keeps those that the trace lacks. */
  onTrace(lines: TraceLines): void;
  /** Appends the missing events. Throws TraceNotResumable if the log and the trace do not match. */
  begin(opened: OpenedStorage): Promise<TraceLog>;
}

/** Opens the trace of a server, or begins it. Throws TraceNotResumable. */
export function openTrace(options: TraceOptions): OpenedTrace {
  const { path, id, servers, voters, clusterId } = options;
  const file = TraceFile.open(path, {
    servers,
    ...(voters === undefined ? {} : { voters }),
    variables: VARIABLES,
    implementation: { name: "lockstep-raft server", version: "1" },
    server: id,
    execution: clusterId,
  });
  // The events that the log has and the trace file lacks, as after a crash between the two writes.
  const missing: TraceLines[] = [];
  return {
    hasChanges: file.hasVoters,
    onTrace(lines) {
      const { firstSeq, lastSeq } = lines;
      if (lastSeq <= file.lastSeq) return;
      missing.push({ firstSeq, lastSeq, lines: Buffer.from(lines.lines) });
    },
    async begin({ isNew, state }) {
      if (isNew && file.lastSeq > 0) {
        throw new TraceNotResumable(path, "the server's folder is empty, but the trace is not");
      }
      if (!state.isTraced) {
        throw new TraceNotResumable(path, "the server has run without a trace");
      }
      if (hasGap(file.lastSeq, missing)) {
        // The file has only a header, so the failed start leaves none behind.
        if (file.lastSeq === 0) file.discard();
        throw new TraceNotResumable(
          path,
          "the server has run before, but the trace lacks its events",
        );
      }
      for (const lines of missing) await file.append(lines);
      return new TraceLog(file, id, servers);
    },
  };
}

/** Whether events are missing between the end of the trace and those that the log still has. */
function hasGap(lastSeq: number, missing: readonly TraceLines[]): boolean {
  let known = lastSeq;
  for (const lines of missing) {
    if (lines.firstSeq > known + 1) return true;
    known = Math.max(known, lines.lastSeq);
  }
  return false;
}
