import {
  createServer,
  type IncomingMessage,
  type Server,
  type ServerOptions,
  type ServerResponse,
} from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { Socket } from "node:net";
import type { ServerId } from "../../core/index.ts";
import { isKey, KEY_FORM } from "../../store/index.ts";
import { errorText } from "../../support/unknown.ts";
import { TOO_MANY_CLIENTS } from "../codec/index.ts";
import { type Log, type QuietLog, quietLog, shorten } from "../monitoring/log.ts";
import { METRICS_CONTENT_TYPE, type Metric, metricsText } from "../monitoring/metrics.ts";
import type { Outcome, RunningServer } from "../running-server.ts";
import type { TlsOptions } from "../settings/options.ts";
import {
  addressText,
  assertTlsBeyondLoopback,
  bindTo,
  isLoopback,
  parseAddress,
} from "../transport/address.ts";
import { keepRenewed } from "../transport/renewable-tls.ts";
import { serverTlsOf } from "../transport/tls.ts";
import { bodyBytes, commandTooLong, MAX_COMMAND_CHARACTERS } from "../transport/transport.ts";
import { HOLDS_MOST, MAX_CLIENT_BUFFER_BYTES } from "./client-memory.ts";
import { type KnowsLeader, redirectIfStopping } from "./drain.ts";
import { healthReply } from "./health-api.ts";
import { HANDSHAKE_MILLISECONDS, HttpAdmission, MAX_HTTP_CLIENTS } from "./http-admission.ts";
import { HttpConnections, MAX_UNANSWERED } from "./http-connections.ts";
import { drainHttp } from "./http-drain.ts";
import {
  Bodies,
  DEFAULT_ARRIVING_BYTES,
  errorReply,
  HttpError,
  type Reply,
  uncertainReply,
} from "./http-messages.ts";
import { handoverReply, leaderReply } from "./leader-route.ts";
import { changeReply, membersReply } from "./members-route.ts";
import { operationOf, requestFor, STORE_METHODS, storeReply } from "./store-route.ts";

const REQUEST_MILLISECONDS = 10_000;

/** A client that neither sends nor reads for this long is disconnected, unless it awaits an outcome. */
const IDLE_MILLISECONDS = 30_000;

const HEADERS_MILLISECONDS = 5000;

const KEEP_ALIVE_MILLISECONDS = 5000;

export interface HttpApiOptions extends KnowsLeader {
  readonly server: RunningServer;
  /** `HOST:PORT` to listen on; port 0 takes any that is free. */
  readonly listen: string;
  /** HTTPS for clients with a certificate; null: HTTP, on loopback only. */
  readonly tls: TlsOptions | null;
  /** By id, `HOST:PORT` of the servers' HTTP APIs: where clients are redirected to. */
  readonly addresses: Readonly<Record<ServerId, string>>;
  /** Called for each request to `/metrics`. */
  readonly metrics?: () => readonly Metric[];
  readonly log: Log;
  /** The maximum length of a command, in characters. It also limits the size of a body. */
  readonly maxCommandCharacters?: number;
  /** The limit of the bytes buffered for all incomplete request bodies together. */
  readonly maxArrivingBytes?: number;
  /** The limit of the answers that all clients together have not read. */
  readonly maxBufferBytes?: number;
  /** The most connections of clients. */
  readonly maxClients?: number;
  /** How long a request may take to arrive, and how long it may then take to have an outcome. */
  readonly requestMilliseconds?: number;
}

/**
 * The limit of the headers of an HTTP request. Longer ones get 431.
 * @limit requests
 */
const MAX_HEADER_BYTES = 16 * 1024;

/** What a connection may ask for although there are too many clients. */
const PROBES = ["/live", "/ready", "/leading", "/status", "/metrics"];

const ROUTES =
  "there is /kv/KEY (GET, PUT, DELETE, POST), /members (GET, POST), /leader (GET, POST), /status, /metrics, /live, /ready and /leading";

/**
 * The HTTP API: the key-value store under `/kv/KEY`, `/members`, `/leader`, `/status`, and
 * `/metrics` for Prometheus. Bodies and answers are JSON. A server that is not the leader redirects
 * the client with 307, which keeps the method and the body.
 */
