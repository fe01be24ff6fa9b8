import type { Command, Index, ServerId } from "../core/index.ts";
import { codeOf } from "../support/system-error.ts";
import { type AnswerTo, type Data, outcomeFor, textOf } from "./bytes.ts";
import { type CallOptions, checkServerName, outcomeOf, resultOf } from "./call-options.ts";
import { READ_SETTINGS } from "./client/client-options.ts";
import type { ClientEndpoints } from "./endpoints/client-endpoints.ts";
import type { Backup } from "./host/backup.ts";
import type { Host } from "./host/host.ts";
import { notVerified } from "./host/last-repair.ts";
import { unlessDiskStalls } from "./host/stalled-stop.ts";
import { type ChangeOptions, carryOut, leaderAccess } from "./members/carry-out.ts";
import type { ClusterMembers, MemberChange } from "./members/types.ts";
import { ExpiryWatch } from "./monitoring/expiry-watch.ts";
import { HeapWatch } from "./monitoring/heap-watch.ts";
import type { Log } from "./monitoring/log.ts";
import type { Metric } from "./monitoring/metrics.ts";
import { serverMetrics } from "./monitoring/server-metrics.ts";
import type { Outcome, RunningServer, ServerEvent, ServerStatus } from "./running-server.ts";
import { isSessionCommand, RESERVED_FOR_SESSIONS } from "./session-commands.ts";
import type { TlsOptions } from "./settings/options.ts";
import { BOOLEAN, checkSettings, SettingError } from "./settings/settings.ts";
import type { FolderLock } from "./storage/folder-lock.ts";
import type { FolderWatch } from "./storage/folder-watch.ts";
import { FileLost, type Storage } from "./storage/storage.ts";
import { earliest, type TimedFiles } from "./storage/timed-files.ts";
import type { TraceLog } from "./trace/trace-log.ts";
import type { RenewableTls } from "./transport/renewable-tls.ts";
import { TcpTransport } from "./transport/tcp.ts";
import type { Transport } from "./transport/transport.ts";
import { type Stop, type WaitOptions, waitForLeader } from "./wait-for-leader.ts";

interface Parts {
  readonly host: Host;
  readonly transport: Transport;
  readonly endpoints: ClientEndpoints;
  readonly storage: Storage;
  readonly files: TimedFiles;
  readonly trace: TraceLog | null;
  readonly lock: FolderLock;
  readonly folderWatch: FolderWatch;
  readonly log: Log;
  readonly tls: RenewableTls | null;
  readonly folder: string;
  onEvent(event: ServerEvent): void;
}

/** How long a stopping server waits for the commands that it has accepted. */
const STOP_TIMEOUT_MS = 1000;

/** A server that runs in this process: see `startServer`. */
export class NodeServer implements RunningServer {
  /** Resolves when the server has stopped: to null after a clean `stop()`, otherwise to the error. */
  readonly stopped: Promise<Error | null>;
  readonly #parts: Parts;
  readonly #heap = new HeapWatch();
  readonly #expiry: ExpiryWatch | null;
  readonly #stopping = Promise.withResolvers<Error | null>();
  #ending: Promise<void> | null = null;
  /** Null while the server runs. */
  #stop: Stop | null = null;

  private constructor(parts: Parts) {
    this.#parts = parts;
    const { tls, log } = parts;
    this.#expiry = tls === null ? null : new ExpiryWatch(() => tls.expiresAt, log);
    this.stopped = this.#stopping.promise;
  }

  /**
   * For `startServer`. It is left out of the published types, because it would pull in every part
   * of a server, and types of Node that a program may not have.
   *
   * @internal
   */
  static of(parts: Parts): NodeServer {
    return new NodeServer(parts);
  }

