import type { Command, Index } from "../core/index.ts";
import { AnsweredKeys } from "./answered-keys.ts";
import {
  decodeCommand,
  decodeQuery,
  encodeCommand,
  type Operation,
  type SessionCommand,
  type SingleCommand,
} from "./commands.ts";
import { countCharacters, keepText, LongValue, recallText } from "./kept-answers.ts";
import { readLimit, Sessions } from "./sessions.ts";
import type { StoreAnswer } from "./store-answer.ts";
import { type KeptAnswer, StoreReader, writeStore } from "./store-text.ts";
import { measurePair, Values } from "./values.ts";

/**
 * A replicated state machine (§2). The same commands in the same order give the same state and
 * answers on every server. It uses no clock, no randomness and no I/O, and never throws.
 */
export interface StateMachine<Answer> {
  /**
   * Applies the entry at `index`. Entries come once each, in the order of the log.
   *
   * @param command null for a leader's empty entry, which changes nothing
   * @returns the answer for the client; null for the empty entry
   */
  apply(index: Index, command: Command | null): Answer | null;
  /** Answers a read without a log entry (§8). It changes nothing. */
  query(query: string): Answer;
  /**
   * A snapshot: the state at the call, as pieces of a text for `restore` (§7). The server may take
   * the pieces later, while it applies further commands.
   */
  snapshot(): Iterable<string>;
  /** Replaces the state by that of a snapshot. Throws if the text is not a snapshot. */
  restore(snapshot: string): void;
  /** The whole state as one text. Equal states give equal texts. */
  describe(): string;
}

/** Limits of a key-value store. */
export interface StoreOptions {
  /**
   * The most sessions at the same time. A leader records its value with each new session, and all
   * servers obey that. With a host of your own, it must be the same on every server.
   */
  readonly maxSessions?: number;
}

/**
 * The most sessions that a store or a `SessionMachine` keeps, unless `maxSessions` is set. The one
 * that was unused for longest ends first.
 * @limit sessions
 */
export const DEFAULT_MAX_SESSIONS = 1000;

/**
 * A key-value store with client sessions, so that a repeated command runs once (§8, and section 6.3
 * of Ongaro's dissertation).
 *
 * A client registers with a secret, and gets the index of that entry as its session. A command
 * without the secret is rejected like one of an unknown session. So guessing the number is not
 * enough to displace a client's commands, or to make them look answered.
 *
 * The client numbers its commands, and may have several in flight. Each command says which answers
 * the client has received. The store keeps the later answers, and returns one again if its command
 * is repeated. If they are too long together, it drops the oldest, but still runs no command twice.
 *
 * At most `maxSessions` are kept. The session whose last command is oldest in the log is dropped
 * first, which is the same on every server. A command of a dropped session is rejected and never
 * run, because the store cannot know whether it has run before.
 */
export class KeyValueStore implements StateMachine<StoreAnswer> {
  readonly #values = new Values();
  #sessions: Sessions<KeptAnswer>;
  readonly #answered = new AnsweredKeys<KeptAnswer>(countCharacters);

  constructor(options?: StoreOptions);
  /**
   * @param answerBytes the share of the heap for the answers of sessions
   * @internal
   */
  constructor(options: StoreOptions, answerBytes: number);
  constructor(options: StoreOptions = {}, answerBytes?: number) {
    this.#sessions = new Sessions(options.maxSessions ?? DEFAULT_MAX_SESSIONS, answerBytes);
  }

  apply(index: Index, command: Command | null): StoreAnswer | null {
    if (command === null) return null;
    const decoded = decodeCommand(command);
    if (typeof decoded === "string") return { status: "malformed", reason: decoded };
    if ("type" in decoded) {
      this.#sessions.open(index, decoded.secret, readLimit(JSON.parse(command)));
      return { status: "registered", session: index };
    }
    return "session" in decoded ? this.#applyOnce(decoded) : this.#applySingle(decoded);
  }