export class HttpApi {
  /** Where it listens, `HOST:PORT`. */
  readonly address: string;
  readonly #server: Server;
  readonly #admission: HttpAdmission;
  readonly #connections: HttpConnections;

  private constructor(
    server: Server,
    admission: HttpAdmission,
    connections: HttpConnections,
    address: string,
  ) {
    this.#connections = connections;
    this.#server = server;
    this.#admission = admission;
    this.address = address;
  }

  /** The number of requests that were rejected because there were too many clients. */
  get rejected(): number {
    return this.#admission.rejected;
  }

  /** Begins to listen. Throws a SettingError for invalid options. */
  static async open(options: HttpApiOptions): Promise<HttpApi> {
    const address = parseAddress(options.listen);
    assertTlsBeyondLoopback(address, options.tls !== null);
    const {
      tls,
      log,
      maxClients = MAX_HTTP_CLIENTS,
      requestMilliseconds = REQUEST_MILLISECONDS,
    } = options;
    const server = createHttpServer(options, (request, response) =>
      requests.handle(request, response),
    );
    const admission = new HttpAdmission(server, { tls, log, maxClients, requestMilliseconds });
    const requests: Requests = new Requests(options, admission);
    server.setTimeout(IDLE_MILLISECONDS);
    server.on("clientError", (error: NodeJS.ErrnoException, socket: Socket) =>
      requests.connections.reject(error, socket),
    );
    const bound = await bindTo(server, address, { hasTls: options.tls !== null });
    return new HttpApi(server, admission, requests.connections, addressText(bound));
  }

  /** See `drainHttp`. */
  drain(end: number): Promise<void> {
    const { clients } = this.#admission;
    return drainHttp({ server: this.#server, connections: this.#connections, clients }, end);
  }

  /** Stops listening and closes all connections. */
  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#admission.close();
    this.#server.closeAllConnections();
    await closed;
  }
}

function createHttpServer(
  { tls, requestMilliseconds = REQUEST_MILLISECONDS }: HttpApiOptions,
  onRequest: (request: IncomingMessage, response: ServerResponse) => void,
): Server {
  const limits: ServerOptions = {
    headersTimeout: Math.min(HEADERS_MILLISECONDS, requestMilliseconds),
    requestTimeout: requestMilliseconds,
    connectionsCheckingInterval: 1000,
    keepAliveTimeout: KEEP_ALIVE_MILLISECONDS,
    maxHeaderSize: MAX_HEADER_BYTES,
    noDelay: true,
  };
  if (tls === null) return createServer(limits, onRequest);
  const server = createTlsServer(
    { ...limits, ...serverTlsOf(tls, HANDSHAKE_MILLISECONDS) },
    onRequest,
  );
  keepRenewed(server, tls);
  return server;
}

class Requests {
  readonly connections: HttpConnections;
  readonly #admission: HttpAdmission;
  readonly #options: HttpApiOptions;
  readonly #log: QuietLog;
  readonly #maxCommandCharacters: number;
  readonly #bodies: Bodies;

  constructor(options: HttpApiOptions, admission: HttpAdmission) {
    this.#options = options;
    this.#admission = admission;
    this.connections = new HttpConnections({
      maxHeaderBytes: MAX_HEADER_BYTES,
      maxBufferBytes: options.maxBufferBytes ?? MAX_CLIENT_BUFFER_BYTES,
      onTooLarge: (socket) => this.#drop(socket, HOLDS_MOST),
    });
    this.#log = quietLog(options.log);
    this.#maxCommandCharacters = options.maxCommandCharacters ?? MAX_COMMAND_CHARACTERS;
    this.#bodies = new Bodies({
      maxBodyBytes: bodyBytes(this.#maxCommandCharacters),
      maxArrivingBytes: options.maxArrivingBytes ?? DEFAULT_ARRIVING_BYTES,
    });
  }

  handle(request: IncomingMessage, response: ServerResponse): void {
    // A client may disconnect at any moment. That is not an error of the server.
    request.on("error", () => {});
    response.on("error", () => {});
    const { socket } = request;
    // Node still delivers requests that arrived before we closed the socket.
    if (socket.destroyed) return;
    const send = this.connections.begin(request, response);
    if (send === null) {
      // Node accepts all requests on a connection, even if the client reads no answers.
      this.#drop(socket, `more than ${MAX_UNANSWERED} requests wait on a connection`);
      return;
    }
    const isClient = this.#admission.isClient(socket);
    if (!isClient) response.shouldKeepAlive = false;
    this.#replyTo(request, isClient).then(send, (error) => send(this.#replyToFault(error)));
  }