  /**
   * Waits until this server knows the leader, and returns its id. The leader may change at any
   * time; `execute` then says so. Rejects with NoLeader after the time limit, or if the server
   * stops.
   */
  waitForLeader(options: WaitOptions = {}): Promise<ServerId> {
    const status = (): ServerStatus => this.status();
    return waitForLeader({ status, stop: () => this.#stop }, options);
  }

  /**
   * Executes a command if this server leads. It never rejects: the outcome says what happened. If the
   * signal aborts while the command waits, the outcome is `unknown`.
   *
   * Any text arrives unchanged, even half of a surrogate pair. But only a SessionClient may send
   * one that begins with `§members `, or with `§session ` and that client's JSON.
   */
  execute<Sent extends Data>(
    command: Sent,
    options?: CallOptions,
  ): Promise<Outcome<AnswerTo<Sent>>> {
    const outcome = outcomeOf((done) => this.propose(textOf(command), done), options, "unknown");
    return outcome.then((result) => outcomeFor(command, result));
  }

  /**
   * A linearizable read without a log entry (§8), if this server leads. An aborted read gets the
   * status `refused`.
   */
  query<Sent extends Data>(query: Sent, options?: CallOptions): Promise<Outcome<AnswerTo<Sent>>> {
    const outcome = outcomeOf((done) => this.read(textOf(query), done), options, "refused");
    return outcome.then((result) => outcomeFor(query, result));
  }

  /**
   * Waits until the state machine of this leader has all that any leader has committed, and all
   * commands that this one had accepted before the call. The outcome is that of a query, with an
   * empty answer.
   */
  barrier(options?: CallOptions): Promise<Outcome> {
    return outcomeOf((done) => this.#parts.host.barrier(done), options, "refused");
  }

  /**
   * Replaces the log with a snapshot of all that this server has applied. It need not lead. Rejects
   * if the snapshot cannot be written, or the server stops. A leader first lets followers catch up.
   *
   * @returns the last index in the snapshot, once that is durable; 0 if nothing was applied yet
   */
  takeSnapshot(options: CallOptions = {}): Promise<Index> {
    return resultOf(() => this.#parts.host.takeSnapshot(options.signal), options);
  }

  /** As `execute`, with a callback. If that throws, the server stops. The same holds for `read`. */
  propose(command: Command, done: (outcome: Outcome) => void): void {
    if (isSessionCommand(command)) done({ status: "refused", reason: RESERVED_FOR_SESSIONS });
    else this.#parts.host.propose(command, done);
  }

  read(query: string, done: (outcome: Outcome) => void): void {
    this.#parts.host.read(query, done);
  }

  status(): ServerStatus {
    return this.#parts.host.status();
  }

  /** The members, as this server knows them. The leader also knows the progress of each. */
  members(): ClusterMembers {
    return this.#parts.host.members();
  }

  /**
   * Changes the members if this server leads, and waits until this is done. Rejects with a
   * MembersError if it does not lead, or if the change is impossible or makes no progress.
   */
  changeMembers(change: MemberChange, options: ChangeOptions = {}): Promise<ClusterMembers> {
    const { host } = this.#parts;
    return carryOut(change, leaderAccess(host), options);
  }

  /**
   * Transfers the leadership of this server to a voter, or to any, and waits until that server
   * leads. Otherwise it rejects with a NoSuccessor, which names the cause.
   *
   * It waits two election timeouts for a successor to become ready, and serves commands meanwhile.
   * While one successor is being asked, a transfer to another waits. It begins if the first fails.
   *
   * @returns the new leader
   */
  async transferLeadership(to?: ServerId, options: CallOptions = {}): Promise<ServerId> {
    checkServerName(to);
    const answer = await resultOf(() => this.#parts.host.handOver(to ?? null), options);
    if (answer.refusal === null) return answer.leader;
    throw new NoSuccessor(answer.refusal);
  }

  /**
   * A backup with every write that was acknowledged before the call. Rejects unless this server leads.
   * With `latest: false` it is a copy of what this server has applied, which may lack such writes.
   */
  async backup(options: CallOptions & { readonly latest?: boolean } = {}): Promise<Backup> {
    checkSettings({ ...READ_SETTINGS, latest: BOOLEAN }, options);
    const { host } = this.#parts;
    const { latest = true, ...limits } = options;
    const take = async (): Promise<Backup> => {
      if (!latest) return await host.backup(limits);
      if ((await host.confirmLatest()).status !== "executed") {
        throw new Error(
          `server ${this.status().id} cannot confirm that it leads: ask the leader. For a copy that may lack acknowledged writes, give { latest: false }`,
        );
      }
      const { copyOf: _, ...whole } = await host.backup(limits);
      return whole;
    };
    return await resultOf(take, limits);
  }

  /** The address that it listens on for servers and clients; null if it does not use TCP. */
  get address(): string | null {
    const { transport } = this.#parts;
    return transport instanceof TcpTransport ? transport.address : null;
  }

  /** The address of its HTTP API; null if there is none. */
  get httpAddress(): string | null {
    return this.#parts.endpoints.httpAddress;
  }

  /** The separate address of the health routes; null if there is none. */
  get healthAddress(): string | null {
    return this.#parts.endpoints.healthAddress;
  }

  /**
   * Uses another certificate for new connections. Open connections stay, unless their authority is no
   * longer in `tls.authority`.
   *
   * @throws SettingError if it cannot be used, or the server runs without TLS; nothing changes then
   */
  renewCertificate(tls: TlsOptions): void {
    const { tls: current, log } = this.#parts;
    if (current === null) throw new SettingError("this server was started without TLS.");
    current.renew(tls);
    log("info", "certificate renewed", { expires: new Date(current.expiresAt).toISOString() });
  }

  /** Its metrics, as `/metrics` has them. */
  metrics(): readonly Metric[] {
    const { host, storage, trace, transport, endpoints } = this.#parts;
    return serverMetrics({
      host,
      storage,
      trace,
      transport: transport instanceof TcpTransport ? transport.counters() : null,
      clients: endpoints.clientCounters(),
      rejectedOverHttp: endpoints.rejectedOverHttp,
      alive: this.#heap.alive,
      folder: this.#parts.folder,
      certificateExpiresAt: this.#parts.tls?.expiresAt ?? null,
    });
  }

  /**
   * Transfers its leadership, accepts no more commands, answers the accepted ones, and stops. That
   * takes at most a second. Its clients then get up to a second to read their answers and leave.
   *
   * May be called again. It verifies its files, writes a lost snapshot again, and waits up to ten seconds
   * for a call of the state machine, or for one write. If any of this fails, `stopped` has the error.
   *
   * The folder stays locked until that call or write ends.
   */
  async stop(): Promise<void> {
    await this.#end(null, STOP_TIMEOUT_MS);
  }

  /** Stops because of a fatal error. */
  async fail(cause: Error): Promise<void> {
    // Any call may be the first to notice a missing file, and the advice is always the same.
    const isLost = codeOf(cause) === "ENOENT";
    const error = isLost
      ? new FileLost(this.#parts.folder, `lost a file (${cause.message})`)
      : cause;
    this.#parts.log("error", "the server stops because of an error", { reason: error.message });
    await this.#end(error, 0);
  }

  /** Only the first call closes the parts. `error` is null for a clean stop. */
  #end(error: Error | null, timeoutMs: number): Promise<void> {
    // The first error counts, also if it comes during a `stop()`.
    this.#stop = { error: this.#stop?.error ?? error };
    this.#ending ??= this.#closeAndReport(error, timeoutMs);
    return this.#ending;
  }

  async #closeAndReport(error: Error | null, timeoutMs: number): Promise<void> {
    const { host, transport, endpoints, files, log, onEvent } = this.#parts;
    const stall = await unlessDiskStalls(this.#close(error, timeoutMs), () =>
      earliest([host.waitsForDiskSince, files.busySince()]),
    );
    if (stall !== null) {
      // The rest of `#close` follows whenever the disk answers.
      host.giveUpStop();
      void this.fail(stall);
      await ignoreErrors(() => endpoints.close());
      // This closes the connections at once, but may wait for the write of a snapshot.
      void ignoreErrors(() => transport.close());
    }
    this.#heap.close();
    this.#expiry?.close();
    const failure = this.#stop?.error ?? null;
    if (failure === null) log("info", "stopped");
    this.#stopping.resolve(failure);
    // Not awaited: an async listener may itself wait for `stop()`.
    void ignoreErrors(async () => onEvent({ type: "stopped", error: failure }));
  }

  /**
   * Stops the host before it closes what the host uses. The lock goes last, so that no other server
   * starts on a folder that is still in use. `fail` is not awaited here, because it waits for this
   * method.
   */
  async #close(error: Error | null, timeoutMs: number): Promise<void> {
    const { host, transport, endpoints, storage, trace, lock, folderWatch } = this.#parts;
    await host.stop(timeoutMs, error === null ? () => folderWatch.checkNow() : undefined);
    // The peers must not take this server for a voter while it waits for its clients.
    if (transport instanceof TcpTransport) void ignoreErrors(() => transport.leavePeers());
    if (error === null) await ignoreErrors(() => endpoints.drain());
    await ignoreErrors(() => endpoints.close());
    await ignoreErrors(() => transport.close());
    await folderWatch.close();
    if (!this.#stop?.error) {
      await storage.verifyAtStop?.().catch((damage: Error) => void this.fail(notVerified(damage)));
    }
    await ignoreErrors(() => storage.close());
    await ignoreErrors(async () => trace?.close());
    const hang = await host.freeAfterLastCall(() => ignoreErrors(() => lock.release()));
    if (hang !== null) void this.fail(hang);
  }
}

/** An error during shutdown does not matter: everything important is already durable. */
async function ignoreErrors(act: () => Promise<unknown>): Promise<void> {
  await act().catch(() => {});
}

/** A transfer of leadership failed. The message says why. */
export class NoSuccessor extends Error {
  constructor(message: string) {
    super(message);
    this.name = "NoSuccessor";
  }
}
