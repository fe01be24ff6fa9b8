import type { RejectionCode } from "../codec/client.ts";
import { isFinal, type RequestKind } from "../codec/index.ts";
import { within } from "./abort.ts";
import { ClientError, failure, maybeExecuted, StoreIsFull } from "./client-error.ts";
import type { Executed } from "./client-options.ts";
import type { Connections } from "./connections.ts";
import { type Fault, Faults } from "./faults.ts";
import type { KnownServers } from "./known-servers.ts";
import { pauseBeforeRetry } from "./retry-pause.ts";
import { type Answer, ServerConnection } from "./server-connection.ts";

interface Rejection {
  readonly reason: string;
  readonly code?: RejectionCode;
}

/** What all requests of a client share. */
export interface Routes {
  readonly servers: KnownServers;
  readonly connections: Connections;
  readonly timeoutMilliseconds: number;
  readonly attemptMilliseconds: number;
}

/** The state of a call, which its attempts share with the caller and with its abort. */
export interface Progress {
  /** A time of `performance.now()`. */
  deadline: number;
  /** It was sent, and its outcome is unknown, or not known yet. */
  mayHaveRun: boolean;
  isAborted: boolean;
  /** The server that has answered. */
  server?: string;
}

/** A request for the leader. */
export interface LeaderRequest {
  readonly kind: RequestKind;
  readonly text: string;
  /** Whether it is sent again after an unknown outcome. */
  readonly mayRepeat: boolean;
}

/** No attempt begins with less time left: it would probably end with an unknown outcome. */
const MIN_ATTEMPT_MILLISECONDS = 100;

/** Redirects that are followed without a pause: two servers may each believe the other to lead. */
const QUICK_REDIRECTS = 2;

/**
 * Tries one server after another, until a request has an outcome or its call times out.
 *
 * A slow leader is not a dead one. So an attempt waits for as long as its server shows that it leads:
 * a second copy would only wait in the same queue. If the server is silent, the next attempt begins,
 * and the answer of the first still counts.
 */
export class Attempts {
  readonly #routes: Routes;
  readonly #request: LeaderRequest;
  readonly #progress: Progress;
  readonly #faults = new Faults();
  /**
   * Whether an earlier attempt had an unknown outcome. `Progress.mayHaveRun` also counts the attempt
   * in flight, because an abort does not wait for its answer.
   */
  #mayHaveRun = false;
  #redirects = 0;
  /** Null once the request has its answer. */
  #resolve: ((executed: Executed) => void) | null = null;

  constructor(routes: Routes, request: LeaderRequest, progress: Progress) {
    this.#routes = routes;
    this.#request = request;
    this.#progress = progress;
  }

