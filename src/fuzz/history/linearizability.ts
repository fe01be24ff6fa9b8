/** Checks whether the history of a cluster's clients is linearizable. */
import type { Operation, StoreAnswer } from "../../store/index.ts";

/**
 * An operation on the store as its client saw it.
 *
 * A history is the list of these operations for all clients, as in Jepsen. It has requests and
 * answers, and nothing of the servers. For example, client 1 puts x = 1 at time 1, and gets its
 * answer at time 2. Client 2 reads x at time 3, and finds no value. That history is not
 * linearizable. If client 2 had asked before time 2, it would be.
 *
 * In `src/server/history`, the word has another meaning: the identity of a cluster's data.
 */
export interface HistoryOperation {
  readonly client: number;
  readonly operation: Operation;
  /** The logical time of the first request. */
  readonly invoked: number;
  /**
   * The logical time of the answer. Null without one: the operation may have run, or may still run.
   */
  answered: number | null;
  answer: StoreAnswer | BareAnswer | null;
}

/** An answer that does not show the key's previous value, as Maelstrom's nodes give to a write. */
export interface BareAnswer {
  readonly status: "done" | "different";
}

/** The most configurations that are explored for one key. Then the result is `undecided`. */
export const MAX_CONFIGURATIONS = 200_000;

/** A key whose operations have no valid sequential order. */
export interface NotLinearizable {
  readonly key: string;
  readonly explanation: string;
}

/** An answer that no order of the operations gives. */
export interface Impossible {
  readonly failing: HistoryOperation;
  /** What its key may have held after all earlier answers. */
  readonly values: readonly (string | null)[];
  /** How many other operations were under way. */
  readonly concurrent: number;
  /** The operations on its key that may have had an effect. */
  readonly all: readonly HistoryOperation[];
}

export interface LinearizabilityResult {
  readonly fault: NotLinearizable | null;
  /** Keys whose history exceeded the limit. No violation was found in them. */
  readonly undecided: readonly string[];
}

/**
 * Whether the clients' history could have come from one store that runs the operations one
 * after the other, each at a moment between its request and its answer. An operation without
 * an answer may have run at any later moment, or never.
 *
 * Linearizability is local: a history is linearizable if that of each key is (Herlihy and
 * Wing, 1990).
 *
 * @param history in the order of the requests
 * @param explain puts a fault into the words of the clients
 */
export function checkLinearizability(
  history: readonly HistoryOperation[],
  maxConfigurations: number = MAX_CONFIGURATIONS,
  explain = explainForStore,
): LinearizabilityResult {
  const byKey = new Map<string, HistoryOperation[]>();
  for (const operation of history) {
    const { key } = operation.operation;
    const keyOperations = byKey.get(key);
    if (keyOperations === undefined) byKey.set(key, [operation]);
    else keyOperations.push(operation);
  }
  const undecided: string[] = [];
  for (const [key, operations] of byKey) {
    const outcome = checkKey(key, operations, maxConfigurations, [null], explain);
    if (outcome.kind === "undecided") undecided.push(key);
    else if (outcome.kind === "impossible") return { fault: outcome.fault, undecided };
  }
  return { fault: null, undecided };
}

/** The result for one key. For a linearizable history it has the possible final values. */
export type KeyOutcome =
  | { readonly kind: "possible"; readonly values: readonly (string | null)[] }
  | { readonly kind: "impossible"; readonly fault: NotLinearizable }
  | { readonly kind: "undecided" };

/**
 * Checks one key by just-in-time linearization (Lowe, "Testing for linearizability", 2017).
 *
 * It goes through the requests and answers in the order of time, and keeps all possible
 * configurations: the key's value, and which pending operations have run. An operation runs only
 * when an answer needs it. So the cost depends on the number of concurrent operations, not on their
 * total.
 *
 * A history can be checked in pieces, each from the final values of the previous one. No write may
 * be unanswered at the end of a piece.
 *
 * @param operations the operations on this key, in the order of their requests
 * @param before the possible values of the key before the first operation
 */
