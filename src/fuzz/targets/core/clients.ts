import { encodeCommand, type Operation, type StoreAnswer } from "../../../store/index.ts";
import { scatter } from "../../../support/random.ts";
import type { HistoryOperation } from "../../history/linearizability.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";

/** One of these is drawn for each operation. */
const OPERATION_MIX = [
  "get",
  "get",
  "get",
  "put",
  "put",
  "put",
  "put",
  "delete",
  "compareAndSet",
  "compareAndSet",
] as const;

/**
 * A salt. It makes the choice of reads without a log entry independent of the workload's other
 * choices.
 */
const READ_SALT = 7;

/** A client's current request: a registration, or an operation. */
interface Request {
  /** Counts up over all requests of the client. */
  readonly number: number;
  /** What goes into the log; null as long as the client only reads. */
  command: string | null;
  /**
   * The query that a leader may answer without a log entry (§8). Null for a write, and once a read
   * has gone into the log.
   */
  query: string | null;
  /** Its record in the history; null for a registration. */
  readonly operation: HistoryOperation | null;
}

interface Client {
  /** Null until it has registered, and after the store has dropped its session. */
  session: number | null;
  /** The secret of its session. It need not be random, because nobody guesses in a simulation. */
  secret: string;
  sequence: number;
  requests: number;
  operations: number;
  /** The request that waits for its answer; null between two requests. */
  current: Request | null;
  /** The last answer that a server gave to the current request; it may get lost on its way. */
  pendingAnswer: { readonly request: number; readonly answer: StoreAnswer } | null;
}

/**
 * The clients of the replicated store. Each has one request at a time, and repeats it until it is
 * answered. The caller decides when a client asks, and which server.
 */
export class Clients {
  /** All operations, in the order in which they were first asked for. */
  readonly history: HistoryOperation[] = [];
  readonly #clients: Client[];
  readonly #workload: number;
  readonly #keys: number;
  readonly #readRate: number;
  #logicalTime = 0;

  constructor(count: number, { workload, keys, readRate }: SimulationParameters) {
    this.#workload = workload;
    this.#keys = keys;
    this.#readRate = readRate;
    this.#clients = Array.from({ length: count }, () => ({
      session: null,
      secret: "",
      sequence: 0,
      requests: 0,
      operations: 0,
      current: null,
      pendingAnswer: null,
    }));
  }

  /**
   * What the client asks for: its current request again, or its next. Null for an unknown client.
   */
  ask(clientIndex: number): Request | null {
    const client = this.#clients[clientIndex];
    if (client === undefined) return null;
    client.current ??= this.#nextRequest(clientIndex, client);
    return client.current;
  }

  /**
   * The command that the client's request puts into the log. From now on, a read is served through
   * the log.
   */
  commandOf(clientIndex: number): string {
    const client = this.#clients[clientIndex];
    const request = client?.current ?? null;
    if (client === undefined || request === null)
      throw new RangeError(`c${clientIndex + 1} asks nothing`);
    request.query = null;
    // A repeated request keeps its command and its sequence number, so it is executed only once. A
    // registration has its command already, so the defaults below only satisfy the types.
    request.command ??= encodeCommand({
      session: client.session ?? 0,
      secret: client.secret,
      sequence: ++client.sequence,
      operation: request.operation?.operation ?? { type: "get", key: "" },
    });
    return request.command;
  }

  /**
   * A server sends an answer. It may be lost before the client receives it.
   *
   * @returns false if the client no longer waits for that request
   */
  post(clientIndex: number, request: number, answer: StoreAnswer): boolean {
    const client = this.#clients[clientIndex];
    if (client?.current?.number !== request) return false;
    client.pendingAnswer = { request, answer };
    return true;
  }

  /** The answer reaches the client. @returns false if there is none for its current request */
  receive(clientIndex: number): boolean {
    const client = this.#clients[clientIndex];
    if (client === undefined || client.pendingAnswer === null || client.current === null)
      return false;
    if (client.pendingAnswer.request !== client.current.number) return false;
    const { answer } = client.pendingAnswer;
    const { operation } = client.current;
    client.pendingAnswer = null;
    client.current = null;
    if (answer.status === "registered") {
      client.session = answer.session;
      client.sequence = 0;
    } else if (answer.status === "noSession") {
      // The operation may have run before the session was dropped, so its outcome stays unknown.
      client.session = null;
    } else if (operation !== null) {
      operation.answered = ++this.#logicalTime;
      operation.answer = answer;
    }
    return true;
  }

  /** How many operations have been answered. */
  answeredCount(): number {
    let count = 0;
    for (const operation of this.history) if (operation.answered !== null) count++;
    return count;
  }

  #nextRequest(clientIndex: number, client: Client): Request {
    const number = ++client.requests;
    if (client.session === null) {
      client.secret = `c${clientIndex + 1}.${number}`;
      const command = encodeCommand({ type: "register", secret: client.secret });
      return { number, command, query: null, operation: null };
    }
    const operation = operationOf(this.#workload, this.#keys, clientIndex, ++client.operations);
    const isRead =
      operation.type === "get" &&
      scatter(this.#workload, clientIndex, client.operations, READ_SALT) % 1000 < this.#readRate;
    const entry: HistoryOperation = {
      client: clientIndex,
      operation,
      invoked: ++this.#logicalTime,
      answered: null,
      answer: null,
    };
    this.history.push(entry);
    return {
      number,
      command: null,
      query: isRead ? JSON.stringify(operation) : null,
      operation: entry,
    };
  }
}

/**
 * A client's n-th operation. It does not depend on earlier events, so a shrunk schedule has the
 * same operations.
 */
function operationOf(workload: number, keys: number, client: number, number: number): Operation {
  const choice = scatter(workload, client, number);
  // The type, the key and the expected value use different bytes of the one number.
  const key = `k${((choice >>> 8) % keys) + 1}`;
  const value = `${client + 1}.${number}`;
  const type = OPERATION_MIX[choice % OPERATION_MIX.length];
  if (type === "get" || type === "delete") return { type, key };
  if (type === "put") return { type, key, value };
  const expected = guess(workload, choice >>> 16, number);
  return { type: "compareAndSet", key, expected, value };
}

/** A likely value of the key: null, or the value of a recent operation. */
function guess(workload: number, choice: number, number: number): string | null {
  if (choice % 3 === 0) return null;
  return `${(scatter(workload, choice) % 4) + 1}.${Math.max(1, number - (choice % 4))}`;
}
