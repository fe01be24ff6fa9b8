/** The clients of Maelstrom's workload `lin-kv`, and the history of what they saw. */

import type { Random } from "../../support/random.ts";
import { excerpt } from "../../support/text.ts";
import type { HistoryOperation } from "../history/linearizability.ts";
import { answerOf, extraFields, malformation, type OperationType } from "./answers.ts";
import type { Envelope } from "./nodes.ts";
import type { Body } from "./reading/body.ts";

/** The check of a key costs twice as much with each write whose outcome is unknown. */
const MAX_OPEN_WRITES = 5;
const MAX_WRITES = 20;
/** So many clients begin together. They then use the same `msg_id` at about the same time. */
const CLIENTS_AT_ONCE = 5;
const MIX: readonly OperationType[] = ["read", "read", "write", "write", "cas"];

interface Key {
  readonly name: number;
  /** Each write has a new value, so a read shows which one it saw. */
  writes: number;
  /** Whether a write of 0 may have run. Programs often take 0 for "no value", so each key gets it. */
  hasZero: boolean;
  /** The writes that have no answer, or whose outcome is unknown. */
  openWrites: number;
  /** The value that a cas expects: the last that an answer has shown, and at first 0. */
  lastSeen: number;
}

interface Request {
  /** Counts the requests of all clients. */
  readonly number: number;
  readonly body: Body & { readonly type: OperationType };
  readonly entry: HistoryOperation;
  readonly key: Key;
}

interface Client {
  readonly number: number;
  /** Its last `msg_id`. */
  lastId: number;
  waitsFor: Request | null;
}

/** How many requests of one type were sent, and how many got a definite result. */
export interface OperationCounts {
  asked: number;
  served: number;
}

/**
 * As in Maelstrom, a client has one request at a time, and counts its `msg_id` from 1. Unlike
 * there, it never gives up, so that a late answer still counts. New clients take its place.
 */
export class Clients {
  /** A cas that found another value is served too. */
  readonly operations: Readonly<Record<OperationType, OperationCounts>> = {
    read: { asked: 0, served: 0 },
    write: { asked: 0, served: 0 },
    cas: { asked: 0, served: 0 },
  };
  /** The number of the latest request that has written a value. */
  lastWritten = 0;
  requests = 0;
  /** The last answer that was an error, or that named no request. */
  lastError: Body | null = null;
  readonly #random: Random;
  readonly #send: (envelope: Envelope) => void;
  readonly #history = new Set<HistoryOperation>();
  readonly #clients = new Map<string, Client>();
  readonly #idle = new Set<Client>();
  readonly #keys: Key[] = [];
  /** The keys with an acknowledged write. Only they can show that a write was lost. */
  readonly #written = new Set<Key>();
  /** By its kind: the first of the answers that Maelstrom would not count. */
  readonly #notes = new Map<string, string>();
  #moments = 0;

  constructor(random: Random, send: (envelope: Envelope) => void) {
    this.#random = random;
    this.#send = send;
  }