export function checkKey(
  key: string,
  operations: readonly HistoryOperation[],
  maxConfigurations: number = MAX_CONFIGURATIONS,
  before: readonly (string | null)[] = [null],
  explain = explainForStore,
): KeyOutcome {
  const seen = withoutUnseen(operations);
  const search = new Search(seen, maxConfigurations, before);
  for (const index of answersInOrder(seen)) {
    const outcome = search.answer(index);
    if (outcome === "undecided") return { kind: outcome };
    if (outcome === "impossible") {
      return { kind: outcome, fault: { key, explanation: explain(search.impossible(index)) } };
    }
  }
  return { kind: "possible", values: search.values };
}

function explainForStore({ failing, values, concurrent }: Impossible): string {
  const { client, operation, answer } = failing;
  const held = values.map((value) => JSON.stringify(value)).join(" or ");
  const isPlain = values.length === 1 && concurrent === 0;
  const only = isPlain ? `, only ${JSON.stringify(answerOn(failing, values[0] ?? null))}` : "";
  return (
    `client ${client} asked ${JSON.stringify(operation)} and was answered ` +
    `${JSON.stringify(answer)}, but ${operation.key} held ${held} after all ` +
    `that was answered before, with ${concurrent} other ${concurrent === 1 ? "operation" : "operations"} under way: no order of them ` +
    `gives that answer${only}`
  );
}

/**
 * Removes unanswered operations that no client can have observed. If an unanswered write's value is
 * in no answer, only operations that ignore it can have followed it, and the history is just as
 * valid without it. But a bare answer to a compareAndSet may have observed any earlier write.
 */
function withoutUnseen(operations: readonly HistoryOperation[]): readonly HistoryOperation[] {
  const seen = new Set<string | null>([null]);
  // The time of the last answer that depends on the key's value, but does not show it.
  let lastBare = Number.NEGATIVE_INFINITY;
  for (const { answer, answered, operation } of operations) {
    if (answer !== null && "value" in answer) seen.add(answer.value);
    else if (answered !== null && operation.type !== "put") lastBare = Math.max(lastBare, answered);
    // It may have run on that value, and a client may have seen what it wrote.
    if (answer === null && operation.type === "compareAndSet") seen.add(operation.expected);
  }
  return operations.filter(({ answer, invoked, operation }) => {
    // A delete writes null, which always counts as seen.
    if (answer !== null || operation.type === "delete") return true;
    return operation.type !== "get" && (seen.has(operation.value) || invoked <= lastBare);
  });
}

/** The indexes of the answered operations, in the order of their answers. */
function answersInOrder(operations: readonly HistoryOperation[]): readonly number[] {
  const answered = (index: number): number => operations[index]?.answered ?? 0;
  return [...operations.keys()]
    .filter((index) => operations[index]?.answered !== null)
    .sort((a, b) => answered(a) - answered(b));
}

/** A possible state of the store. */
interface Configuration {
  readonly value: string | null;
  /** The indexes of the pending operations that have already run, in ascending order. */
  readonly run: readonly number[];
}

class Search {
  readonly #operations: readonly HistoryOperation[];
  readonly #maxConfigurations: number;
  /** The indexes of the operations that are requested and not yet answered. */
  readonly #pending = new Set<number>();
  #configurations: readonly Configuration[];
  /** How many operations have been made pending so far. */
  #requested = 0;
  #explored = 0;

  constructor(
    operations: readonly HistoryOperation[],
    maxConfigurations: number,
    before: readonly (string | null)[],
  ) {
    this.#operations = operations;
    this.#maxConfigurations = maxConfigurations;
    this.#configurations = before.map((value) => ({ value, run: [] }));
  }

