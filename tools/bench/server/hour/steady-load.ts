import { ClientError, StoreClient } from "../../../../src/server/client/index.ts";

const CLIENTS = 8;
const KEYS = 10_000;
const VALUE = "v".repeat(100);

/** How often the commands that are due are sent. */
const TICK_MILLISECONDS = 10;

/** The most commands in flight. If the cluster does not keep up, the rest are sent later. */
const MAX_IN_FLIGHT = 512;

/**
 * Sends commands to a cluster at a steady rate. Clients with sessions put values of 100 bytes, and
 * cycle through the keys.
 */
export class SteadyLoad {
  /** How many commands were answered, and how many gave up. */
  executed = 0;
  failed = 0;
  readonly #clients: readonly StoreClient[];
  #begun = 0;

  constructor(servers: Readonly<Record<string, string>>) {
    this.#clients = Array.from(
      { length: CLIENTS },
      () => new StoreClient({ servers, timeoutMilliseconds: 60_000 }),
    );
  }

  /**
   * Spreads the commands evenly over the seconds, and ends when each was answered or has given up.
   * @returns how many seconds it took
   */
  async run(commands: number, seconds: number): Promise<number> {
    const begin = performance.now();
    const elapsed = (): number => (performance.now() - begin) / 1000;
    while (this.executed + this.failed < commands) {
      this.#beginUpTo(Math.min(commands, Math.ceil((elapsed() / seconds) * commands)));
      await new Promise((resolve) => setTimeout(resolve, TICK_MILLISECONDS));
    }
    return elapsed();
  }

  /** A linearizable read: it is answered once the cluster serves. */
  async read(): Promise<void> {
    await this.#clients[0]?.get(keyOf(0));
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }

  #beginUpTo(due: number): void {
    while (this.#begun < due && this.#begun - this.executed - this.failed < MAX_IN_FLIGHT) {
      const number = this.#begun++;
      this.#clients[number % CLIENTS]?.put(keyOf(number), VALUE).then(
        () => {
          this.executed++;
        },
        (error: unknown) => {
          if (!(error instanceof ClientError)) throw error;
          this.failed++;
        },
      );
    }
  }
}

function keyOf(number: number): string {
  return `key${number % KEYS}`;
}