  query(query: string): StoreAnswer {
    const decoded = decodeQuery(query);
    if (typeof decoded === "string") return { status: "malformed", reason: decoded };
    return { status: "done", value: this.#values.get(decoded.key) };
  }

  /**
   * The most memory that the keys and values take.
   *
   * @internal
   */
  get bytes(): number {
    return this.#values.bytes;
  }

  /**
   * By how much this command could raise `bytes`.
   *
   * @param isNext whether no other command runs before it
   * @internal
   */
  measureGrowth(command: Command, { isNext }: { readonly isNext: boolean }): number {
    const decoded = decodeCommand(command);
    if (typeof decoded === "string" || "type" in decoded) return 0;
    const { operation } = decoded;
    if (!("value" in operation) || this.#hasRun(decoded)) return 0;
    const { key, value } = operation;
    const present = this.#values.get(key);
    if (isNext && operation.type === "compareAndSet" && operation.expected !== present) return 0;
    return Math.max(0, measurePair(key, value) - measurePair(key, present));
  }

  #hasRun(command: SessionCommand | SingleCommand): boolean {
    if ("session" in command) return this.#sessions.hasRun(command.session, command.sequence);
    return command.once !== undefined && this.#answered.has(command.once);
  }

  describe(): string {
    const values = [...this.#values.list()].sort(([a], [b]) => (a < b ? -1 : 1));
    const answered = this.#answered.list();
    const keyed = answered.length === 0 ? {} : { answered };
    return JSON.stringify({ values, sessions: [...this.#sessions.list()], ...keyed }, (_, value) =>
      value instanceof LongValue ? recallText(value) : value,
    );
  }

  snapshot(): Iterable<string> {
    return writeStore(this.#values.freeze(), this.#sessions.list(), this.#answered.list());
  }

  restore(snapshot: string): void {
    const restoring = this.beginRestore();
    restoring.add(snapshot);
    restoring.end();
  }

  /** Restores a snapshot from parts that may end anywhere. The state changes only at `end`. */
  beginRestore(): { add(part: string): void; end(): void } {
    const reader = new StoreReader(this.#sessions.makeEmpty());
    return {
      add: (part) => reader.add(part),
      end: () => {
        reader.end();
        this.#values.restore(reader.values);
        this.#sessions = reader.sessions;
        this.#answered.restore(reader.answered);
      },
    };
  }

  #applySingle({ once, operation }: SingleCommand): StoreAnswer {
    if (once === undefined) return this.#run(operation);
    let fresh: StoreAnswer | undefined;
    const kept = this.#answered.runOnce(once, encodeCommand({ operation }), () => {
      fresh = this.#run(operation);
      return keepAnswer(fresh);
    });
    if (kept !== null) return fresh ?? recallAnswer(kept);
    return { status: "malformed", reason: "the idempotency key was used for another command" };
  }

  #applyOnce(command: SessionCommand): StoreAnswer {
    const session = this.#sessions.use(command.session, command.secret ?? null);
    if (session === null) return { status: "noSession" };
    const { sequence, lowestUnanswered = sequence, operation } = command;
    let fresh: StoreAnswer | undefined;
    const kept = session.runOnce(sequence, lowestUnanswered, () => {
      fresh = this.#run(operation);
      return keepAnswer(fresh);
    });
    if (typeof kept === "string") return { status: kept };
    if (fresh === undefined) return recallAnswer(kept);
    this.#sessions.limitAnswers();
    return fresh;
  }

  #run(operation: Operation): StoreAnswer {
    const { key } = operation;
    const value = this.#values.get(key);
    switch (operation.type) {
      case "get":
        break;
      case "put":
        this.#values.set(key, operation.value);
        break;
      case "delete":
        this.#values.set(key, null);
        break;
      case "compareAndSet":
        if (value !== operation.expected) return { status: "different", value };
        this.#values.set(key, operation.value);
        break;
    }
    return { status: "done", value };
  }
}

/** The answer in the form in which it is remembered. */
function keepAnswer(answer: StoreAnswer): KeptAnswer {
  if (!("value" in answer) || answer.value === null) return answer;
  const value = keepText(answer.value);
  return value instanceof LongValue ? { status: answer.status, value } : answer;
}

/** The answer that `keepAnswer` was given. */
function recallAnswer(kept: KeptAnswer): StoreAnswer {
  if (!("value" in kept && kept.value instanceof LongValue)) return kept as StoreAnswer;
  return { status: kept.status, value: recallText(kept.value) };
}
