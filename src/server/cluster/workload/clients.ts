import { setTimeout as wait } from "node:timers/promises";
import type { Operation, StoreAnswer } from "../../../store/index.ts";
import { Random } from "../../../support/random.ts";
import { ClientError } from "../../client/index.ts";
import type { History } from "./history.ts";

/** One of these is drawn for each operation. */
const OPERATION_MIX = [
  "get",
  "get",
  "get",
  "delete",
  "compareAndSet",
  "put",
  "put",
  "put",
  "put",
  "put",
] as const;

/** The result of an executed operation. */
export interface Executed {
  readonly answer: StoreAnswer;
  /** The index of its log entry. */
  readonly index: number;
}

/** A client with a session: each operation runs once, however often it is sent. */
export interface WorkloadClient {
  /** Rejects if the outcome is unknown, or no server answers in time. */
  execute(operation: Operation): Promise<Executed>;
  /** A read without an entry in the log (§8). Rejects if no server answers in time. */
  read(key: string): Promise<StoreAnswer>;
  close(): void;
}

export interface WorkloadOptions {
  readonly clients: number;
  readonly seed: number;
  /** A new client of the cluster, under that name. */
  connect(name: string): WorkloadClient;
  readonly history: History;
  /** The mean of the pause of a client between two operations. */
  readonly pauseMilliseconds: number;
  /** Called for each answered operation that has a log entry, with that entry's index. */
  onExecuted(operation: Operation, index: number): void;
  /** The cluster reports that the operation was not executed and never will be. */
  onRejected(operation: Operation): void;
}

function isRejection(error: unknown): boolean {
  return error instanceof ClientError && !error.mayHaveBeenExecuted;
}

/** How many of a thousand gets are reads without an entry in the log. */
const RATE_OF_READS = 700;

/** How many keys are in use at a time, and after how many operations a key is replaced. */
const KEYS = 16;
const OPERATIONS_PER_KEY = 300;

interface Key {
  name: string;
  generation: number;
  operations: number;
  /** The last value that was written, so that a compareAndSet sometimes succeeds. */
  recent: string;
}

/** Clients that send one operation after another until they are stopped. */
export class Workload {
  /** The number of operations that were rejected or have an unknown outcome, by reason. */
  readonly failures = new Map<string, number>();
  readonly #options: WorkloadOptions;
  readonly #keys: Key[];
  /** The names of the replaced keys. */
  readonly #retired: string[] = [];
  readonly #connected = new Set<WorkloadClient>();
  #isStopped = false;
  #running: readonly Promise<void>[] = [];

  constructor(options: WorkloadOptions) {
    this.#options = options;
    this.#keys = Array.from({ length: KEYS }, (_, slot) => ({
      name: `k${slot + 1}.1`,
      generation: 1,
      operations: 0,
      recent: "",
    }));
  }

  /** All keys that were ever in use. */
  get keys(): readonly string[] {
    return [...this.#retired, ...this.#keys.map(({ name }) => name)];
  }

  start(): void {
    this.#running = Array.from({ length: this.#options.clients }, (_, clientIndex) =>
      this.#run(clientIndex),
    );
  }

  /** Makes the clients give up their operations in flight. */
  abandon(): void {
    this.#isStopped = true;
    for (const client of this.#connected) client.close();
  }

  /** Resolves when every client has received its last answer, or has given up. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#running);
  }

  async #run(clientIndex: number): Promise<void> {
    const random = new Random(this.#options.seed + clientIndex);
    // A client that gives up continues under a new name: its last operation may still run.
    for (let incarnation = 1; !this.#isStopped; incarnation++) {
      const client = this.#options.connect(`client${clientIndex + 1}.${incarnation}`);
      this.#connected.add(client);
      try {
        await this.#askUntilError(client, clientIndex, incarnation, random);
      } catch (error) {
        const reason = error instanceof Error ? error.message : String(error);
        this.failures.set(reason, (this.failures.get(reason) ?? 0) + 1);
      } finally {
        this.#connected.delete(client);
        client.close();
      }
    }
  }

  async #askUntilError(
    client: WorkloadClient,
    clientIndex: number,
    incarnation: number,
    random: Random,
  ): Promise<void> {
    const { history, pauseMilliseconds, onExecuted, onRejected } = this.#options;
    for (let number = 1; !this.#isStopped; number++) {
      // Each value is unique, so that an answer or a log shows which write it came from.
      const operation = this.#next(random, `${clientIndex + 1}.${incarnation}.${number}`);
      const entry = history.invoke(clientIndex + 1, operation);
      try {
        if (operation.type === "get" && random.happens(RATE_OF_READS)) {
          history.answer(entry, await client.read(operation.key));
        } else {
          const executed = await client.execute(operation);
          history.answer(entry, executed.answer);
          onExecuted(operation, executed.index);
        }
      } catch (error) {
        // A rejected write must never take effect, which the checks verify. After any other error
        // of a write, its outcome is unknown.
        if (isRejection(error) && operation.type !== "get") {
          history.reject(entry);
          onRejected(operation);
        } else history.giveUp(entry);
        throw error;
      }
      if (pauseMilliseconds > 0) await wait(random.below(2 * pauseMilliseconds + 1));
    }
  }

  #next(random: Random, value: string): Operation {
    const key = random.pick(this.#keys);
    if (++key.operations > OPERATIONS_PER_KEY) this.#replace(key);
    const { name } = key;
    const expected = random.happens(800) && key.recent !== "" ? key.recent : null;
    const type = OPERATION_MIX[random.below(OPERATION_MIX.length)];
    if (type === "get" || type === "delete") return { type, key: name };
    if (type === "compareAndSet") return { type, key: name, expected, value };
    key.recent = value;
    return { type: "put", key: name, value };
  }

  /** Replaces a key, so that no history grows long. The old key is read once more at the end. */
  #replace(key: Key): void {
    this.#retired.push(key.name);
    this.#options.history.closeKey(key.name);
    const [slot = ""] = key.name.split(".");
    key.generation++;
    key.name = `${slot}.${key.generation}`;
    key.operations = 1;
    key.recent = "";
  }
}

/** How many reads are in flight at a time. */
const CONCURRENT_READS = 16;

/** The clients of the workload have the numbers from 1. */
const READER = 0;

/**
 * Reads every key that was ever used, at the end of a run. No write may be missing, however old it
 * is.
 *
 * @throws the client's error if no server answers a read
 */
export async function readAll(
  client: WorkloadClient,
  keys: readonly string[],
  history: History,
): Promise<void> {
  // The readers share one iterator, so each key is read once.
  const left = keys.values();
  const readRemaining = async () => {
    for (const key of left) await history.read(READER, key, () => client.read(key));
  };
  await Promise.all(Array.from({ length: CONCURRENT_READS }, readRemaining));
}