  #drop(socket: Socket, fault: string): void {
    const { remoteAddress: remote = "" } = socket;
    this.#log("warn", `a client over HTTP was dropped: ${fault}`, remote, { remote });
    socket.destroy();
  }

  #replyToFault(error: unknown): Reply {
    if (error instanceof HttpError) return error.reply;
    const reason = errorText(error);
    this.#log("error", `a request over HTTP failed: ${shorten(reason)}`, "", {}, "failed");
    return uncertainReply(500, "an internal error of the server");
  }

  async #replyTo(request: IncomingMessage, isClient: boolean): Promise<Reply> {
    this.#requireNoBrowser(request);
    const { path, query } = targetOf(request);
    // `isClient` is false for a connection beyond the limit of clients. It may still ask for a
    // probe.
    if (!isClient && !PROBES.includes(path)) {
      this.#admission.noteRejected(request.socket);
      throw new HttpError(503, `${TOO_MANY_CLIENTS}: send it again`, { "retry-after": "1" });
    }
    if (path === "/status") {
      assertMethod(request, ["GET", "HEAD"]);
      const body = this.#options.server.status();
      return { status: body.hearsMajority === false ? 503 : 200, body };
    }
    if (path === "/metrics") {
      assertMethod(request, ["GET", "HEAD"]);
      const text = metricsText(this.#options.metrics?.() ?? []);
      return { status: 200, headers: { "content-type": METRICS_CONTENT_TYPE }, body: text };
    }
    if (path === "/members") {
      return await this.#clusterReply(request, path, membersReply, changeReply);
    }
    if (path === "/leader") {
      return await this.#clusterReply(request, path, leaderReply, handoverReply);
    }
    const health = healthReply(path, this.#options.server);
    if (health !== null) {
      assertMethod(request, ["GET", "HEAD"]);
      return health;
    }
    const key = keyOf(path, query);
    if (key !== null) {
      assertMethod(request, STORE_METHODS);
      return await this.#storeReply(request, key);
    }
    throw new HttpError(404, `there is nothing at this path: ${ROUTES}`);
  }

  /**
   * A web page must not reach a server on the browser's machine. A direct request has an Origin
   * header. A request through a DNS name that points to loopback has that name as its Host.
   */
  #requireNoBrowser({ headers }: IncomingMessage): void {
    if (headers.origin !== undefined)
      throw new HttpError(403, "requests from web pages are rejected");
    // With TLS the server may have any name, and each client needs a certificate.
    if (this.#options.tls !== null) return;
    // The header without its port, and without the brackets of an IPv6 address.
    const host = /^\[?([^\]]*?)\]?(?::\d+)?$/.exec(headers.host ?? "")?.[1] ?? "";
    if (isLoopback(host)) return;
    throw new HttpError(403, "the Host header must be a loopback address, such as 127.0.0.1");
  }

  /** Serves a resource that every server can show, and only the leader can change. */
  async #clusterReply(
    request: IncomingMessage,
    path: string,
    show: (server: RunningServer) => Reply,
    change: (server: RunningServer, body: string) => Promise<Reply>,
  ): Promise<Reply> {
    assertMethod(request, ["GET", "HEAD", "POST"]);
    const { server } = this.#options;
    if (request.method !== "POST") return show(server);
    const body = await this.#bodies.read(request);
    const { id, knownLeader } = server.status();
    if (knownLeader !== id) return this.#redirect(path, knownLeader);
    return await change(server, body);
  }

  async #storeReply(request: IncomingMessage, key: string): Promise<Reply> {
    const body = await this.#bodies.read(request);
    const operation = operationOf(request.method ?? "GET", key, body);
    const idempotencyKey = idempotencyKeyOf(request);
    const { kind, text } = requestFor(operation, idempotencyKey);
    const max = this.#maxCommandCharacters;
    if (text.length > max) throw new HttpError(413, commandTooLong(max));
    const outcome = await this.#ask(request.socket, kind, text);
    switch (outcome.status) {
      case "executed":
        return storeReply(operation, JSON.parse(outcome.answer));
      case "notLeader":
        return this.#redirect(targetFor(key, targetOf(request).query), outcome.leader);
      case "refused":
        if (outcome.code === "storeIsFull") return errorReply(507, outcome.reason);
        return errorReply(503, outcome.reason, { "retry-after": "1" });
      case "unknown":
        if (operation.type === "get") return errorReply(504, outcome.reason);
        return uncertainReply(504, outcome.reason);
    }
  }

  /** The client has its own time limit. So a leader that is only slow lets it wait. */
  #ask(socket: Socket, kind: "read" | "propose", text: string): Promise<Outcome> {
    const { server, requestMilliseconds = REQUEST_MILLISECONDS } = this.#options;
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        const { role, notReady } = server.status();
        if (role !== "Leader" || notReady !== undefined || socket.destroyed) {
          resolve({ status: "unknown", reason: `no outcome within ${requestMilliseconds} ms` });
          return;
        }
        socket.setTimeout(IDLE_MILLISECONDS);
        timer.refresh();
      }, requestMilliseconds);
      server[kind](text, (known) => {
        clearTimeout(timer);
        resolve(redirectIfStopping(known, this.#options));
      });
    });
  }

  #redirect(target: string, leader: ServerId | null): Reply {
    const { addresses, tls } = this.#options;
    if (leader === null) {
      return errorReply(503, "no leader is known: ask again", { "retry-after": "1" });
    }
    const address = Object.hasOwn(addresses, leader) ? addresses[leader] : undefined;
    if (address === undefined) {
      const fault = `server ${leader} leads, and this server does not know the address of its HTTP API: ask there, or start this server with --http ${leader}=HOST:PORT`;
      return errorReply(503, fault);
    }
    const location = `${tls === null ? "http" : "https"}://${address}${target}`;
    return { status: 307, headers: { location }, body: { leader } };
  }
}

