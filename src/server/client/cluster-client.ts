import { type AnswerTo, answerTo, type Data, textOf } from "../bytes.ts";
import { checkServerName, keepValidOptions } from "../call-options.ts";
import { isFinal, LATEST, NO_BACKUP_BEGUN, type RequestKind } from "../codec/index.ts";
import { type ChangeOptions, carryOut } from "../members/carry-out.ts";
import type { ClusterMembers, MemberChange } from "../members/types.ts";
import type { ServerStatus } from "../running-server.ts";
import { isSessionCommand, NO_SESSIONS, RESERVED_FOR_SESSIONS } from "../session-commands.ts";
import { checkSettings, quoteValue, SettingError } from "../settings/settings.ts";
import { assertTlsBeyondLoopback, parseAddress } from "../transport/address.ts";
import { secureContextOf } from "../transport/tls.ts";
import { MAX_COMMAND_CHARACTERS } from "../transport/transport.ts";
import { unlessAborted } from "./abort.ts";
import { BackupCopies, BackupInterrupted } from "./backup-copies.ts";
import { ClientError, type ClientErrorCode, maybeExecuted, notExecuted } from "./client-error.ts";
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
import { pauseBeforeRetry } from "./retry-pause.ts";
import { Faults } from "./server-connection.ts";

/** The text of a request that needs only its kind. */
const NO_TEXT = "";

/** What ends a call early. */
interface Limits extends ReadOptions {
  /** A time of `performance.now()`, for a call that has begun earlier. */
  readonly deadline?: number;
}

/** The state of a request, which its retries share with the caller and with its abort. */
interface Progress {
  readonly deadline: number;
  /** It was sent, and its outcome is unknown, or not known yet. */
  mayHaveRun: boolean;
  isAborted: boolean;
  /** The server that was asked last. */
  server?: string;
}

/** No attempt begins with less time left: it would probably end with an unknown outcome. */
const MIN_ATTEMPT_MILLISECONDS = 100;

/** Redirects that are followed without a pause: two servers may each believe the other to lead. */
const QUICK_REDIRECTS = 2;

/**
 * A client of a cluster. It finds the leader and sends it commands and reads. If a server is gone,
 * does not lead or does not answer, it tries again. Many requests may run at the same time, on one
 * connection to each server.
 *
 * It knows nothing of the state machine: see StoreClient for the key-value store.
 */
