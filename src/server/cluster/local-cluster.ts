import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { locateProgram } from "../../support/programs.ts";
import { Network } from "./network/network.ts";
import { freePorts } from "./network/ports.ts";
import { type ServerConfig, ServerProcess } from "./processes/server-process.ts";

export interface LocalClusterOptions {
  /** The number of first servers. */
  readonly servers: number;
  /** How many servers may join later. If absent, the members do not change. */
  readonly later?: number;
  /** The folder for all files. It is created if necessary. */
  readonly folder: string;
  /** Also links the traces of a run. */
  readonly clusterId: string;
  /** Another program for the servers, such as one with a planted bug. */
  readonly program?: string | undefined;
  /** Called when a server ends unexpectedly. */
  onCrash(reason: string): void;
}

/** A server's first port, and its port after a move. */
type PortPair = readonly [home: number, other: number];

/** A cluster of processes on this machine, connected by a network that can inject faults. */
export class LocalCluster {
  readonly network: Network;
  readonly clusterId: string;
  readonly #options: LocalClusterOptions;
  readonly #ports: ReadonlyMap<string, PortPair>;
  /** All servers that were ever started. */
  readonly #processes = new Map<string, ServerProcess>();
  /** The servers that are members, or are about to join. */
  readonly #members = new Set<string>();
  readonly #moved = new Set<string>();

  private constructor(
    options: LocalClusterOptions,
    network: Network,
    ports: ReadonlyMap<string, PortPair>,
  ) {
    this.network = network;
    this.clusterId = options.clusterId;
    this.#options = options;
    this.#ports = ports;
    for (const name of ["servers", "logs", "traces", "notes"]) {
      mkdirSync(join(options.folder, name), { recursive: true });
    }
  }

  /** Opens the network and starts the first servers. */
  static async start(options: LocalClusterOptions): Promise<LocalCluster> {
    const { servers, later = 0 } = options;
    const found = await freePorts(2 * (servers + later));
    const ports = new Map(
      Array.from({ length: servers + later }, (_, index) => {
        const pair: PortPair = [found[2 * index] ?? 0, found[2 * index + 1] ?? 0];
        return [`s${index + 1}`, pair];
      }),
    );
    const portsAt = (which: 0 | 1) => new Map([...ports].map(([id, pair]) => [id, pair[which]]));
    const network = await Network.open(portsAt(0), later === 0 ? new Map() : portsAt(1));
    const cluster = new LocalCluster(options, network, ports);
    for (const id of cluster.#founders) cluster.#begin(id);
    return cluster;
  }

  /** The current members. */
  get servers(): readonly ServerProcess[] {
    return [...this.#members].flatMap((id) => this.#processes.get(id) ?? []);
  }

  /** The ids of all servers that were ever started. */
  get everybody(): readonly string[] {
    return [...this.#processes.keys()];
  }

  /** The addresses for clients. They bypass the faulty network. */
  get addresses(): Readonly<Record<string, string>> {
    return Object.fromEntries([...this.#members].map((id) => [id, this.addressOf(id)]));
  }

  addressOf(id: string): string {
    return this.#addressAt(id, { hasMoved: this.#moved.has(id) });
  }

  /** Starts a server that waits to be added; null if no more may join. */
  join(): string | null {
    const next = this.#ports.keys().find((id) => !this.#processes.has(id));
    if (next === undefined) return null;
    this.#begin(next);
    return next;
  }

  /** A server was removed. It keeps running for a while, but gets no more faults. */
  leave(id: string): void {
    this.#members.delete(id);
  }

  /** Stops a removed server. */
  end(id: string): void {
    void this.#processes.get(id)?.stop(2000);
  }

  /** Restarts a server at its other address. */
  async move(id: string): Promise<void> {
    if (!this.#moved.delete(id)) this.#moved.add(id);
    this.#configure(id);
    const server = this.#processes.get(id);
    await server?.stop(2000);
    server?.start();
  }

  /** The data folder of a server. */
  diskFolder(id: string): string {
    return join(this.#options.folder, "servers", id);
  }

  traceFile(id: string): string {
    return join(this.#options.folder, "traces", `${id}.ndjson`);
  }

  /** The folder of a server's notes about unflushed data. */
  notesFolder(id: string): string {
    return join(this.#options.folder, "notes", id);
  }

  /** Stops all servers, and kills those that do not stop. */
  async stop(): Promise<void> {
    await Promise.all([...this.#processes.values()].map((server) => server.stop(10_000)));
  }

  /** Kills what still runs, and ends the network. */
  async close(): Promise<void> {
    await Promise.all([...this.#processes.values()].map((server) => server.kill()));
    await this.network.close();
  }

  get #founders(): readonly string[] {
    return [...this.#ports.keys()].slice(0, this.#options.servers);
  }

  #addressAt(id: string, { hasMoved }: { hasMoved: boolean }): string {
    return `127.0.0.1:${this.#ports.get(id)?.[hasMoved ? 1 : 0]}`;
  }

  #begin(id: string): void {
    const { program, folder, onCrash } = this.#options;
    const server = new ServerProcess({
      id,
      program: program ?? locateProgram("src/server/cluster/processes/server-program.ts"),
      configFile: this.#configure(id),
      logFile: join(folder, "logs", `${id}.log`),
      onCrash,
    });
    this.#processes.set(id, server);
    this.#members.add(id);
    server.start();
  }

  /** Writes the configuration of a server, and returns the path of the file. */
  #configure(id: string): string {
    const { folder, clusterId, later = 0 } = this.#options;
    const first = this.#founders;
    const joins = !first.includes(id);
    const others = [...this.#ports.keys()].filter((other) => other !== id);
    const links = (later === 0 ? [false] : [false, true]).flatMap((hasMoved) =>
      others.map((other) => [
        this.#addressAt(other, { hasMoved }),
        `127.0.0.1:${this.network.port(id, other, hasMoved)}`,
      ]),
    );
    const founders = first.map((one) => [one, this.#addressAt(one, { hasMoved: false })]);
    const config: ServerConfig = {
      id,
      clusterId,
      servers: joins ? {} : Object.fromEntries(founders),
      joins,
      links: Object.fromEntries(links),
      listen: this.addressOf(id),
      folder: this.diskFolder(id),
      traceFile: this.traceFile(id),
      notesFolder: this.notesFolder(id),
      ...(later === 0
        ? {}
        : { traceMembers: { first, later: [...this.#ports.keys()].slice(first.length) } }),
    };
    const file = join(folder, "servers", `${id}.json`);
    writeFileSync(file, `${JSON.stringify(config, null, 2)}\n`);
    return file;
  }
}
