/** The clients of Maelstrom's workload `lin-kv`, and the history of what they saw. */

import type { Body } from "../../../trace-check/index.ts";
import type { HistoryOperation } from "../history/linearizability.ts";
import type { Random } from "../sim/random.ts";
import type { Envelope } from "./nodes.ts";

type Operation = HistoryOperation["operation"];

/** Maelstrom's definite errors: the operation has not run, and never will. */
const DEFINITE_ERRORS = [1, 10, 11, 12, 14, 20, 21, 22, 30];
const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;
/** The check of a key costs twice as much with each write whose outcome is unknown. */
const MAX_OPEN_WRITES = 5;
const MAX_WRITES = 20;

interface Key {
  readonly name: number;
  /** Each write has a new value, so a read shows which one it saw. */
  writes: number;
  /** The writes that have no answer, or whose outcome is unknown. */
  openWrites: number;
  /** The value that a cas expects: the last that an answer has shown, and at first 1. */
  lastSeen: number;
}

/** Each request has a client of its own, so no client ever has two requests open. */
export class Clients {
  /** How many operations have a definite result. That includes a cas that found another value. */
  served = 0;
  /** The number of the latest request that has written a value. */
  lastWritten = 0;
  requests = 0;
  /** The last answer that was an error, or not understood. */
  lastError: Body | null = null;
  readonly #random: Random;
  readonly #send: (envelope: Envelope) => void;
  readonly #history = new Set<HistoryOperation>();
  readonly #open = new Map<string, { readonly entry: HistoryOperation; readonly key: Key }>();
  readonly #keys: Key[] = [];
  /** The keys with an acknowledged write. Only they can show that a write was lost. */
  readonly #written = new Set<Key>();
  #moments = 0;

  constructor(random: Random, send: (envelope: Envelope) => void) {
    this.#random = random;
    this.#send = send;
  }

  /** In the order of the requests, without those that were refused. */
  get history(): readonly HistoryOperation[] {
    return [...this.#history];
  }

  /** Sends a read, a write or a cas. */
  ask(server: string, type = this.#random.pick(["read", "read", "write", "write", "cas"])): void {
    const current = this.#currentKey();
    // A lost write shows only in a later read of its key.
    const key = type === "read" ? this.#random.pick([current, ...this.#writtenKeys(3)]) : current;
    this.#request(server, key, type);
  }

  /** Reads the latest written keys once more. */
  readAgain(server: string, count: number): void {
    for (const key of this.#writtenKeys(count)) this.#request(server, key, "read");
  }

  /**
   * Takes a message that is not for a node. Only the first answer that names its request counts.
   */
  answer({ dest, body }: Envelope): void {
    const open = this.#open.get(dest);
    if (open === undefined) return;
    const { entry, key } = open;
    const { operation, client } = entry;
    // `#request` uses the number of the client as `msg_id`.
    const namesRequest = String(body.in_reply_to) === String(client);
    // Null leaves the operation in the history with an unknown outcome. "refused" removes it.
    const answer = namesRequest ? answerOf(operation, body) : null;
    if (answer === null || answer === "refused") this.lastError = body;
    // After any other message, the real answer may still come.
    if (namesRequest) this.#open.delete(dest);
    if (answer === null) return;
    // A write with an unknown outcome stays counted, so that `#currentKey` moves on to a new key.
    if (operation.type !== "get") key.openWrites--;
    if (answer === "refused") {
      this.#history.delete(entry);
      return;
    }
    entry.answered = ++this.#moments;
    entry.answer = answer;
    this.served++;
    if (answer.status !== "done") return;
    if (operation.type !== "get") {
      this.lastWritten = Math.max(this.lastWritten, client);
      this.#written.add(key);
    }
    const value = Number("value" in operation ? operation.value : body.value);
    if (Number.isInteger(value) && value > 0) key.lastSeen = value;
  }

  #writtenKeys(count: number): readonly Key[] {
    return [...this.#written].slice(-count);
  }

  #currentKey(): Key {
    const last = this.#keys.at(-1);
    if (last && last.writes < MAX_WRITES && last.openWrites < MAX_OPEN_WRITES) return last;
    const key = { name: this.#keys.length + 1, writes: 0, openWrites: 0, lastSeen: 1 };
    this.#keys.push(key);
    return key;
  }

  #request(server: string, key: Key, type: string): void {
    const client = ++this.requests;
    const name = String(key.name);
    let operation: Operation = { type: "get", key: name };
    let fields = {};
    if (type !== "read") {
      key.openWrites++;
      const value = ++key.writes;
      const from = key.lastSeen;
      fields = type === "write" ? { value } : { from, to: value };
      operation =
        type === "write"
          ? { type: "put", key: name, value: String(value) }
          : { type: "compareAndSet", key: name, expected: String(from), value: String(value) };
    }
    const entry = { client, operation, invoked: ++this.#moments, answered: null, answer: null };
    this.#history.add(entry);
    this.#open.set(`c${client}`, { entry, key });
    const body = { type, key: key.name, ...fields, msg_id: client };
    this.#send({ src: `c${client}`, dest: server, body });
  }
}

/** @returns null if the operation may have run, or may still run */
function answerOf(operation: Operation, body: Body): HistoryOperation["answer"] | "refused" {
  const { type, code, value } = body;
  if (operation.type === "get") {
    if (type === "error" && code === KEY_DOES_NOT_EXIST) return { status: "done", value: null };
    if (type === "read_ok") return { status: "done", value: textOf(value) };
  } else if (operation.type === "compareAndSet") {
    // The value of an answer is the one before the operation. A write's answer does not show it.
    if (type === "cas_ok") return { status: "done", value: operation.expected };
    // Nodes mix these two codes up. Both say that the key does not have the expected value.
    if (type === "error" && (code === KEY_DOES_NOT_EXIST || code === PRECONDITION_FAILED))
      return { status: "different" };
  } else if (type === "write_ok") return { status: "done" };
  return type === "error" && DEFINITE_ERRORS.includes(code as number) ? "refused" : null;
}

/** The value that a read returned, as the history has it. Null means that the key has no value. */
function textOf(value: unknown): string | null {
  if (value === undefined || value === null) return null;
  return (typeof value === "string" ? value : JSON.stringify(value)).slice(0, 200);
}