export class ClusterClient {
  readonly #options: ClusterClientOptions;
  readonly #timeoutMilliseconds: number;
  readonly #attemptMilliseconds: number;
  readonly #servers: KnownServers;
  readonly #connections: Connections;
  readonly #backups = new BackupCopies((server, text, deadline = this.computeDeadline()) =>
    this.#askOne(server, "backup", text, deadline - performance.now()),
  );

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
    this.#servers = new KnownServers(addresses, first);
    this.#timeoutMilliseconds = options.timeoutMilliseconds ?? 10_000;
    this.#attemptMilliseconds = options.attemptMilliseconds ?? 2000;
    this.#connections = new Connections(options, this.#servers, this.#attemptMilliseconds);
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

  /**
   * The members, as the leader knows them. Rejects with a ClientError, also if the servers run a
   * release that does not know changes of members.
   */
  async members(options: ReadOptions = {}): Promise<ClusterMembers> {
    const limits = keepValidOptions("members", options);
    const { answer } = await this.#send("members", NO_TEXT, { ...limits, mayRepeat: true });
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
    this.#servers.learn(members.members);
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
    // Without a name, a repetition would make the new leader hand over too.
    const { answer } = await this.#send("handover", to ?? "", {
      ...keepValidOptions("transferLeadership", options),
      mayRepeat: to !== undefined,
    });
    const { refusal, leader } = JSON.parse(answer);
    if (refusal !== null) throw notExecuted("refused", refusal);
    return leader;
  }

  /** The status of one server. Rejects with a ClientError. */
  async status(server: string): Promise<ServerStatus> {
    const limit = Math.min(this.#attemptMilliseconds, this.#timeoutMilliseconds);
    return JSON.parse(await this.#askOne(server, "status", NO_TEXT, limit));
  }

  /**
   * A backup from the leader, with every write that was acknowledged before the call. With a `server`
   * it is a copy of what that one has applied: it needs no leader, and may lack acknowledged writes.
   * Rejects with a ClientError.
   */
  async backup(server?: string, options: ReadOptions = {}): Promise<ClusterBackup> {
    checkServerName(server);
    return await this.#call(keepValidOptions("backup", options), async (progress) =>
      server === undefined
        ? await this.#beginLatestBackup(progress)
        : { ...(await this.#backups.begin(server, progress.deadline)), copyOf: server },
    );
  }

  async #beginLatestBackup(progress: Progress): Promise<ClusterBackup> {
    const confirmed = await this.#sendWithRetries(
      "backup",
      LATEST,
      { mayRepeat: true },
      progress,
    ).catch((error) => {
      if (error instanceof ClientError && error.reason === NO_BACKUP_BEGUN) return { index: 0 };
      throw error;
    });
    // An earlier release returns no index. An ordinary read gives the same confirmation there.
    const { index } =
      confirmed.index > 0
        ? confirmed
        : await this.#sendWithRetries("read", NO_TEXT, { mayRepeat: true }, progress);
    const { server: leader = "" } = progress;
    const backup = await this.#backups.begin(leader, progress.deadline);
    // A server that has restarted since the confirmation may have applied less again.
    if (backup.index >= index) return backup;
    throw new BackupInterrupted(`${this.#nameOf(leader)} has restarted`);
  }

  /** Closes all connections. Pending requests are rejected. */
  close(): void {
    this.#connections.close();
  }

  /**
   * When a call that begins now must end, as a time of `performance.now()`.
   *
   * @internal
   */
  computeDeadline(): number {
    return performance.now() + this.#timeoutMilliseconds;
  }

  #send(kind: RequestKind, text: string, options: SendOptions & Limits): Promise<Executed> {
    const { mayRepeat = false } = options;
    return this.#call(options, (progress) =>
      this.#sendWithRetries(kind, text, { mayRepeat }, progress),
    );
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

  /** Tries one server after another, until the request has an outcome or times out. */
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  async #sendWithRetries(
    kind: RequestKind,
    text: string,
    { mayRepeat }: { mayRepeat: boolean },
    progress: Progress,
  ): Promise<Executed> {
    this.#requireSendable(text);
    const faults = new Faults();
    // Whether an earlier attempt had an unknown outcome. `progress.mayHaveRun` also counts the
    // attempt in flight, because an abort does not wait for its answer.
    let mayHaveRun = false;
    for (let pauses = 0, redirects = 0; ; ) {
      const left = progress.deadline - performance.now();
      if (progress.isAborted) throw failure("aborted", "the request was aborted", mayHaveRun);
      if (this.#connections.isClosed)
        throw new ClientError("closed", "the client was closed", mayHaveRun);
      if (left < Math.min(MIN_ATTEMPT_MILLISECONDS, this.#timeoutMilliseconds / 4))
        throw timeout(this.#timeoutMilliseconds, faults, mayHaveRun);
      const server = this.#servers.preferred;
      progress.server = server;
      progress.mayHaveRun = kind !== "read" && kind !== "backup";
      const answer = await this.#connections.ask(
        server,
        kind,
        text,
        Math.min(left, this.#attemptMilliseconds),
      );
      progress.mayHaveRun = mayHaveRun;
      if (answer.status === "executed") {
        return { index: answer.index, answer: answer.answer, wasRepeated: mayHaveRun };
      }
      const fault = faults.note(server, this.#nameOf(server), answer);
      switch (answer.status) {
        case "notLeader":
          // `continue` skips the pause at the end of the loop, and each `break` takes it.
          if (this.#servers.follow(server, answer) && ++redirects % (QUICK_REDIRECTS + 1) !== 0)
            continue;
          break;
        case "refused":
          if (answer.reason === NO_SESSIONS) throw failure("misdirected", NO_SESSIONS, mayHaveRun);
          if (isFinal(answer.reason)) throw failure("refused", answer.reason, mayHaveRun);
          this.#servers.preferOther(server);
          break;
        case "misdirected":
          if (faults.areAllMisdirected(this.#servers.ids))
            throw failure("misdirected", `${faults}`, mayHaveRun);
          this.#connections.avoid(server);
          break;
        case "unreachable":
          this.#connections.avoid(server);
          break;
        case "unknown":
        case "lost":
          if (answer.status === "lost") this.#connections.avoid(server);
          else this.#servers.preferOther(server);
          if (isFinal(answer.reason)) throw maybeExecuted("refused", answer.reason);
          // These change nothing, so they may always be sent again.
          if (kind === "read" || kind === "backup") break;
          mayHaveRun = true;
          progress.mayHaveRun = true;
          if (!mayRepeat) throw failure("unknown", fault, mayHaveRun);
      }
      await pauseBeforeRetry(pauses++, progress.deadline - performance.now());
    }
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

  /** Sends a request to one server, and only once. Rejects with a ClientError. */
  async #askOne(server: string, kind: RequestKind, text: string, limit: number): Promise<string> {
    const { ids } = this.#servers;
    if (!ids.includes(server)) {
      const reason = `this client knows no server with the name ${quoteValue(server)}, only ${ids.join(", ")}`;
      throw notExecuted("refused", reason);
    }
    const answer = await this.#connections.ask(server, kind, text, Math.max(1, limit));
    if (answer.status === "executed") return answer.answer;
    const reason = "reason" in answer ? answer.reason : answer.status;
    throw notExecuted("timeout", `${this.#nameOf(server)}: ${reason}`);
  }

  #nameOf(server: string): string {
    return `${server} (${this.#servers.addressOf(server)})`;
  }
}

function timeout(milliseconds: number, faults: Faults, mayHaveRun: boolean): ClientError {
  const cause = `${faults}` || "it waited for earlier requests of this client";
  const text = `no answer within ${milliseconds} ms: ${cause}`;
  return failure("timeout", text, mayHaveRun);
}

function failure(code: ClientErrorCode, reason: string, mayHaveRun: boolean): ClientError {
  const message = mayHaveRun ? `${reason}: it may have been executed, and may yet be` : reason;
  return new ClientError(code, message, mayHaveRun, reason);
}
