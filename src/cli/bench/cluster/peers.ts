import { mkdirSync } from "node:fs";
import { builtProgram } from "../../../fuzz/cluster/processes/programs.ts";

/** One server of a cluster, and what it has for itself. */
export interface Member {
  readonly id: string;
  readonly folder: string;
  /** `HOST:PORT` for clients. */
  readonly address: string;
  /** A second one: Lockstep's is for HTTP, that of the others for Raft. */
  readonly second: string;
}

/** A program of which a cluster can be started and driven. */
export interface Peer {
  readonly name: string;
  /** Its name for the load. */
  readonly load: string;
  readonly program: string;
  /** The arguments of one server, in a cluster that begins with the founders. */
  args(own: Member, founders: readonly Member[]): readonly string[];
}

/** Lockstep's own server. One that is not a founder waits to be added. */
export function lockstepPeer({ isTraced = false, hasHttp = false } = {}): Peer {
  const main = builtProgram(import.meta.url, "../../main");
  return {
    name: isTraced ? "lockstep, traced" : "lockstep",
    load: "lockstep",
    program: process.execPath,
    args: (own, founders) => [
      ...[main, "serve", "--id", own.id, "--cluster", "bench", "--folder", own.folder],
      ...(founders.includes(own)
        ? founders.map(({ id, address }) => `--server=${id}=${address}`)
        : ["--join", "--listen", own.address]),
      ...(hasHttp ? founders.map(({ id, second }) => `--http=${id}=${second}`) : []),
      ...(isTraced ? ["--trace", `${own.folder}.ndjson`] : []),
      "--log-level=warn",
    ],
  };
}

/**
 * hashicorp/raft with raft-wal: see test/cli/bench/hashicorp-raft.
 *
 * @param electionMilliseconds its election timeout, where it is not to have its own
 */
export function hashicorpPeer(program: string, electionMilliseconds?: number): Peer {
  const timeout =
    electionMilliseconds === undefined ? [] : ["-election", `${electionMilliseconds}ms`];
  return {
    name: "hashicorp/raft",
    load: "hashicorp",
    program,
    args: ({ id, folder, address }, founders) => {
      mkdirSync(folder, { recursive: true });
      const servers = founders.map((each) => `${each.id}=${each.second}`).join(",");
      return ["-id", id, "-servers", servers, "-clients", address, "-dir", folder, ...timeout];
    },
  };
}

/** The etcd that is installed. */
export function etcdPeer(program: string): Peer {
  return {
    name: "etcd",
    load: "etcd",
    program,
    args: ({ id, folder, address, second }, founders) => {
      const cluster = founders.map((each) => `${each.id}=http://${each.second}`).join(",");
      const [clients, raft] = [`http://${address}`, `http://${second}`];
      return [
        ...["--name", id, "--data-dir", folder, "--initial-cluster", cluster],
        ...["--initial-advertise-peer-urls", raft, "--listen-peer-urls", raft],
        ...["--listen-client-urls", clients, "--advertise-client-urls", clients],
        ...["--logger", "zap", "--log-level", "error"],
      ];
    },
  };
}
