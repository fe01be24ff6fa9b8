/** The requests of clients that are open, and the last ones that were answered. */
import type { Value } from "../../src/tla/engine/values.ts";
import { FormatError } from "../../src/trace/error.ts";
import { describeValue } from "../../src/trace/shape.ts";
import type { Asked, Call } from "../handlers/call.ts";
import type { Read } from "./evidence.ts";

/**
 * An answered request is remembered until this many others were answered. Until then it may be
 * repeated.
 */
export const REMEMBERED_REQUESTS = 1000;

/** An entry that holds the command of a request. */
export interface Carrier {
  readonly value: Value;
  readonly index: number;
  readonly term: number;
}

export interface Request extends Asked {
  /** Its name in SafeClients. */
  readonly number: number;
  /** Where it was first asked. */
  readonly asked: Pick<Call, "server" | "file" | "line">;
  /** How often it was asked and not refused. */
  attempts: number;
  /** Where its last attempt was refused; null unless all were. */
  refusal: Pick<Call, "server" | "file" | "line"> | null;
  readonly carriers: Carrier[];
  /** For a read: one for each server that was asked. */
  readonly reads: Read[];
}

export class Requests {
  readonly #open = new Map<string, Request>();
  readonly #answered = new Map<string, Request>();
  readonly #byCommand = new Map<string, Set<Request>>();
  readonly #release: (read: Read) => void;
  #count = 0;

  /** @param release is called for each read of a request that is dropped from memory */
  constructor(release: (read: Read) => void) {
    this.#release = release;
  }

  get hasCommands(): boolean {
    return this.#byCommand.size > 0;
  }

  get(id: string): Request | undefined {
    return this.#open.get(id) ?? this.#answered.get(id);
  }

  withCommand(command: string): ReadonlySet<Request> {
    return this.#byCommand.get(command) ?? new Set();
  }

  /** Records a request, and returns it. A retry returns the earlier request. @throws FormatError */
  ask(asked: Asked, { server, file, line }: Call): Request {
    const { id, command } = asked;
    let request = this.get(id);
    if (request !== undefined && request.command !== command && this.#open.has(id)) {
      const problem = `the id ${describeValue(id)} names another request on ${request.asked.file}:${request.asked.line}, which is not answered`;
      throw new FormatError("asked", problem, "Give each request of a run an id of its own");
    }
    // A command that was refused may be sent again, and may then run.
    if (request !== undefined && (request.command !== command || request.refusal !== null)) {
      this.#forget(request);
      request = undefined;
    }
    request ??= this.#add(asked, { server, file, line });
    request.attempts++;
    this.#answered.delete(id);
    this.#open.set(id, request);
    return request;
  }

  close(request: Request): void {
    if (!this.#open.delete(request.id)) return;
    this.#answered.set(request.id, request);
    if (this.#answered.size > REMEMBERED_REQUESTS)
      this.#forget(this.#answered.values().next().value as Request);
  }

  #add({ id, command }: Asked, asked: Request["asked"]): Request {
    const number = ++this.#count;
    const request = {
      id,
      command,
      number,
      asked,
      attempts: 0,
      refusal: null,
      carriers: [],
      reads: [],
    };
    if (command !== null)
      this.#byCommand.set(
        command,
        (this.#byCommand.get(command) ?? new Set<Request>()).add(request),
      );
    return request;
  }

  #forget(request: Request): void {
    const { id, command, reads } = request;
    this.#answered.delete(id);
    for (const read of reads) this.#release(read);
    if (command === null) return;
    const equals = this.#byCommand.get(command);
    if (equals?.delete(request) && equals.size === 0) this.#byCommand.delete(command);
  }
}
