/**
 * Makes a restart real: the server continues in a process in which it has never run. So it loses
 * its global variables too, in any language. That is too slow for random runs.
 */
import type { Adapter } from "../../fuzz/targets/adapter/protocol/protocol.ts";

/** An adapter whose process can be ended. */
export interface Process extends Adapter {
  end(): Promise<void>;
}

/** The servers of one run. The nth restart of each server shares one process, which saves starts. */
export class NewProcesses implements Adapter {
  readonly #first: Adapter;
  readonly #start: () => Process;
  /** The process at position n holds the servers that have restarted n + 1 times. */
  readonly #started: Process[] = [];
  /** By server: how often it has restarted. */
  readonly #restarts = new Map<string, number>();
  /** The process that got the last call. */
  #last: Adapter;

  /** @param first holds each server until its first restart */
  constructor(first: Adapter, start: () => Process) {
    this.#first = this.#last = first;
    this.#start = start;
  }

  async call(request: string): Promise<string> {
    const { do: action, server } = JSON.parse(request);
    // A server's first "start" is not a restart, so the count begins at -1.
    const restarts = (this.#restarts.get(server) ?? -1) + (action === "start" ? 1 : 0);
    this.#restarts.set(server, restarts);
    if (restarts > this.#started.length) this.#started.push(this.#start());
    // The process that the server leaves ends, unless another server still runs in it.
    const leavesItEmpty =
      action === "start" && ![...this.#restarts.values()].includes(restarts - 1);
    if (leavesItEmpty) await this.#processAfter(restarts - 1)?.end();
    this.#last = this.#processAfter(restarts) ?? this.#first;
    return await this.#last.call(request);
  }

  /** The process of the servers with this many restarts. Undefined before the first restart. */
  #processAfter(restarts: number): Process | undefined {
    return this.#started[restarts - 1];
  }

  takeOutput(): Promise<string> {
    return this.#last.takeOutput();
  }

  /** Ends the processes that it has started. */
  async end(): Promise<void> {
    await Promise.all(this.#started.map((each) => each.end()));
  }
}
