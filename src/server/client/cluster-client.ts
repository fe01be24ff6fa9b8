import { type AnswerTo, answerTo, type Data, textOf } from "../bytes.ts";
import { checkServerName } from "../call-options.ts";
import type { RequestKind } from "../codec/index.ts";
import { type ChangeOptions, carryOut } from "../members/carry-out.ts";
import type { ClusterMembers, MemberChange } from "../members/types.ts";
import type { ServerStatus } from "../running-server.ts";
import { isSessionCommand, RESERVED_FOR_SESSIONS } from "../session-commands.ts";
import { checkSettings, quoteValue, SettingError } from "../settings/settings.ts";
import { assertTlsBeyondLoopback, parseAddress } from "../transport/address.ts";
import { secureContextOf } from "../transport/tls.ts";
import { MAX_COMMAND_CHARACTERS } from "../transport/transport.ts";
import { unlessAborted } from "./abort.ts";
import { Attempts, type Progress, type Routes } from "./attempts.ts";
import { BackupCopies } from "./backup-copies.ts";
import { type ClientError, failure, maybeExecuted, notExecuted } from "./client-error.ts";
import {
  CLUSTER_SETTINGS,
  type ClusterBackup,
  type ClusterClientOptions,
  type Executed,
  READ_SETTINGS,
  type ReadOptions,
  SEND_SETTINGS,
  type SendOptions,
} from "./client-options.ts";
import { Connections } from "./connections.ts";
import { KnownServers } from "./known-servers.ts";

/** The text of a request that needs only its kind. */
const NO_TEXT = "";

/** What ends a call early. */
interface Limits extends ReadOptions {
  /** A time of `performance.now()`, for a call that has begun earlier. */
  readonly deadline?: number;
}

/**
 * A client of a cluster. It finds the leader and sends it commands and reads. If a server is gone,
 * does not lead or is silent, it tries again. It waits for a leader that is only slow. Many requests may run at the same time, on one
 * connection to each server.
 *
 * It knows nothing of the state machine: see StoreClient for the key-value store.
 */
export class ClusterClient {
  readonly #options: ClusterClientOptions;
  readonly #routes: Routes;
  readonly #backups: BackupCopies;

  /** Does not connect yet. Throws a SettingError for invalid options. */
  constructor(options: ClusterClientOptions) {
    checkSettings(CLUSTER_SETTINGS, options);
    const addresses = new Map(Object.entries(options.servers));
    const [first] = addresses.keys();
    if (first === undefined) throw new SettingError("no server is named: give at least one.");
    const { tls = null } = options;
    for (const address of addresses.values()) {
      assertTlsBeyondLoopback(parseAddress(address), tls !== null);
    }
    // Rejects invalid TLS options now. Later they would look like servers that do not answer.
    if (tls !== null) secureContextOf(tls);
    this.#options = options;
    const { timeoutMilliseconds = 10_000, attemptMilliseconds = 2000 } = options;
    const servers = new KnownServers(addresses, first);
    const connections = new Connections(options, servers, attemptMilliseconds);
    this.#routes = { servers, connections, timeoutMilliseconds, attemptMilliseconds };
    this.#backups = new BackupCopies(this.#routes);
  }

  /**
   * Executes a command. Rejects with a ClientError, which says whether the command may have been
   * executed. Without `mayRepeat` it rejects as soon as one attempt has an unknown outcome. For
   * wrong options it rejects with a SettingError and sends nothing.
   */
  async propose<Sent extends Data>(
    command: Sent,
    options: SendOptions = {},
  ): Promise<Executed<AnswerTo<Sent>>> {
    checkSettings(SEND_SETTINGS, options);
    if (isSessionCommand(command)) throw notExecuted("refused", RESERVED_FOR_SESSIONS);
    const executed = await this.#send("propose", textOf(command), options);
    return { ...executed, answer: answerTo(command, executed.answer) };
  }

  /**
   * For the clients with sessions, whose commands may always be repeated.
   *
   * @internal
   */
  proposeInSession(command: string, options: Limits = {}): Promise<Executed> {
    return this.#send("propose", command, { ...options, mayRepeat: true });
  }

  /** A linearizable read without an entry in the log (§8). Rejects with a ClientError. */
  async read<Sent extends Data>(query: Sent, options: ReadOptions = {}): Promise<AnswerTo<Sent>> {
    checkSettings(READ_SETTINGS, options);
    const { answer } = await this.#send("read", textOf(query), options);
    return answerTo(query, answer);
  }

  /** The members, as the leader knows them. Rejects with a ClientError. */
  async members(options: ReadOptions = {}): Promise<ClusterMembers> {
    checkSettings(READ_SETTINGS, options);
    const { answer } = await this.#send("members", NO_TEXT, { ...options, mayRepeat: true });
    return JSON.parse(answer);
  }

