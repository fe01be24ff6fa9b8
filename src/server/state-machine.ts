import type { Command, Index } from "../core/index.ts";
import { DEFAULT_MAX_SESSIONS, KeyValueStore, type StoreOptions } from "../store/index.ts";
import { computeAnswerBytes } from "./heap-shares.ts";
import { checkSettings, POSITIVE_INTEGER, type SettingsOf } from "./settings/settings.ts";

/** The context of a command. */
export interface CommandContext {
  /**
   * When the leader accepted the command, in milliseconds since 1970: the same on every server. It
   * may be 0 if the state machine had no `timestamps` then. A new leader's clock may be behind that of
   * the previous leader.
   */
  readonly time: number;
  /** Whether this server may have applied the command before its last start. */
  readonly isReplayed: boolean;
}

/** The `maxSessions` of each part of a state machine that has sessions. */
export interface SessionLimits {
  readonly SessionMachine?: number;
  readonly KeyValueMachine?: number;
}

/**
 * A replicated state machine (§2). The same commands in the same order must give the same state and
 * answers on every server, so use no clock and no randomness. Return an answer for invalid commands
 * too; never throw. A method is done when it returns; for slow methods see `AsyncStateMachine`.
 *
 * If apply, snapshot or restore throws or returns something other than text, the server stops with
 * a StateMachineFault. Its state may differ from that of the others, and must not get into a
 * snapshot. The command stays in the log, so a corrected state machine continues from there. A
 * query that throws or returns something other than text is rejected. The server keeps running,
 * because a query changes nothing.
 *
 * The server makes only these calls, one at a time, and none after `stopped` has resolved to null:
 *
 * - `restore`: at a start from a snapshot, and when the leader sends one.
 * - `apply`: once for each command after that, in the order of the log.
 * - `query`: for a read.
 * - `snapshot`: when the log has grown by `limits.snapshotBytes`, and for `takeSnapshot`, a backup,
 *   the repair of a file, or a server that joins a log of a release before 0.8.0.
 * - `snapshot`, to notice a stub or a used state: before the log's first command, before and after a
 *   `restore`, and after commands until the result has differed once. It may throw there, or return
 *   nothing. Before the first command, a result of a wrong type stops the start. `isReusable` and
 *   `mayBeEmpty` together turn these calls off.
 * - `query` and `snapshot`, to find a hidden wrapper: see `snapshotWrappers`.
 */
export interface ReplicatedStateMachine {
  /**
   * Applies a committed command.
   *
   * @param isAwaited whether a client waits here for the answer: on most servers none does
   * @param context the server always passes it
   * @returns the answer for the client; it is ignored if `isAwaited` is false
   */
  apply(command: Command, index: Index, isAwaited: boolean, context?: CommandContext): string;
  /** True if commands need a time. The leader's value decides, and all servers get the same time. */
  readonly timestamps?: boolean;
  /** Answers a read without a log entry (§8). It changes nothing. */
  query(query: string): string;
  /**
   * The state at the call, as pieces of a text for `restore` (§7). The server takes all pieces
   * before any other call, so a generator may read the state itself, also in a transaction. Write
   * bytes as base64 or hex.
   */
  snapshot(): Iterable<string>;
  /**
   * True if `snapshot` returns the pieces of a copy. The server then takes them one by one while it applies
   * further commands, so a large state delays no heartbeat. `snapshot` itself must not be a generator then:
   * it would copy nothing before the first piece is taken.
   *
   * Several copies may be open at a time. The server reads each to its end, even if it no longer needs
   * it. Only the pieces of `server.backup()` are left to its caller. So do not set this for a cursor of
   * a database: see `cursorIsStable`.
   */
  readonly snapshotIsCopy?: boolean;
  /**
   * For an object of your own around a wrapper, also in another thread or process: the wrappers in it.
   * A server that lacks one of them then rejects this state machine's snapshots.
   *
   * If the log, a snapshot, a client or the leader has a wrapper that is not named here, the server
   * looks for it. It calls `snapshot`, also before `restore`, and may send the query `§session ?`.
   * A leader also looks if the log's first command could be base64.
   */
  readonly snapshotWrappers?: readonly ("SessionMachine" | "BytesMachine")[];
  /**
   * For an object of your own around a `SessionMachine` or a `KeyValueMachine`: copy this field from
   * it. Without it, a leader cannot record `maxSessions`, and each server uses its own.
   */
  readonly sessionLimits?: SessionLimits;
  /**
   * True lets a server replay the log into this object, whatever its snapshot shows. Set it only if
   * `apply` skips the indexes that it has had, or if each start has a cleared state.
   */
  readonly isReusable?: boolean;
  /**
   * True says that `snapshot` is no stub. Without it, a state that no command has ever changed
   * replaces no log, and gives no backup.
   */
  readonly mayBeEmpty?: boolean;
  /** Replaces the state by that of a snapshot. */
  restore(snapshot: string): void;
  /**
   * The same for a state of any size: it gets the text in parts that may end anywhere. If it is absent,
   * `restore` gets the whole text, which has at most 512 Mi characters.
   */
  restoreParts?(parts: AsyncIterable<string>): Promise<void>;
}

