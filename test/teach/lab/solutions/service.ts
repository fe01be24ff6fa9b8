/** A solution of the stage key-value. A server replies only to the clients that wait for it. */
import { type ClientRequest, Store } from "./store.js";

interface Snapshot {
  data: Record<string, string>;
  sessions: Record<string, { number: number; result: string }>;
}

export class Service extends Store {
  sessions: Snapshot["sessions"] = {};
  readonly waiting = new Set<string>();

  onRequest(request: ClientRequest): void {
    this.waiting.add(`${request.client} ${request.number}`);
    this.propose(request);
  }

  onApply(request: ClientRequest): void {
    const { client, number } = request;
    if (number > (this.sessions[client]?.number ?? 0))
      this.sessions[client] = { number, result: this.execute(request) };
    if (this.waiting.delete(`${client} ${number}`))
      this.reply(request, this.sessions[client].result);
  }

  onSnapshot(): Snapshot {
    return { data: this.data, sessions: this.sessions };
  }

  onRestore({ data, sessions }: Snapshot): void {
    this.data = data;
    this.sessions = sessions;
  }
}