  /** In the order of the requests, without those that were rejected. */
  get history(): readonly HistoryOperation[] {
    return [...this.#history];
  }

  /** How many operations have a definite result. */
  get served(): number {
    return Object.values(this.operations).reduce((sum, { served }) => sum + served, 0);
  }

  /** Sentences about answers that Maelstrom would not count. */
  get notes(): readonly string[] {
    return [...this.#notes.values()];
  }

  /** Whether there is a client with this name. */
  has(name: string): boolean {
    return this.#clients.has(name);
  }

  /** Sends a read, a write or a cas. */
  ask(server: string, type = this.#random.pick(MIX)): void {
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
   * Takes a message for a client. Only the first answer that names its request counts.
   *
   * @returns what its sender has done wrong, as a sentence without its subject; or null
   */
  answer({ dest, body }: Envelope): string | null {
    const client = this.#clients.get(dest);
    const request = client?.waitsFor;
    if (!client || !request) return null;
    const text = () => excerpt(JSON.stringify(body));
    if (body.in_reply_to === String(client.lastId))
      return `gives in_reply_to as a string, so no client gets its answer: ${text()}\nWrite it as a number`;
    // After any other message, the real answer may still come.
    if (body.in_reply_to !== client.lastId) {
      this.lastError = body;
      if (typeof body.in_reply_to !== "number")
        this.#note("id", `A client ignores a message without a number in in_reply_to: ${text()}`);
      return null;
    }
    const fault = malformation(request.body.type, body);
    if (fault !== null) {
      const mixedUp = "If it was meant for another client: each client counts its msg_id from 1";
      return `gave ${dest} a malformed answer to ${JSON.stringify(request.body)}: ${text()}\n${fault}. ${mixedUp}`;
    }
    const extra = excerpt(extraFields(body).join(", "));
    if (extra !== "")
      this.#note(
        "fields",
        `Maelstrom takes an answer with further fields for malformed: ${extra}.`,
      );
    client.waitsFor = null;
    this.#idle.add(client);
    this.#record(request, body);
    return null;
  }

  #note(kind: string, sentence: string): void {
    if (!this.#notes.has(kind)) this.#notes.set(kind, sentence);
  }

  #record({ number, body: asked, entry, key }: Request, body: Body): void {
    const { operation } = entry;
    // Null leaves the operation in the history with an unknown outcome. "rejected" removes it.
    const answer = answerOf(operation, body);
    if (answer === null || answer === "rejected") this.lastError = body;
    if (answer === null) return;
    // A write with an unknown outcome stays counted, so that `#currentKey` moves on to a new key.
    if (operation.type !== "get") key.openWrites--;
    if (answer === "rejected") {
      if (asked.value === 0) key.hasZero = false;
      this.#history.delete(entry);
      return;
    }
    entry.answered = ++this.#moments;
    entry.answer = answer;
    this.operations[asked.type].served++;
    if (answer.status !== "done") return;
    if (operation.type !== "get") {
      this.lastWritten = Math.max(this.lastWritten, number);
      this.#written.add(key);
    }
    const value = asked.value ?? asked.to ?? body.value;
    if (Number.isSafeInteger(value)) key.lastSeen = value as number;
  }

  #writtenKeys(count: number): readonly Key[] {
    return [...this.#written].slice(-count);
  }

  /** Key 0 waits for the first written value. Before that, a cluster may reject all its writes. */
  #currentKey(): Key {
    const last = this.#keys.at(-1);
    const needsZero = this.#written.size > 0 && this.#keys.every(({ name }) => name !== 0);
    const hasRoom = last && last.writes < MAX_WRITES && last.openWrites < MAX_OPEN_WRITES;
    if (hasRoom && !needsZero) return last;
    const name = needsZero ? 0 : this.#keys.length + 1;
    const key = { name, writes: 0, hasZero: false, openWrites: 0, lastSeen: 0 };
    this.#keys.push(key);
    return key;
  }

  /** The idle client that has asked least. */
  #takeClient(): Client {
    for (let count = this.#idle.size > 0 ? 0 : CLIENTS_AT_ONCE; count > 0; count--) {
      const client = { number: this.#clients.size + 1, lastId: 0, waitsFor: null };
      this.#clients.set(`c${client.number}`, client);
      this.#idle.add(client);
    }
    const client = [...this.#idle].reduce((one, other) =>
      other.lastId < one.lastId ? other : one,
    );
    this.#idle.delete(client);
    return client;
  }

  #request(server: string, key: Key, type: OperationType): void {
    const client = this.#takeClient();
    const name = String(key.name);
    let operation: HistoryOperation["operation"] = { type: "get", key: name };
    let fields = {};
    if (type !== "read") {
      key.openWrites++;
      const value = type === "write" && !key.hasZero ? 0 : ++key.writes;
      key.hasZero ||= value === 0;
      const from = key.lastSeen;
      fields = type === "write" ? { value } : { from, to: value };
      operation =
        type === "write"
          ? { type: "put", key: name, value: String(value) }
          : { type: "compareAndSet", key: name, expected: String(from), value: String(value) };
    }
    const invoked = ++this.#moments;
    const entry = { client: client.number, operation, invoked, answered: null, answer: null };
    const body = { type, key: key.name, ...fields, msg_id: ++client.lastId };
    this.#history.add(entry);
    this.operations[type].asked++;
    client.waitsFor = { number: ++this.requests, body, entry, key };
    this.#send({ src: `c${client.number}`, dest: server, body });
  }
}