/**
 * A state machine whose methods may take long: `apply`, `snapshot` and `restore` may return a promise. No
 * other method is called until it settles, so commands stay in order. Reads wait too; heartbeats do not.
 *
 * A call and a waiting entry have a time limit: four election timeouts, and at least two seconds.
 * A call makes the server not ready after four election timeouts, even if that is sooner.
 *
 * - After half of it, the server does not take over the leadership, and lets others campaign first.
 * - After all of it, the server is not ready. A leader hands over if a server is healthy. Waiting
 *   queries and barriers then end. If calls return and no other voter is healthy, as after a
 *   burst of commands, the server stays ready.
 * - After a call of ten seconds, a server that no longer leads ends its commands with `unknown`.
 *
 * With a full backlog, a server still votes, but gets no entries. If no majority takes entries for
 * the time limit, the leader is not ready. It ends waiting commands with `unknown`, and rejects new
 * ones.
 *
 * A backlog is full at the largest of `limits.maxCharacters`, `limits.snapshotBytes` and the size
 * of a snapshot. During `restore` that is at least 256 MiB: raise `snapshotBytes` if more is
 * written meanwhile. With a trace it is at most 3 MiB. The entries of two more heartbeat intervals
 * may arrive. The limit doubles with your own transport.
 */
export interface AsyncStateMachine {
  apply(
    command: Command,
    index: Index,
    isAwaited: boolean,
    context: CommandContext,
  ): string | Promise<string>;
  readonly timestamps?: boolean;
  query(query: string): string;
  snapshot(): Iterable<string> | Promise<Iterable<string>>;
  readonly snapshotIsCopy?: boolean;
  readonly snapshotWrappers?: readonly ("SessionMachine" | "BytesMachine")[];
  readonly sessionLimits?: SessionLimits;
  readonly isReusable?: boolean;
  readonly mayBeEmpty?: boolean;
  /** The server waits if it returns a promise. */
  restore(snapshot: string): unknown;
  restoreParts?(parts: AsyncIterable<string>): Promise<void>;
}

/**
 * An AsyncStateMachine whose `snapshot` is an async generator, or returns a cursor or a stream. The
 * server reads all pieces into memory. Without `cursorIsStable` it makes no other call meanwhile,
 * also with `snapshotIsCopy`. Commands and reads then wait; heartbeats do not.
 */
export interface CursorStateMachine extends Omit<AsyncStateMachine, "snapshot"> {
  snapshot(): AsyncIterable<string> | Promise<AsyncIterable<string>>;
  /**
   * True if later commands do not change what the cursor gives, once it has given its first piece.
   * That holds for an iterator of LevelDB, or in a transaction with snapshot isolation. The server
   * then waits only for the first piece. It calls `apply` and `query` while it reads the rest.
   * At most one cursor is open: `snapshot` and `restore` wait for its end, also for a backup.
   *
   * The server ends the cursor early, by its method `return`, if it stops, if it has seen enough for a
   * check, or if the caller of the backup has given up. Inside a wrapper this field counts too, unless an object of your own awaits the wrapper's `snapshot`.
   */
  readonly cursorIsStable?: boolean;
}

/** A state machine, with or without async methods: every ReplicatedStateMachine is one. */
export type AnyStateMachine = AsyncStateMachine;

/** What a server runs. */
export type ServedMachine = AnyStateMachine | CursorStateMachine;

/** Limits of the key-value store of a server. */
export interface KeyValueOptions extends StoreOptions {
  /**
   * The most memory for keys and values. A key counts with 100 bytes, and each character with two.
   * A leader rejects a write that would pass it. By default it is about a quarter of Node's heap.
   */
  readonly maxStoreBytes?: number;
}

const SETTINGS: SettingsOf<KeyValueOptions> = {
  maxSessions: POSITIVE_INTEGER,
  maxStoreBytes: POSITIVE_INTEGER,
};

/**
 * What a leader needs to keep a store within its limit.
 *
 * @internal
 */
export interface StoreRoom {
  readonly store: Pick<KeyValueStore, "bytes" | "measureGrowth">;
  readonly maxBytes: number | undefined;
}

/** The key-value store of `lockstep serve`, with its answers as JSON. */
export class KeyValueMachine implements ReplicatedStateMachine {
  readonly snapshotIsCopy = true;
  readonly mayBeEmpty: boolean = true;
  readonly sessionLimits: SessionLimits;
  /** @internal */
  readonly room: StoreRoom;
  readonly #store: KeyValueStore;

  /** Throws a SettingError for invalid options. */
  constructor(options: KeyValueOptions = {}) {
    checkSettings(SETTINGS, options);
    this.#store = new KeyValueStore(options, computeAnswerBytes());
    this.room = { store: this.#store, maxBytes: options.maxStoreBytes };
    this.sessionLimits = { KeyValueMachine: options.maxSessions ?? DEFAULT_MAX_SESSIONS };
  }

  apply(command: Command, index: Index, isAwaited: boolean): string {
    const answer = this.#store.apply(index, command);
    return isAwaited ? JSON.stringify(answer) : "";
  }

  query(query: string): string {
    return JSON.stringify(this.#store.query(query));
  }

  snapshot(): Iterable<string> {
    return this.#store.snapshot();
  }

  restore(snapshot: string): void {
    this.#store.restore(snapshot);
  }

  async restoreParts(parts: AsyncIterable<string>): Promise<void> {
    // A subclass may override only `restore`. Its method must still be called.
    if (this.restore !== KeyValueMachine.prototype.restore) {
      let whole = "";
      for await (const part of parts) whole += part;
      this.restore(whole);
      return;
    }
    const restoring = this.#store.beginRestore();
    for await (const part of parts) restoring.add(part);
    restoring.end();
  }
}
