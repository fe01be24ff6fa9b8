import { createServer, type Server } from "node:http";
import type { RunningServer } from "../running-server.ts";
import { addressText, bindTo, parseAddress } from "../transport/address.ts";
import { Descriptors } from "../transport/descriptors.ts";
import { Handshakes } from "../transport/handshakes.ts";
import { errorReply, type Reply, sendReply } from "./http-messages.ts";

/**
 * The most connections to the health address. The oldest one makes room for a new one.
 * @limit connections
 */
const MAX_PROBES = 256;
/**
 * The time limit of a connection to the health address.
 * @limit connections
 */
const PROBE_MILLISECONDS = 5000;

/** The answer to `/live`, `/ready` and `/leading`; null for another path. */
export function healthReply(path: string, server: RunningServer): Reply | null {
  // A server that answers is alive.
  if (path === "/live") return { status: 200, body: { isLive: true } };
  if (path !== "/ready" && path !== "/leading") return null;
  // `hearsMajority` is absent for a server that does not lead, unless it stepped down for lack of one.
  const { role, knownLeader, hearsMajority = true, notReady, otherHistory } = server.status();
  const isReady = knownLeader !== null && hearsMajority && notReady === undefined;
  const isLeading = isReady && role === "Leader";
  const isHealthy = path === "/ready" ? isReady : isLeading;
  const verdict = path === "/ready" ? { isReady } : { isLeading };
  return { status: isHealthy ? 200 : 503, body: { ...verdict, notReady, otherHistory } };
}

/**
 * Serves `/live`, `/ready` and `/leading` at a separate address, for load balancers. They show no
 * data, so they use plain HTTP without a certificate, even on addresses other than loopback.
 */
export class HealthApi {
  readonly address: string;
  readonly #server: Server;

  private constructor(server: Server, address: string) {
    this.#server = server;
    this.address = address;
  }

  /** Throws a SettingError if it cannot listen. */
  static async open(listen: string, running: RunningServer): Promise<HealthApi> {
    const server = createServer({ maxHeaderSize: 4096 }, (request, response) => {
      // A connection serves one probe, so none can keep a descriptor.
      response.shouldKeepAlive = false;
      request.on("error", () => {});
      response.on("error", () => {});
      const [path = ""] = (request.url ?? "").split("?");
      const reply = healthReply(path, running);
      sendReply(response, reply ?? errorReply(404, "there is /live, /ready and /leading"));
    });
    // Each connection counts as a handshake until it closes, which limits their number and their
    // time.
    const probes = new Handshakes({
      most: MAX_PROBES,
      milliseconds: PROBE_MILLISECONDS,
      descriptors: new Descriptors(),
      onEnded: () => {},
    });
    server.on("connection", (socket) => probes.begin(socket));
    // It has no TLS. `hasTls` only lets it listen beyond loopback.
    const bound = await bindTo(server, parseAddress(listen), { hasTls: true });
    return new HealthApi(server, addressText(bound));
  }

  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#server.closeAllConnections();
    await closed;
  }
}
