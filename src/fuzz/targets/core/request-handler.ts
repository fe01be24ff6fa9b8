/** What a simulated server does with the requests of its clients. */
import { canRead, propose, requestRead, type Server } from "../../../core/index.ts";
import type { Violation } from "../../moves/violation.ts";
import type { Clients } from "./clients.ts";
import type { Host, WaitingReader } from "./host.ts";
import type { Service } from "./oracles/service.ts";

/** How a server handled a client's request. */
export type Reception =
  | { readonly type: "taken" }
  /** The server does not lead; it names the leader it knows of, or null. */
  | { readonly type: "redirected"; readonly leader: number | null }
  | { readonly type: "unheard" };

/** The requests that arrive at a leader together. */
interface Batch {
  readonly commands: readonly string[];
  readonly readers: readonly WaitingReader[];
}

export class RequestHandler {
  readonly #clients: Clients;
  readonly #service: Service;
  readonly #report: (violation: Violation | null) => void;

  constructor(clients: Clients, service: Service, report: (violation: Violation | null) => void) {
    this.#clients = clients;
    this.#service = service;
    this.#report = report;
  }

  /** Sorts requests into commands and reads. A query goes into the log if the leader cannot read yet. */
  sort(
    host: Host,
    server: Server,
    clients: readonly number[],
    requests: readonly ReturnType<Clients["ask"]>[],
  ): Batch {
    const commands: string[] = [];
    const readers: WaitingReader[] = [];
    const first = server.log.lastIndex + 1;
    requests.forEach((request, at) => {
      const client = clients[at];
      if (request === null || client === undefined) return;
      if (request.query !== null && canRead(server)) {
        readers.push({ client, request: request.number, query: request.query });
        return;
      }
      if (request.query !== null)
        this.#report(this.#service.checkRejectedRead(host.serverIndex, server));
      const command = this.#clients.commandOf(client);
      // This is the index that the command will get, because `submit` appends them in this order.
      host.waiting.set(first + commands.length, { client, request: request.number, command });
      commands.push(command);
    });
    return { commands, readers };
  }

  /** Gives a batch to the core: all commands in one proposal, and one read for all readers. */
  submit(host: Host, server: Server, { commands, readers }: Batch): void {
    propose(server, commands);
    if (readers.length === 0) return;
    const read = requestRead(server);
    if (read !== null) host.readers.set(read, [...(host.readers.get(read) ?? []), ...readers]);
    else this.#report(this.#service.checkRejectedRead(host.serverIndex, server));
  }
}
