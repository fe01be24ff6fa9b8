import { setTimeout as wait } from "node:timers/promises";
import { StoreClient } from "../../../../src/server/client/index.ts";
import type { Cluster } from "../cluster/processes.ts";
import type { ClusterWriter } from "./pause.ts";

/** A cluster of Lockstep's own servers. */
export class LockstepCluster implements ClusterWriter {
  readonly #client: StoreClient;
  readonly #names: readonly string[];

  constructor({ servers }: Cluster) {
    this.#names = Object.keys(servers);
    this.#client = new StoreClient({ servers, timeoutMilliseconds: 60_000 });
  }

  async put(value: string): Promise<void> {
    await this.#client.put("count", value);
  }

  async leader(): Promise<number> {
    for (;;) {
      const { leader } = await this.#client.members();
      if (leader !== null) return this.#names.indexOf(leader);
      await wait(10);
    }
  }

  async isBack(server: number): Promise<boolean> {
    const status = await this.#client.status(this.#names[server] ?? "").catch(() => null);
    return (status?.knownLeader ?? null) !== null;
  }

  close(): void {
    this.#client.close();
  }
}
