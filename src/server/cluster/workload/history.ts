import {
  checkKey,
  type HistoryOperation,
  MAX_CONFIGURATIONS,
  type NotLinearizable,
} from "../../../fuzz/history/linearizability.ts";
import type { Operation, StoreAnswer } from "../../../store/index.ts";

/** The result of checking the history. */
export interface HistoryVerdict {
  /** Operations that were answered, and those whose outcome no client knows. */
  readonly answered: number;
  readonly unknown: number;
  readonly keys: number;
  readonly fault: NotLinearizable | null;
  /** Keys whose history was too large for the check. */
  readonly undecided: readonly string[];
}

interface KeyHistory {
  readonly key: string;
  /** The operations that are not checked yet. */
  operations: HistoryOperation[];
  /** The possible values before these operations; null if an earlier check failed or gave up. */
  before: readonly (string | null)[] | null;
  /** The number of operations in flight. */
  open: number;
  isClosed: boolean;
}

/**
 * The history of a cluster's clients. When only reads can follow for a key, its operations are
 * checked and dropped. Only its possible values are kept, to check those reads. So memory grows by
 * little more than a name for each key. If a client gave up on a write, which may still run, the
 * key's operations stay until the end. Each operation is passed to `write` as a line.
 */
export class History {
  readonly #write: (line: string) => void;
  readonly #keys = new Map<string, KeyHistory>();
  readonly #undecided: string[] = [];
  #fault: NotLinearizable | null = null;
  #moments = 0;
  #answered = 0;
  #unknown = 0;

  constructor(write: (line: string) => void) {
    this.#write = write;
  }

  get answered(): number {
    return this.#answered;
  }

  /** Records the start of an operation. */
  invoke(client: number, operation: Operation): HistoryOperation {
    const entry: HistoryOperation = {
      client,
      operation,
      invoked: ++this.#moments,
      answered: null,
      answer: null,
    };
    const history = this.#historyOf(operation.key);
    history.operations.push(entry);
    history.open++;
    return entry;
  }

  answer(entry: HistoryOperation, answer: StoreAnswer): void {
    entry.answered = ++this.#moments;
    entry.answer = answer;
    this.#answered++;
    this.#ended(entry);
  }

  /** Performs and records a read. If it fails, the client gives up, and this throws. */
  async read(client: number, key: string, ask: () => Promise<StoreAnswer>): Promise<void> {
    const entry = this.invoke(client, { type: "get", key });
    try {
      this.answer(entry, await ask());
    } catch (error) {
      this.giveUp(entry);
      throw error;
    }
  }

  /** The client gives up: the operation may have run, or may still run. */
  giveUp(entry: HistoryOperation): void {
    this.#unknown++;
    this.#ended(entry);
  }

  /**
   * The cluster has rejected the operation, so it never runs. It is removed from the history, so
   * an answer that shows its value is a violation.
   */
  reject(entry: HistoryOperation): void {
    const history = this.#historyOf(entry.operation.key);
    history.operations = history.operations.filter((other) => other !== entry);
    this.#ended(entry);
  }

  /** From now on only reads follow for this key. */
  closeKey(key: string): void {
    const history = this.#historyOf(key);
    history.isClosed = true;
    this.#checkIfComplete(history);
  }

  /** Checks the remaining operations. */
  finish(): HistoryVerdict {
    for (const history of this.#keys.values()) this.#check(history);
    return {
      answered: this.#answered,
      unknown: this.#unknown,
      keys: this.#keys.size,
      fault: this.#fault,
      undecided: this.#undecided,
    };
  }

  #historyOf(key: string): KeyHistory {
    const history = this.#keys.getOrInsertComputed(key, () => ({
      key,
      operations: [],
      before: [null],
      open: 0,
      isClosed: false,
    }));
    return history;
  }

  #ended(entry: HistoryOperation): void {
    const history = this.#historyOf(entry.operation.key);
    history.open--;
    this.#checkIfComplete(history);
  }

  #checkIfComplete(history: KeyHistory): void {
    const { isClosed, open, operations } = history;
    if (isClosed && open === 0 && !operations.some(mayStillRun)) this.#check(history);
  }

  /** Writes out the key's operations, checks them from the values in `before`, and drops them. */
  #check(history: KeyHistory): void {
    const { key, operations, before } = history;
    for (const operation of operations) this.#write(`${JSON.stringify(operation)}\n`);
    history.operations = [];
    // An earlier piece of this key failed or was too large, so there is no value to begin from.
    if (before === null) return;
    const outcome = checkKey(key, operations, MAX_CONFIGURATIONS, before);
    history.before = outcome.kind === "possible" ? outcome.values : null;
    if (outcome.kind === "undecided") this.#undecided.push(key);
    if (outcome.kind === "impossible") this.#fault ??= outcome.fault;
  }
}

/** Whether it is a write with an unknown outcome. */
function mayStillRun({ answer, operation }: HistoryOperation): boolean {
  return answer === null && operation.type !== "get";
}