  /** Rejects with a ClientError. */
  run(): Promise<Executed> {
    return new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#tryServers().catch(reject);
    });
  }

  /** A request that changes nothing may always be sent again. */
  get #isRead(): boolean {
    return this.#request.kind === "read" || this.#request.kind === "backup";
  }

  async #tryServers(): Promise<void> {
    for (let pauses = 0; this.#resolve !== null;) {
      this.#assertMayGoOn();
      const server = this.#routes.servers.preferred;
      const answer = await this.#attempt(server);
      this.#progress.mayHaveRun = this.#mayHaveRun;
      if (answer === null || answer.status === "executed") return;
      if (this.#noteFault(server, answer) === "at once") continue;
      await pauseBeforeRetry(pauses++, this.#progress.deadline - performance.now());
    }
  }

  #assertMayGoOn(): void {
    const { connections, timeoutMilliseconds } = this.#routes;
    const { deadline, isAborted } = this.#progress;
    if (isAborted) throw failure("aborted", "the request was aborted", this.#mayHaveRun);
    if (connections.whyClosed !== null)
      throw new ClientError("closed", connections.whyClosed, this.#mayHaveRun);

    const least = Math.min(MIN_ATTEMPT_MILLISECONDS, timeoutMilliseconds / 4);
    if (deadline - performance.now() >= least) return;
    const cause = `${this.#faults}` || "it waited for earlier requests of this client";
    const reason = `no answer within ${timeoutMilliseconds} ms: ${cause}`;
    throw failure("timeout", reason, this.#mayHaveRun);
  }

  /** Null if an earlier attempt got its answer before this one was sent. */
  async #attempt(server: string): Promise<Answer | Fault | null> {
    const { connections, attemptMilliseconds } = this.#routes;
    const { kind, text } = this.#request;
    const left = () => Math.max(1, this.#progress.deadline - performance.now());
    this.#progress.mayHaveRun = !this.#isRead;
    const connection =
      connections.find(server) ??
      (await connections.open(server, Math.min(left(), attemptMilliseconds)));
    if (!(connection instanceof ServerConnection)) return connection;
    if (this.#resolve === null) return null;

    const answer = connection.request(kind, text, left());
    void answer.then((outcome) => {
      if (outcome.status === "executed") this.#end(server, outcome);
    });
    for (;;) {
      const outcome =
        (await within(attemptMilliseconds / 2, answer)) ??
        (await Promise.race([answer, this.#findCauseToLeave(server, connection)]));
      if (outcome !== null) return outcome;
    }
  }

  #end(server: string, { index, answer }: Pick<Executed, "index" | "answer">): void {
    if (this.#resolve === null) return;
    this.#progress.server = server;
    this.#resolve({ index, answer, wasRepeated: this.#mayHaveRun });
    this.#resolve = null;
  }

  /** For an attempt that is slow. Null if its server is still the best hope for an answer. */
  async #findCauseToLeave(server: string, connection: ServerConnection): Promise<Fault | null> {
    const { connections, attemptMilliseconds } = this.#routes;
    if (this.#resolve === null || this.#progress.isAborted) {
      return { status: "unknown", reason: "nobody waits for the answer" };
    }
    const sign = await connection.probe(attemptMilliseconds / 2);
    if (sign === "leads") return null;

    const mayRepeat = this.#request.mayRepeat || this.#isRead;
    if (sign === "follows") {
      return mayRepeat ? { status: "unknown", reason: "no answer, and it no longer leads" } : null;
    }
    // A server whose thread is busy is silent too. Without a second attempt, only it can answer.
    if (!mayRepeat && !(await connections.isReplaced(server, attemptMilliseconds / 2))) return null;
    return { status: "lost", reason: `no answer within ${attemptMilliseconds} ms` };
  }

  /** Chooses the next server, or throws if no further attempt can help. */
  #noteFault(server: string, fault: Fault): "at once" | "after a pause" {
    const { servers, connections } = this.#routes;
    const description = this.#faults.note(server, servers.describe(server), fault);
    switch (fault.status) {
      case "notLeader": {
        const isFollowed = servers.follow(server, fault);
        if (isFollowed && ++this.#redirects % (QUICK_REDIRECTS + 1) !== 0) return "at once";
        break;
      }
      case "refused":
        this.#throwIfFinal(fault);
        servers.preferOther(server);
        break;
      case "misdirected":
        if (this.#faults.areAllMisdirected(servers.ids))
          throw failure("misdirected", `${this.#faults}`, this.#mayHaveRun);
        connections.avoid(server);
        break;
      case "unreachable":
        connections.avoid(server);
        break;
      case "unknown":
        servers.preferOther(server);
        this.#noteUnknown(fault, description);
        break;
      case "lost":
        connections.avoid(server);
        this.#noteUnknown(fault, description);
    }
    return "after a pause";
  }

  #throwIfFinal({ reason, code }: Rejection): void {
    if (code === "noSessions") throw failure("misdirected", reason, this.#mayHaveRun);
    if (code === "storeIsFull") throw new StoreIsFull(reason, this.#mayHaveRun);
    if (isFinal(code)) throw failure("refused", reason, this.#mayHaveRun);
  }

  #noteUnknown({ reason, code }: Rejection, description: string): void {
    if (isFinal(code)) throw maybeExecuted("refused", reason);
    if (this.#isRead) return;
    this.#mayHaveRun = true;
    this.#progress.mayHaveRun = true;
    if (!this.#request.mayRepeat) throw failure("unknown", description, this.#mayHaveRun);
  }
}