  /**
   * Changes the members and waits until this is done. To continue a change that was interrupted,
   * ask for it again. Rejects with a MembersError if the change is impossible or makes no progress,
   * and with a ClientError if no leader answers.
   */
  async changeMembers(change: MemberChange, options: ChangeOptions = {}): Promise<ClusterMembers> {
    const members = await carryOut(
      change,
      {
        members: (signal) => this.members({ signal }),
        step: async (step, signal) => {
          const { answer } = await this.#send("members", JSON.stringify(step), {
            signal,
            mayRepeat: true,
          });
          return JSON.parse(answer);
        },
      },
      options,
    ).catch((error) => {
      throw error?.name === "AbortError" ? maybeExecuted("aborted", error.message) : error;
    });
    this.#routes.servers.learn(members.members);
    return members;
  }

  /**
   * Transfers leadership to a voter, or to any, and waits until another server leads. Rejects with a
   * ClientError, also if no voter takes over.
   *
   * @returns the new leader
   */
  async transferLeadership(to?: string, options: ReadOptions = {}): Promise<string> {
    checkServerName(to);
    checkSettings(READ_SETTINGS, options);
    // Without a name, a repetition would make the new leader hand over too.
    const { answer } = await this.#send("handover", to ?? "", {
      ...options,
      mayRepeat: to !== undefined,
    });
    const { refusal, leader } = JSON.parse(answer);
    if (refusal !== null) throw notExecuted("refused", refusal);
    return leader;
  }

  /** The status of one server. Rejects with a ClientError. */
  async status(server: string): Promise<ServerStatus> {
    this.#requireKnown(server);
    const { servers, connections, attemptMilliseconds, timeoutMilliseconds } = this.#routes;
    const limit = Math.min(attemptMilliseconds, timeoutMilliseconds);
    const answer = await connections.ask(server, "status", NO_TEXT, limit);
    if (answer.status === "executed") return JSON.parse(answer.answer);
    const reason = "reason" in answer ? answer.reason : answer.status;
    throw notExecuted("timeout", `${servers.describe(server)}: ${reason}`);
  }

  /**
   * A backup from the leader, with every write that was acknowledged before the call. With a `server`
   * it is a copy of what that one has applied: it needs no leader, and may lack acknowledged writes.
   * Its time limit starts again with each piece that a cursor of the state machine gives.
   * Rejects with a ClientError.
   */
  async backup(server?: string, options: ReadOptions = {}): Promise<ClusterBackup> {
    checkServerName(server);
    checkSettings(READ_SETTINGS, options);
    if (server !== undefined) this.#requireKnown(server);
    return await this.#call(options, async (progress) => {
      if (server === undefined) return await this.#backups.beginLatest(progress, options);
      return { ...(await this.#backups.begin(server, progress, options)), copyOf: server };
    });
  }

  /** Closes all connections. Pending requests are rejected. */
  close(): void {
    this.#routes.connections.close();
  }

  /**
   * Like `close`, with the reason that the open requests get.
   *
   * @internal
   */
  closeBecause(reason: string): void {
    this.#routes.connections.close(reason);
  }

  /**
   * When a call that begins now must end, as a time of `performance.now()`.
   *
   * @internal
   */
  computeDeadline(): number {
    return performance.now() + this.#routes.timeoutMilliseconds;
  }

  #send(kind: RequestKind, text: string, options: SendOptions & Limits): Promise<Executed> {
    const { mayRepeat = false } = options;
    return this.#call(options, async (progress) => {
      this.#requireSendable(text);
      return await new Attempts(this.#routes, { kind, text, mayRepeat }, progress).run();
    });
  }

  /** All requests of one call share its deadline and its signal. */
  #call<Result>(limits: Limits, run: (progress: Progress) => Promise<Result>): Promise<Result> {
    const { signal, deadline = this.computeDeadline() } = limits;
    const progress: Progress = { deadline, mayHaveRun: false, isAborted: false };
    if (signal === undefined) return run(progress);
    const abort = (): ClientError => {
      progress.isAborted = true;
      return failure("aborted", "the request was aborted", progress.mayHaveRun);
    };
    if (signal.aborted) return Promise.reject(abort());
    return unlessAborted(signal, run(progress), abort);
  }

  /** Rejects an invalid or overlong text here, instead of sending it to every server in vain. */
  #requireSendable(text: string): void {
    const max = this.#options.maxCommandCharacters ?? MAX_COMMAND_CHARACTERS;
    if (typeof text === "string" && text.length <= max) return;
    const fault =
      typeof text !== "string"
        ? `it is ${quoteValue(text)}, and a text is expected`
        : `it has ${text.length} characters, and the servers take ${max} at the most`;
    throw notExecuted("refused", fault);
  }

  #requireKnown(server: string): void {
    const { ids } = this.#routes.servers;
    if (ids.includes(server)) return;
    const reason = `this client knows no server with the name ${quoteValue(server)}, only ${ids.join(", ")}`;
    throw notExecuted("refused", reason);
  }
}
