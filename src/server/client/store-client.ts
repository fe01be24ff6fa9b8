import type { Index } from "../../core/index.ts";
import {
  encodeCommand,
  encodeQuery,
  MAX_UNDER_WAY,
  type Operation,
  type StoreAnswer,
} from "../../store/index.ts";
import type { ChangeOptions } from "../members/carry-out.ts";
import type { ClusterMembers, MemberChange } from "../members/types.ts";
import type { ServerStatus } from "../running-server.ts";
import {
  checkSettings,
  isObject,
  positiveIntegerUpTo,
  quoteValue,
  type SettingsOf,
} from "../settings/settings.ts";
import { answerForgotten, ClientError, notExecuted } from "./client-error.ts";
import {
  CLUSTER_SETTINGS,
  type ClusterBackup,
  type ClusterClientOptions,
  type ReadOptions,
} from "./client-options.ts";
import { ClusterClient } from "./cluster-client.ts";
import { CommandSessions } from "./command-sessions.ts";

/** The options of a client of the key-value store. */
export interface StoreClientOptions extends ClusterClientOptions {
  /** The most commands that run at the same time, up to MAX_UNDER_WAY. Others wait. */
  readonly maxUnderWay?: number;
}

/** The result of a compareAndSet. */
export interface CompareAndSetResult {
  /** Whether the key had the expected value and was set. */
  readonly isSet: boolean;
  /** The previous value. */
  readonly value: string | null;
}

/** The result of an operation, and the index of its entry. */
export interface ExecutedOperation {
  readonly answer: StoreAnswer;
  readonly index: Index;
}

type Done = Extract<StoreAnswer, { readonly value: string | null }>;

const DEFAULT_MAX_IN_FLIGHT = 64;

const STORE_SETTINGS: SettingsOf<StoreClientOptions> = {
  ...CLUSTER_SETTINGS,
  maxUnderWay: positiveIntegerUpTo(MAX_UNDER_WAY),
};

/**
 * A client of the replicated key-value store. Every command runs once, however often it is sent,
 * because the store knows its number in a session (§8). Commands that do not wait for one another
 * run at the same time, in any order. Reads are linearizable.
 *
 * Every method rejects with a ClientError, which says whether the command may have been executed.
 */
export class StoreClient {
  readonly #cluster: ClusterClient;
  readonly #sessions: CommandSessions<StoreAnswer>;

  /** Does not connect yet. Throws a SettingError for invalid options. */
  constructor(options: StoreClientOptions) {
    checkSettings(STORE_SETTINGS, options);
    const { maxUnderWay = DEFAULT_MAX_IN_FLIGHT, ...clusterOptions } = options;
    this.#cluster = new ClusterClient(clusterOptions);
    this.#sessions = new CommandSessions(this.#cluster, maxUnderWay, {
      register: (secret) => encodeCommand({ type: "register", secret }),
      answerOf: storeAnswerOf,
      errorOf,
    });
  }

  /** The value of the key; null if it has none. */
  async get(key: string): Promise<string | null> {
    const answer = await this.#cluster.read(encodeQuery({ type: "get", key }));
    return doneOf(storeAnswerOf(answer, { wasCommand: false })).value;
  }

  /** Sets the key. @returns what it held before */
  async put(key: string, value: string): Promise<string | null> {
    return doneOf((await this.#run({ type: "put", key, value })).answer).value;
  }

  /** Removes the value of the key. @returns the previous value */
  async delete(key: string): Promise<string | null> {
    return doneOf((await this.#run({ type: "delete", key })).answer).value;
  }

  /** Sets the key if its value is `expected`; null means no value. */
  async compareAndSet(
    key: string,
    expected: string | null,
    value: string,
  ): Promise<CompareAndSetResult> {
    const { answer: found } = await this.#run({ type: "compareAndSet", key, expected, value });
    const answer = doneOf(found);
    return { isSet: answer.status === "done", value: answer.value };
  }

  /** Executes an operation as a command of the session, with an entry in the log; also a get. */
  execute(operation: Operation): Promise<ExecutedOperation> {
    return this.#run(operation);
  }

  /** The status of one server. */
  status(server: string): Promise<ServerStatus> {
    return this.#cluster.status(server);
  }

  /** The members, as the leader knows them. */
  members(options: ReadOptions = {}): Promise<ClusterMembers> {
    return this.#cluster.members(options);
  }

  /** Transfers leadership: see `ClusterClient.transferLeadership`. */
  transferLeadership(to?: string, options: ReadOptions = {}): Promise<string> {
    return this.#cluster.transferLeadership(to, options);
  }

  /** Changes the members: see `ClusterClient.changeMembers`. */
  changeMembers(change: MemberChange, options: ChangeOptions = {}): Promise<ClusterMembers> {
    return this.#cluster.changeMembers(change, options);
  }

  /** The store's state and sessions, as `ClusterClient.backup` gives them. */
  backup(server?: string, options: ReadOptions = {}): Promise<ClusterBackup> {
    return this.#cluster.backup(server, options);
  }

  close(): void {
    this.#cluster.close();
  }

  /**
   * Like `close`, with the reason that the open requests get.
   *
   * @internal
   */
  closeBecause(reason: string): void {
    this.#cluster.closeBecause(reason);
  }

  #run(operation: Operation): Promise<ExecutedOperation> {
    return this.#sessions.run((numbered) => encodeCommand({ ...numbered, operation }));
  }
}

function doneOf(answer: StoreAnswer): Done {
  if (answer.status === "done" || answer.status === "different") return answer;
  throw errorOf(answer);
}

function errorOf(answer: StoreAnswer): ClientError {
  if (answer.status === "answerForgotten") return answerForgotten();
  const reason = answer.status === "malformed" ? answer.reason : answer.status;
  return notExecuted("refused", `the store rejects it: ${reason}`);
}

/** All statuses of the store's answers. The type makes sure that none is missing. */
const STATUSES: Readonly<Record<StoreAnswer["status"], true>> = {
  registered: true,
  done: true,
  different: true,
  noSession: true,
  superseded: true,
  answerForgotten: true,
  tooManyUnderWay: true,
  malformed: true,
};

/**
 * Parses an answer of the store.
 *
 * @param wasCommand whether the state machine has executed a command of the caller for this answer
 * @throws ClientError if this is not a store's answer: the cluster runs another state machine
 */
export function storeAnswerOf(text: string, { wasCommand }: { wasCommand: boolean }): StoreAnswer {
  const answer = parsed(text);
  if (isStoreAnswer(answer)) return answer;
  throw new ClientError(
    "misdirected",
    `the cluster does not run the key-value store: its state machine answered ${quoteValue(text)}. Use a ClusterClient, or name another cluster`,
    wasCommand,
  );
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

function isStoreAnswer(answer: unknown): answer is StoreAnswer {
  return isObject(answer) && Object.hasOwn(STATUSES, String(answer.status));
}