  /** The possible values of the key after all answers so far. */
  get values(): readonly (string | null)[] {
    return [...new Set(this.#configurations.map(({ value }) => value))];
  }

  /**
   * Handles the answer of an operation, which must have run by now. From each configuration, it
   * runs pending operations in every order until this one has run. Call it in the order of the
   * answers.
   */
  answer(index: number): "possible" | "impossible" | "undecided" {
    const moment = this.#at(index).answered ?? Number.POSITIVE_INFINITY;
    // Each operation that was requested before this answer may have run before it.
    while ((this.#operations[this.#requested]?.invoked ?? Number.POSITIVE_INFINITY) <= moment) {
      this.#pending.add(this.#requested++);
    }
    const after = new Configurations();
    const visited = new Configurations();
    const stack = this.#configurations.map((configuration) => this.#withReads(configuration));
    for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
      // The search stops once this operation has run. The others can still run at a later answer.
      // It is no longer pending then, so it leaves `run`.
      if (next.run.includes(index)) {
        after.add({ value: next.value, run: next.run.filter((run) => run !== index) });
        continue;
      }
      if (!visited.add(next)) continue;
      // The limit is for all answers of the key together.
      if (++this.#explored > this.#maxConfigurations) return "undecided";
      for (const candidate of this.#pending) {
        if (next.run.includes(candidate) || !fits(this.#at(candidate), next.value)) continue;
        stack.push(this.#withReads(this.#after(next, candidate)));
      }
    }
    // The old configurations stay, because `impossible` describes them.
    if (after.all.length === 0) return "impossible";
    this.#pending.delete(index);
    this.#configurations = after.all;
    return "possible";
  }

  /** Why no order gives the answer of the operation at `index`. */
  impossible(index: number): Impossible {
    const concurrent = [...this.#pending].filter((other) => other !== index).length;
    return { failing: this.#at(index), values: this.values, concurrent, all: this.#operations };
  }

  #at(index: number): HistoryOperation {
    const operation = this.#operations[index];
    if (operation === undefined) throw new RangeError(`there is no operation ${index}`);
    return operation;
  }

  #after({ value, run }: Configuration, index: number): Configuration {
    return {
      value: valueAfter(this.#at(index), value),
      run: [...run, index].sort((a, b) => a - b),
    };
  }

  /**
   * Runs each pending operation that changes nothing and fits the value. Running it now excludes no
   * order of the others, and the search need not try these in every order.
   */
  #withReads(configuration: Configuration): Configuration {
    let next = configuration;
    for (const index of this.#pending) {
      const operation = this.#at(index);
      if (next.run.includes(index) || !changesNothing(operation)) continue;
      if (fits(operation, next.value)) next = this.#after(next, index);
    }
    return next;
  }
}

/** A set of configurations. */
class Configurations {
  readonly all: Configuration[] = [];
  readonly #known = new Set<string>();

  /** Returns false if it was already in the set. */
  add(configuration: Configuration): boolean {
    const text = `${configuration.run.join()} ${JSON.stringify(configuration.value)}`;
    if (this.#known.has(text)) return false;
    this.#known.add(text);
    this.all.push(configuration);
    return true;
  }
}

// The rest is a model of one key of the store. It is separate from the real store, so that the two
// cannot share a bug.

type ValueAnswer = Extract<StoreAnswer, { readonly value: string | null }>;

/** The store's answer to the operation, if the key has this value. */
export function answerOn({ operation }: HistoryOperation, value: string | null): ValueAnswer {
  const isDifferent = operation.type === "compareAndSet" && operation.expected !== value;
  return { status: isDifferent ? "different" : "done", value };
}

/** What the key holds after the operation. */
export function valueAfter({ operation }: HistoryOperation, value: string | null): string | null {
  switch (operation.type) {
    case "get":
      return value;
    case "put":
      return operation.value;
    case "delete":
      return null;
    case "compareAndSet":
      return operation.expected === value ? operation.value : value;
  }
}

/** Whether the operation, run on this value, gives the answer that its client got. */
export function fits(operation: HistoryOperation, value: string | null): boolean {
  const { answer } = operation;
  if (answer === null) return true;
  const expected = answerOn(operation, value);
  if (answer.status !== expected.status) return false;
  return "value" in answer ? answer.value === expected.value : operation.operation.type !== "get";
}

/** Whether the operation, given its answer, left the value unchanged. */
export function changesNothing({ operation, answer }: HistoryOperation): boolean {
  return operation.type === "get" || answer?.status === "different";
}
