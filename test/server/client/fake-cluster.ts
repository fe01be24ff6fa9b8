/** Real listeners without Raft behind them: one server is the leader, and all share a store. */

import {
  ClientListener,
  type ClientListenerOptions,
} from "../../../src/server/endpoints/client-listener.ts";
import type { Outcome, RunningServer, ServerStatus } from "../../../src/server/running-server.ts";
import type { TlsOptions } from "../../../src/server/settings/options.ts";
import { KeyValueStore, type StoreOptions } from "../../../src/store/index.ts";
import { type Node, startNode } from "../transport/pair.ts";

/** What a leader does with a command or read. */
export type Behaviour =
  | "answers"
  /** Executes it and loses the answer. */
  | "forgets"
  /** Does not execute it, and reports an unknown outcome. */
  | "loses"
  /** Neither executes nor answers. */
  | "isSilent"
  /** Executes it and answers when the test calls it in `held`. */
  | "isSlow"
  | "rejects";

export class FakeCluster {
  readonly store: KeyValueStore;
  leader: string | null = "s1";
  /** By server: a wrong belief about who leads. */
  readonly beliefs: Record<string, string> = {};
  /** Called for each request to the leader. */
  behaviour: () => Behaviour = () => "answers";
  /** Whether the leader hears a majority. */
  hearsMajority = true;
  notReady: string | null = null;
  lastIndex = 0;
  statusRequests = 0;
  readonly held: (() => void)[] = [];
  readonly requests: Record<string, number> = {};

  constructor(options: StoreOptions = {}) {
    this.store = new KeyValueStore(options);
  }

  server(id: string): RunningServer {
    return {
      propose: (command, done) => this.#take(id, done, () => this.apply(command)),
      read: (query, done) => this.#take(id, done, () => this.read(query)),
      status: () => this.#status(id),
    };
  }

  apply(command: string): string {
    return JSON.stringify(this.store.apply(++this.lastIndex, command));
  }

  read(query: string): string {
    return JSON.stringify(this.store.query(query));
  }

  #take(id: string, done: (outcome: Outcome) => void, execute: () => string): void {
    this.requests[id] = (this.requests[id] ?? 0) + 1;
    if (id !== this.leader) {
      done({ status: "notLeader", leader: this.beliefs[id] ?? this.leader });
      return;
    }
    switch (this.behaviour()) {
      case "answers": {
        const answer = execute();
        setImmediate(() => done({ status: "executed", index: this.lastIndex, answer }));
        return;
      }
      case "forgets":
        execute();
        done({ status: "unknown", reason: "leadership was lost" });
        return;
      case "loses":
        done({ status: "unknown", reason: "leadership was lost" });
        return;
      case "isSilent":
        return;
      case "isSlow":
        this.held.push(() => {
          const answer = execute();
          done({ status: "executed", index: this.lastIndex, answer });
        });
        return;
      case "rejects":
        done({ status: "refused", reason: "too busy" });
    }
  }

  #status(id: string): ServerStatus {
    this.statusRequests++;
    return {
      id,
      clusterId: "test",
      role: id === this.leader ? "Leader" : "Follower",
      currentTerm: 1,
      knownLeader: this.leader,
      lastIndex: this.lastIndex,
      commitIndex: this.lastIndex,
      lastApplied: this.lastIndex,
      snapshotIndex: 0,
      ...(this.notReady === null ? {} : { notReady: this.notReady }),
      ...(id === this.leader ? { hearsMajority: this.hearsMajority } : {}),
    };
  }
}

export interface ClientEndpoints {
  readonly addresses: Readonly<Record<string, string>>;
  readonly nodes: readonly Node[];
  readonly listeners: readonly ClientListener[];
}

/** Listens for clients on each of the servers. */
export async function openListeners(
  cluster: FakeCluster,
  ids: readonly string[],
  options: Partial<ClientListenerOptions> = {},
  tls: TlsOptions | null = null,
): Promise<ClientEndpoints> {
  const addresses: Record<string, string> = {};
  const nodes = await Promise.all(ids.map((id) => startNode({ id, tls })));
  nodes.forEach(({ transport }, at) => {
    addresses[ids[at] ?? ""] = transport.address;
  });
  const listeners = nodes.map(
    ({ transport, log }, at) =>
      new ClientListener({
        transport,
        server: cluster.server(ids[at] ?? ""),
        addresses,
        log,
        ...options,
      }),
  );
  return { addresses, nodes, listeners };
}
