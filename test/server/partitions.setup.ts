/** What partitions.costly.test.ts and its long cases share. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect } from "vitest";
import { KeyValueMachine, type NodeServer, StoreClient, startServer } from "../../src/index.ts";
import { type Condition, Network } from "../../src/server/cluster/network/network.ts";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { until } from "./cluster.ts";

export class PartedCluster {
  readonly folder = makeTemporaryFolder();
  readonly servers: Record<string, string> = {};
  readonly running: NodeServer[] = [];
  readonly client: StoreClient;
  readonly network: Network;

  private constructor(ports: ReadonlyMap<string, number>, network: Network) {
    for (const [id, port] of ports) this.servers[id] = `127.0.0.1:${port}`;
    this.network = network;
    this.client = new StoreClient({ servers: this.servers, attemptMilliseconds: 1000 });
  }

  /**
   * @param timeouts the servers' election timeouts, in order. With a long one, a busy machine does
   * not cause an election. With a short one, a server soon asks for votes.
   */
  static async start(timeouts: readonly number[]): Promise<PartedCluster> {
    const ports = await freePorts(timeouts.length);
    const byId = new Map(ports.map((port, position) => [`s${position + 1}`, port]));
    const cluster = new PartedCluster(byId, await Network.open(byId));
    await Promise.all([...byId.keys()].map((id, at) => cluster.#start(id, timeouts[at] ?? 0)));
    await cluster.client.put("a", "1");
    return cluster;
  }

  async #start(id: string, electionTimeoutMs: number): Promise<void> {
    const { servers, network, folder } = this;
    const idAt = (address: string) => Object.keys(servers).find((to) => servers[to] === address);
    const server = await startServer({
      founding: true,
      id,
      clusterId: "parted",
      servers,
      folder: join(folder, id),
      machine: new KeyValueMachine(),
      timing: { heartbeatMs: 40, electionTimeoutMs },
      through: (address) => `127.0.0.1:${network.port(id, idAt(address) ?? "")}`,
    });
    this.running.push(server);
    this.running.sort((a, b) => (a.status().id < b.status().id ? -1 : 1));
  }

  /** On a busy machine a transfer can take longer than a leader with a short timeout waits. */
  async letLead(id: string): Promise<void> {
    await until(() => this.client.transferLeadership(id).catch(() => null));
  }

  async remove(): Promise<void> {
    this.client.close();
    this.network.set([]);
    await Promise.all(this.running.map((server) => server.stop()));
    await this.network.close();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

export let cluster: PartedCluster;
afterEach(() => cluster.remove());

/** Makes it the cluster of this test. */
export function useCluster(own: PartedCluster): void {
  cluster = own;
}

export const held = (from: NodeServer, to: NodeServer): Condition => ({
  from: from.status().id,
  to: to.status().id,
  isHeld: true,
  delayMilliseconds: 0,
});

/** How often it has asked the others whether it could win an election. */
const asked = (server: NodeServer) =>
  server.metrics().find(({ name }) => name === "lockstep_pre_votes_total")?.samples[0]?.value ?? 0;

/** These servers time out repeatedly, and the leader still leads the same term. */
export async function expectToLead(
  leader: NodeServer,
  missing: readonly NodeServer[],
): Promise<void> {
  const { currentTerm } = leader.status();
  const before = missing.map(asked);
  const isMissed = () => missing.every((one, at) => asked(one) > (before[at] ?? 0) + 5);
  await until(() => (isMissed() ? true : null));
  expect(missing.map((server) => server.status().knownLeader)).toEqual(missing.map(() => null));
  expect(await cluster.client.put("a", "2")).toBe("1");
  expect(leader.status()).toMatchObject({ role: "Leader", currentTerm, hearsMajority: true });
}
