/** The requests of clients that are open, and the last ones that were answered. */

import type { Value } from "../../../src/tla/engine/values.ts";
import { FormatError } from "../../../src/trace/error.ts";
import { describeValue } from "../../../src/trace/shape.ts";
import type { Asked, Call, LoggedEntry } from "../../read/handlers/call.ts";
import { flatNameOf } from "../../read/handlers/entries.ts";
import type { RelayedRejections } from "../../read/handlers/relayed-rejections.ts";
import type { CausalMoment } from "./deliveries.ts";
import type { Read } from "./evidence.ts";

/**
 * An answered request is remembered until this many others were answered. Until then it may be
 * repeated.
 */
export const REMEMBERED_REQUESTS = 1000;

/** An entry that holds the command of a request. SafeClients keeps these in `carriers`. */
export interface Carrier {
  readonly value: Value;
  /** Its request in SafeClients. */
  readonly number: number;
  readonly index: number;
  readonly term: number;
  /** When it was appended. Null if no moment was recorded, as in the order of time. */
  readonly appended: CausalMoment | null;
  /** Whether it counts as the request's only because no other known request had its command. */
  readonly isInferred: boolean;
}

/** The attempts of one request at one server. */
export interface Attempts {
  readonly server: number;
  /** The line of the first attempt. */
  readonly line: number;
  /** The line of the last attempt that came while none was open. */
  openSince: number;
  /** How many are not rejected. */
  open: number;
}

export interface Request extends Asked {
  /**
   * In SafeClients, the name of its next entry. Each entry has its own, so each is rejected alone.
   */
  number: number;
  /** Where it was first asked. */
  readonly asked: Pick<Call, "server" | "file" | "line">;
  /** The number of the last entry that any leader had appended then. */
  readonly lastEntry: number;
  /** One for each server that was asked. */
  readonly attempts: Attempts[];
  /** Where its last attempt was rejected; null unless all were. */
  rejection: Pick<Call, "server" | "file" | "line"> | null;
  /** Only for a command in separate files. */
  relayed?: RelayedRejections;
  /** Whether any attempt was rejected. */
  wasRejected: boolean;
  /** The entries with its command, except those that a rejection has proved to be lost. */
  carriers: Carrier[];
  /** Whether an entry has its command, and the lines do not show that it is this request's. */
  mayBeCarried: boolean;
  /** For a read: the first attempt at each server that was asked. */
  readonly reads: Read[];
  /** For a read in separate files, by server: its last attempt there, if that is not the first. */
  laterReads?: Map<number, Read>;
}

const NONE: ReadonlySet<Request> = new Set();

export class Requests {
  readonly #open = new Map<string, Request>();
  readonly #answered = new Map<string, Request>();
  readonly #byCommand = new Map<string, Set<Request>>();
  /** By command, the requests since the last call of `takeFresh`, if there was one. */
  readonly #fresh = new Map<string, Set<Request>>();
  /**
   * By the name of a flat entry, the command that has its fields. An entry is "flat" if it has the
   * fields of its command beside its term, and not in `command`.
   */
  readonly #flat = new Map<string, string>();
  readonly #release: (read: Read) => void;
  #count = 0;
  /**
   * An iterator over `#answered`, at its oldest request. It is kept, because a new one must pass
   * over all deleted items. An iterator that does not advance keeps those items in memory.
   */
  #oldest: Iterator<Request> | undefined;

  /** @param release is called for each read of a request that is dropped from memory */
  constructor(release: (read: Read) => void) {
    this.#release = release;
  }

  get hasCommands(): boolean {
    return this.#byCommand.size > 0;
  }

  nextNumber(): number {
    return ++this.#count;
  }

  get(id: string): Request | undefined {
    return this.#open.get(id) ?? this.#answered.get(id);
  }

  withCommand(command: string): ReadonlySet<Request> {
    return this.#byCommand.get(command) ?? NONE;
  }

  /** The command that a client has asked for, if an entry has exactly its fields. */
  flatCommand(entry: LoggedEntry): string | undefined {
    return this.#flat.size === 0 ? undefined : this.#flat.get(flatNameOf(entry));
  }

  /**
   * The requests with this command, but each only once: the next call returns only newer ones. So
   * many entries with one command do not each visit all its requests.
   */
  takeFresh(command: string): ReadonlySet<Request> {
    const all = this.#byCommand.get(command);
    if (all === undefined) return NONE;
    const fresh = this.#fresh.get(command) ?? all;
    this.#fresh.set(command, new Set());
    return fresh;
  }

  /**
   * Records a request, and returns it. A retry returns the earlier request.
   *
   * @param lastEntry the number of the last entry that any leader has appended
   * @throws FormatError
   */
  ask(asked: Asked, { server, file, line }: Call, lastEntry: number): Request {
    const { id, command } = asked;
    let request = this.get(id);
    // A retry moves in `#answered`, so the iterator over that map must begin again.
    if (request !== undefined) this.#oldest = undefined;
    if (request !== undefined && request.command !== command) {
      if (this.#open.has(id)) {
        const problem = `the id ${describeValue(id)} names another request on ${request.asked.file}:${request.asked.line}, which is not answered`;
        throw new FormatError("asked", problem, "Give each request of a run an id of its own");
      }
      // The id of an answered request is used for a new one.
      this.#forget(request);
      request = undefined;
    }
    request ??= this.#add(asked, { server, file, line }, lastEntry);
    // A command that was rejected may be sent again, and may then run.
    if (request.rejection !== null) request.number = this.nextNumber();
    request.rejection = null;
    this.#answered.delete(id);
    this.#open.set(id, request);
    return request;
  }

  /** Whether this id is that of a request whose answer is remembered. */
  isAnswered(id: string): boolean {
    return this.#answered.has(id);
  }

  /**
   * Marks a request as answered, and forgets the oldest answered one. Returns false if it was
   * closed already.
   */
  close(request: Request): boolean {
    if (!this.#open.delete(request.id)) return false;
    this.#answered.set(request.id, request);
    if (this.#answered.size <= REMEMBERED_REQUESTS) return true;
    this.#oldest ??= this.#answered.values();
    this.#forget(this.#oldest.next().value as Request);
    return true;
  }

  /** Creates the record of a request, and enters it under its command. */
  #add(
    { id, command, serial, flatName }: Asked,
    asked: Request["asked"],
    lastEntry: number,
  ): Request {
    const request: Request = {
      id,
      command,
      serial,
      flatName,
      number: this.nextNumber(),
      asked,
      lastEntry,
      attempts: [],
      rejection: null,
      wasRejected: false,
      carriers: [],
      mayBeCarried: false,
      reads: [],
    };
    if (command === null) return request;
    const equals = this.#byCommand.get(command);
    if (equals === undefined) this.#byCommand.set(command, new Set([request]));
    else equals.add(request);
    this.#fresh.get(command)?.add(request);
    if (flatName !== undefined) this.#flat.set(flatName, command);
    return request;
  }

  /** Drops an answered request from every table, and releases its reads. */
  #forget(request: Request): void {
    const { id, command, reads, flatName } = request;
    this.#answered.delete(id);
    for (const read of reads) this.#release(read);
    for (const read of request.laterReads?.values() ?? []) this.#release(read);
    if (command === null) return;
    this.#fresh.get(command)?.delete(request);
    const equals = this.#byCommand.get(command);
    // The tables below are by command. They keep it while another request has the same one.
    if (!equals?.delete(request) || equals.size > 0) return;
    this.#byCommand.delete(command);
    this.#fresh.delete(command);
    if (flatName !== undefined) this.#flat.delete(flatName);
  }
}
