import { checkLinearizability, type HistoryOperation } from "../../fuzz/history/linearizability.ts";
import type { Operation } from "../../store/index.ts";
import { ClientError, StoreClient } from "../client/index.ts";
import type { KeyValueMachine } from "../state-machine.ts";
import { holds } from "./computer.ts";
import type { World } from "./world.ts";

const CLIENTS = 3;

/** Real clients that keep a cluster busy, and record its answers. */
export class Clients {
  /** Keys that were written once and acknowledged. Only an announced data loss may remove one. */
  acknowledged: string[] = [];
  answered = 0;
  /** Whether a history was too large for the check of linearizability. */
  isUndecided = false;
  readonly #world: World;
  readonly #servers: () => Record<string, string>;
  readonly #open = new Set<StoreClient>();
  #history: HistoryOperation[] = [];
  /** The logical time of the history. It also makes each key and each value unique. */
  #moments = 0;
  #working: Promise<unknown> = Promise.resolve();
  #isStopped = true;

  /** @param servers where a new client looks for the cluster */
  constructor(world: World, servers: () => Record<string, string>) {
    this.#world = world;
    this.#servers = servers;
  }

  /** Begins with a new key to share: `restore` and `recover` may have set the last one back. */
  start(): void {
    const key = `shared ${this.#moments++}`;
    this.#isStopped = false;
    this.#working = Promise.all(
      Array.from({ length: CLIENTS }, (_, client) => this.#work(client, key)),
    );
  }

  /** Stops the clients, and checks their history since `start`. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const client of this.#open) client.close();
    await this.#working;
    const { fault, undecided } = checkLinearizability(this.#history);
    this.#history = [];
    this.isUndecided ||= undecided.length > 0;
    if (fault !== null) this.#world.fail("Linearizable", fault.explanation);
  }

  /** Fails the run if the store lacks one of the writes. */
  expectIn(store: KeyValueMachine, name: string, keys = this.acknowledged): void {
    const lost = keys.filter((key) => !holds(store, key));
    if (lost.length === 0) return;
    const what = `${name} lacks or has changed ${lost.length} of ${keys.length} acknowledged writes, first "${lost[0]}"`;
    this.#world.fail("NoAcknowledgedWriteIsLost", what);
  }

  /** Asks until `stop`. After an error it makes a new client, which gets the current addresses. */
  async #work(number: number, key: string): Promise<void> {
    while (!this.#isStopped) {
      const servers = this.#servers();
      const client = new StoreClient({
        servers,
        timeoutMilliseconds: 3000,
        attemptMilliseconds: 700,
      });
      this.#open.add(client);
      try {
        for (;;) {
          await this.#world.pause(1, 400, this.#world.stream(`client ${number}`));
          await this.#ask(client, number, key);
        }
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
      }
      client.close();
      this.#open.delete(client);
    }
  }

  /**
   * Makes one request. If it throws, the operation stays in the history with an unknown outcome.
   */
  async #ask(store: StoreClient, client: number, shared: string): Promise<void> {
    const random = this.#world.stream(`client ${client}`);
    const invoked = this.#moments++;
    const value = `write ${invoked}`;
    // The first client only reads, so it does not wait behind a slow state machine's writes.
    const operation: Operation =
      client === 0
        ? { type: "get", key: random.pick([shared, this.#lastWrittenKey ?? shared]) }
        : { type: "put", key: random.pick([shared, value]), value };
    const seen: HistoryOperation = { client, operation, invoked, answered: null, answer: null };
    this.#history.push(seen);
    const { key } = operation;
    const found = await (client === 0 ? store.get(key) : store.put(key, value));
    seen.answer = { status: "done", value: found };
    seen.answered = this.#moments++;
    this.answered++;
    // A key that is its own value is written only once, so `holds` can check it later.
    if (key === value) this.acknowledged.push(key);
  }

  get #lastWrittenKey(): string | undefined {
    const last = this.#history.findLast(
      ({ operation, answer }) => operation.type === "put" && answer !== null,
    );
    return last?.operation.key;
  }
}
