import { setTimeout as wait } from "node:timers/promises";
import { StoreClient } from "../../../src/server/client/index.ts";

const VALUE = "v".repeat(100);
const KEYS = 10_000;

/**
 * Clients that each put one value after another. It counts the commands that finish in each second.
 */
export class ClosedLoop {
  readonly #clients: readonly StoreClient[];
  #isStopped = false;
  #done = 0;

  constructor(servers: Readonly<Record<string, string>>, clients: number) {
    this.#clients = Array.from({ length: clients }, () => new StoreClient({ servers }));
  }

  start(): void {
    for (const [index, client] of this.#clients.entries()) void this.#run(client, index);
  }

  /** @returns how many commands were done in each second, until `isOver` settles */
  async rates(isOver: Promise<unknown>): Promise<readonly number[]> {
    const rates: number[] = [];
    let isRunning = true;
    const end = (): void => {
      isRunning = false;
    };
    isOver.then(end, end);
    for (let at = performance.now(); isRunning;) {
      const before = this.#done;
      await wait(1000);
      const now = performance.now();
      rates.push(((this.#done - before) * 1000) / (now - at));
      at = now;
    }
    return rates;
  }

  close(): void {
    this.#isStopped = true;
    for (const client of this.#clients) client.close();
  }

  async #run(client: StoreClient, index: number): Promise<void> {
    for (let number = index; !this.#isStopped; number += this.#clients.length) {
      try {
        await client.put(`key${number % KEYS}`, VALUE);
        this.#done++;
      } catch {
        // It counts as not done, and the client sends the next one.
      }
    }
  }
}
