import type { Index } from "../../core/index.ts";
import { readOnce } from "../backup/read-once.ts";
import { BEGIN_AGAIN, BEGIN_BACKUP, isFinal, LATEST, WITH_PIECES } from "../codec/client.ts";
import { MAX_TIMER_MILLISECONDS, within } from "./abort.ts";
import { Attempts, type Progress, type Routes } from "./attempts.ts";
import { ClientError, notExecuted } from "./client-error.ts";
import type { ClusterBackup, ReadOptions } from "./client-options.ts";
import type { NoConnection } from "./faults.ts";
import { type Answer, ServerConnection } from "./server-connection.ts";

/** How often, in one time limit, a client asks whether the cursor has given a piece. */
const LOOKS_PER_LIMIT = 20;

const REPLACED = "this client began another backup: read one to its end before the next";

/**
 * The server that gave a backup has stopped, or does not answer. A new backup may succeed.
 *
 * @internal
 */
export class BackupInterrupted extends ClientError {
  /** @param hasAdvice whether the reason already says what to do */
  constructor(reason: string, { hasAdvice = false } = {}) {
    const mayHaveBeenExecuted = false;
    const message = hasAdvice ? reason : `${reason}: ${BEGIN_AGAIN}`;
    super("timeout", message, mayHaveBeenExecuted, reason);
  }
}

/**
 * The backups that one client reads. Each has a connection of its own. Its end tells the server that
 * nobody waits for that backup any more.
 */
export class BackupCopies {
  readonly #routes: Routes;
  /** The connection of the last backup, by server. */
  readonly #last = new Map<string, ServerConnection>();

  constructor(routes: Routes) {
    this.#routes = routes;
  }

  /** Begins a backup at the leader, with every write that was acknowledged before. */
  async beginLatest(progress: Progress, options: ReadOptions): Promise<ClusterBackup> {
    const index = await this.#confirmLatest(progress);
    const { server: leader = "" } = progress;
    const backup = await this.begin(leader, progress, options);
    // A server that has restarted since the confirmation may have applied less again.
    if (backup.index >= index) return backup;
    throw new BackupInterrupted(`${this.#routes.servers.describe(leader)} has restarted`);
  }

  /** The confirmation is a read, so it waits for the cursor of a snapshot that is not stable. */
  async #confirmLatest(progress: Progress): Promise<Index> {
    const request = { kind: "backup", text: LATEST, mayRepeat: true } as const;
    for (let before = this.#countPieces(); ;) {
      try {
        return (await new Attempts(this.#routes, request, progress).run()).index;
      } catch (error) {
        if (!(error instanceof ClientError && error.code === "timeout")) throw error;
        const after = this.#countPieces();
        const [earlier, later] = await Promise.all([before, after]);
        if (!later.some((count, at) => count > (earlier[at] ?? count))) throw error;
        before = after;
        progress.deadline = performance.now() + this.#routes.timeoutMilliseconds;
      }
    }
  }

  /** For each server: how many pieces its cursors have given; NaN if it does not say. */
  #countPieces(): Promise<number[]> {
    const { servers, connections, timeoutMilliseconds } = this.#routes;
    const limit = timeoutMilliseconds / LOOKS_PER_LIMIT;
    const statuses = servers.ids.map((id) => connections.ask(id, "status", WITH_PIECES, limit));
    return Promise.all(statuses.map((status) => status.then(readPieces)));
  }

  /** Begins a backup at one server. Its parts are requested as the caller reads them. */
  async begin(
    server: string,
    { deadline }: Progress,
    { signal }: ReadOptions,
  ): Promise<ClusterBackup> {
    const left = Math.max(1, deadline - performance.now());
    const connection = await this.#routes.connections.openOwn(server, left);
    if (!(connection instanceof ServerConnection)) throw this.#describe(server, connection);
    // A backup that is never read would keep its copy of the state on the server.
    this.#last.get(server)?.end(REPLACED, "final");
    this.#last.set(server, connection);

    const giveUp = () => connection.end("the request was aborted");
    if (signal?.aborted === true) giveUp();
    signal?.addEventListener("abort", giveUp);
    const head = await this.#awaitHead(connection, deadline);
    signal?.removeEventListener("abort", giveUp);
    if (head.status !== "executed") {
      connection.end("the backup has failed");
      throw this.#describe(server, head);
    }
    const texts = { [Symbol.asyncIterator]: readOnce(() => this.#readParts(server, connection)) };
    return { ...JSON.parse(head.answer), texts };
  }

  /** The server answers when it has read the whole cursor. Each piece of that starts the time again. */
  async #awaitHead(connection: ServerConnection, deadline: number): Promise<Answer> {
    const { timeoutMilliseconds } = this.#routes;
    const reason = `no answer within ${timeoutMilliseconds} ms, and no piece of a snapshot. If the state machine needs longer for one, raise timeoutMilliseconds (--timeout)`;
    const head = connection.request("backup", BEGIN_BACKUP, MAX_TIMER_MILLISECONDS);
    let timer = setTimeout(() => connection.end(reason), deadline - performance.now());
    for (let before = Number.NaN; ;) {
      const status = await connection.request("status", WITH_PIECES, MAX_TIMER_MILLISECONDS);
      const pieces = readPieces(status);
      if (pieces > before) {
        clearTimeout(timer);
        timer = setTimeout(() => connection.end(reason), timeoutMilliseconds);
      }
      before = pieces;
      const answer = await within(timeoutMilliseconds / LOOKS_PER_LIMIT, head);
      if (answer === null) continue;
      clearTimeout(timer);
      return answer;
    }
  }

  async *#readParts(server: string, connection: ServerConnection): AsyncGenerator<string> {
    try {
      for (;;) {
        const part = await connection.request("backup", "next", this.#routes.timeoutMilliseconds);
        if (part.status !== "executed") throw this.#describe(server, part);
        // An empty part is the end.
        if (part.answer === "") return;
        yield part.answer;
      }
    } finally {
      connection.end("the backup has ended");
    }
  }

  #describe(server: string, fault: Answer | NoConnection): ClientError {
    const reason = "reason" in fault ? fault.reason : fault.status;
    const code = "code" in fault ? fault.code : undefined;
    if (isFinal(code)) return notExecuted("refused", reason);
    const hasAdvice = code === "idleBackup";
    return new BackupInterrupted(`${this.#routes.servers.describe(server)}: ${reason}`, {
      hasAdvice,
    });
  }
}

function readPieces(status: Answer | NoConnection): number {
  return status.status === "executed" ? Number(JSON.parse(status.answer).cursorPieces) : Number.NaN;
}