/**
 * The path and query as the client wrote them. `URL` would turn `a\b` into `a/b`, and drop `.` and
 * `..`. The query keeps its `?`.
 */
function targetOf({ url = "/" }: IncomingMessage): {
  readonly path: string;
  readonly query: string;
} {
  const origin = url.startsWith("/") ? "" : originOf(url);
  const [, path = "", query = ""] = /^([^?]*)(.*)$/s.exec(url.slice(origin.length)) ?? [];
  return { path, query };
}

/** A request in the form for proxies contains the whole URL. */
function originOf(url: string): string {
  const [origin = ""] = /^https?:\/\/[^/?]*/i.exec(url) ?? [];
  if (origin !== "" && URL.canParse(origin)) return origin;
  throw new HttpError(400, "the path of the request is invalid");
}

/** The key of `/kv/KEY` or `/kv?key=KEY`; null for another path. */
function keyOf(path: string, query: string): string | null {
  if (path === "/kv") return new URLSearchParams(query).get("key");
  if (!path.startsWith("/kv/")) return null;
  try {
    return decodeURIComponent(path.slice("/kv/".length));
  } catch {
    throw new HttpError(400, "the key is not encoded as in a URL: write % as %25");
  }
}

/** The target of a redirect for a key. Clients would resolve `.` and `..` in a path. */
function targetFor(key: string, query: string): string {
  if (key === "." || key === "..") return `/kv?key=${key}`;
  return `/kv/${encodeURIComponent(key)}${query}`;
}

/** The key that identifies a repeated command; undefined if there is none. */
function idempotencyKeyOf({ headers }: IncomingMessage): string | undefined {
  const { "idempotency-key": given } = headers;
  // The IETF draft has the key in quotes, as a string of RFC 8941.
  const [, quoted] = /^"((?:[^"\\]|\\["\\])+)"$/.exec(String(given)) ?? [];
  const key = quoted?.replaceAll(/\\(.)/g, "$1") ?? given;
  if (key === undefined || (typeof key === "string" && isKey(key))) return key;
  throw new HttpError(400, `Idempotency-Key: ${KEY_FORM} is expected`);
}

function assertMethod({ method = "" }: IncomingMessage, allowed: readonly string[]): void {
  if (allowed.includes(method)) return;
  throw new HttpError(405, `${method} is not allowed here`, { allow: allowed.join(", ") });
}
