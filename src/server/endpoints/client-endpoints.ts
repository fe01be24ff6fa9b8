import type { ServerId } from "../../core/index.ts";
import { silentLog } from "../monitoring/log.ts";
import type { Metric } from "../monitoring/metrics.ts";
import type { RunningServer } from "../running-server.ts";
import { type AnyServerOptions, commandCharactersOf } from "../settings/options.ts";
import { TcpTransport } from "../transport/tcp.ts";
import type { Transport } from "../transport/transport.ts";
import { ClientListener, type ClientListenerCounters } from "./client-listener.ts";
import { DRAIN_MILLISECONDS } from "./drain.ts";
import { HealthApi } from "./health-api.ts";
import { HttpApi } from "./http-api.ts";

/** The listeners for clients: TCP at the server's own address, and HTTP if it is configured. */
export class ClientEndpoints {
  readonly #clients: ClientListener | null;
  readonly #http: HttpApi | null;
  readonly #health: HealthApi | null;

  private constructor(
    clients: ClientListener | null,
    http: HttpApi | null,
    health: HealthApi | null,
  ) {
    this.#health = health;
    this.#clients = clients;
    this.#http = http;
  }

  /** Throws a SettingError if the HTTP API cannot listen. */
  static async open(
    options: AnyServerOptions,
    server: RunningServer & { readonly otherLeader: ServerId | null },
    transport: Transport,
    metrics: () => readonly Metric[],
  ): Promise<ClientEndpoints> {
    const { id, servers, tls = null, http: addresses = null, log = silentLog } = options;
    const otherLeader = () => server.otherLeader;
    const listen = addresses?.[id];
    const http =
      addresses === null || listen === undefined
        ? null
        : await HttpApi.open({
            server,
            otherLeader,
            listen,
            tls,
            addresses,
            metrics,
            log,
            maxCommandCharacters: commandCharactersOf(options),
          });
    const health = await openHealth(options, server).catch(async (error) => {
      await http?.close();
      throw error;
    });
    const clients =
      transport instanceof TcpTransport
        ? new ClientListener({ transport, server, otherLeader, addresses: servers, log })
        : null;
    return new ClientEndpoints(clients, http, health);
  }

  /** The address of the HTTP API; null if there is none. */
  get httpAddress(): string | null {
    return this.#http?.address ?? null;
  }

  get healthAddress(): string | null {
    return this.#health?.address ?? null;
  }

  /** Requests that the HTTP API rejected because there were too many clients. */
  get rejectedOverHttp(): number {
    return this.#http?.rejected ?? 0;
  }

  clientCounters(): ClientListenerCounters | null {
    return this.#clients?.counters() ?? null;
  }

  /** For a server that has stopped: gives its clients their last answers, and lets them leave. */
  async drain(): Promise<void> {
    const end = performance.now() + DRAIN_MILLISECONDS;
    await Promise.all([this.#clients?.drain(end), this.#http?.drain(end)]);
  }

  async close(): Promise<void> {
    this.#clients?.close();
    await this.#http?.close();
    await this.#health?.close();
  }
}

async function openHealth(
  { health = null }: AnyServerOptions,
  server: RunningServer,
): Promise<HealthApi | null> {
  return health === null ? null : await HealthApi.open(health, server);
}
