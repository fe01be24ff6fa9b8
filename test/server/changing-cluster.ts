/** A cluster in this process whose servers come and go, over TCP on loopback. */
import { join } from "node:path";
import {
  KeyValueMachine,
  type LogFields,
  type NodeServer,
  type NodeServerOptions,
  StoreClient,
  startServer,
} from "../../src/index.ts";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import { makeTemporaryFolder } from "../temporary.ts";

const CLUSTER = "changing";

export class ChangingCluster {
  readonly folder = makeTemporaryFolder("lockstep-members-");
  readonly running = new Map<string, NodeServer>();
  readonly logged: {
    readonly server: string;
    readonly message: string;
    readonly fields: LogFields;
  }[] = [];
  readonly client: StoreClient;
  readonly #addresses: Readonly<Record<string, string>>;
  readonly #founders: readonly string[];
  readonly #isTraced: boolean;

  private constructor(
    addresses: Readonly<Record<string, string>>,
    founders: number,
    isTraced: boolean,
  ) {
    this.#addresses = addresses;
    this.#founders = Object.keys(addresses).slice(0, founders);
    this.#isTraced = isTraced;
    const servers = founders === 0 ? addresses : this.#foundersAt();
    this.client = new StoreClient({ servers, attemptMilliseconds: 1000 });
  }

  /**
   * @param all the total number of servers; the first `founders` of them begin the cluster
   * @param options for the first start of each founder
   */
  static async start(
    founders: number,
    all: number,
    isTraced = false,
    options: Partial<NodeServerOptions> = {},
  ): Promise<ChangingCluster> {
    const ports = await freePorts(all);
    const addresses = ports.map((port, position) => [`s${position + 1}`, `127.0.0.1:${port}`]);
    const cluster = new ChangingCluster(Object.fromEntries(addresses), founders, isTraced);
    await Promise.all(cluster.#founders.map((id) => cluster.start(id, options)));
    return cluster;
  }

  addressOf(id: string): string {
    return this.#addresses[id] ?? "";
  }

  folderOf(id: string): string {
    return join(this.folder, id);
  }

  /** A server that is not a founder waits to be added. */
  async start(id: string, options: Partial<NodeServerOptions> = {}): Promise<NodeServer> {
    const joins = !this.#founders.includes(id);
    const server = await startServer({
      founding: true,
      id,
      clusterId: CLUSTER,
      servers: joins ? {} : this.#foundersAt(),
      joins,
      listen: this.addressOf(id),
      folder: this.folderOf(id),
      machine: new KeyValueMachine(),
      timing: { heartbeatMs: 40, electionTimeoutMs: 400 },
      log: (_, message, fields = {}) => this.logged.push({ server: id, message, fields }),
      segmentBytes: 16 * 1024,
      limits: { snapshotBytes: 8 * 1024 },
      ...(this.#isTraced ? this.#traceOf(id) : {}),
      ...options,
    });
    this.running.set(id, server);
    return server;
  }

  async stop(id: string): Promise<void> {
    await this.running.get(id)?.stop();
    this.running.delete(id);
  }

  /** Waits for a leader. */
  async leader(): Promise<NodeServer> {
    const { leader } = await this.client.members();
    return this.running.get(leader ?? "") ?? (await this.leader());
  }

  async remove(): Promise<void> {
    this.client.close();
    await Promise.all([...this.running.keys()].map((id) => this.stop(id)));
  }

  #traceOf(id: string): Partial<NodeServerOptions> {
    const later = Object.keys(this.#addresses).filter((each) => !this.#founders.includes(each));
    return {
      traceFile: join(this.folder, "traces", `${id}.ndjson`),
      traceMembers: { first: this.#founders, later },
    };
  }

  #foundersAt(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#founders.map((id) => [id, this.addressOf(id)]));
  }
}
