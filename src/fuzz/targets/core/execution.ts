import { configurationIn, type Read, type Server } from "../../../core/index.ts";
import type { Violation } from "../../moves/violation.ts";
import type { Clients } from "./clients.ts";
import type { Host } from "./host.ts";
import { Acknowledged } from "./oracles/acknowledged.ts";
import { Replicas } from "./oracles/replicas.ts";

export interface ExecutionOptions {
  readonly clients: Clients;
  /** A client has been answered. */
  onAnswer(client: number): void;
  onViolation(violation: Violation): void;
}

/** Executes applied entries in the state machines, and answers the clients. */
export class Execution {
  readonly acknowledged = new Acknowledged();
  readonly #replicas = new Replicas();
  readonly #options: ExecutionOptions;

  constructor(options: ExecutionOptions) {
    this.#options = options;
  }

  /** Executes at most `maxEntries` entries, and then answers the reads that waited for them. */
  execute(host: Host, server: Server, maxEntries: number): void {
    const last = Math.min(host.applied, host.executed + maxEntries);
    for (let index = host.executed + 1; index <= last; index++) {
      const entry = server.log.entryAt(index);
      const isOfMembers = configurationIn(entry.command) !== null;
      const answer = host.machine.apply(index, isOfMembers ? null : entry.command);
      host.executed = index;
      this.#reportIf(this.#replicas.check(host.id, index, answer));
      const waiting = host.waiting.get(index);
      if (waiting === undefined) continue;
      host.waiting.delete(index);
      // Another leader may have put its own entry at this index. The client then gets no answer.
      if (answer === null || waiting.command !== entry.command) continue;
      this.#reportIf(this.acknowledged.add(index, entry));
      this.#answer(waiting.client, waiting.request, answer);
    }
    for (const [read, index] of host.confirmed) {
      if (index <= host.executed) this.#answerReaders(host, read);
    }
  }

  /**
   * Call it when a state machine is restored, or gives a snapshot. It must equal every other one at
   * the same index.
   */
  checkRestored(host: Host): void {
    this.#reportIf(this.#replicas.checkState(host.id, host.executed, host.machine.describe()));
  }

  /** Clients that read are answered from the state machine as it is now. */
  #answerReaders(host: Host, read: Read): void {
    for (const { client, request, query } of host.readers.get(read) ?? []) {
      this.#answer(client, request, host.machine.query(query));
    }
    host.confirmed.delete(read);
    host.readers.delete(read);
  }

  #answer(client: number, request: number, answer: Parameters<Clients["post"]>[2]): void {
    const { clients, onAnswer } = this.#options;
    if (clients.post(client, request, answer)) onAnswer(client);
  }

  #reportIf(violation: Violation | null): void {
    if (violation !== null) this.#options.onViolation(violation);
  }
}
