import { mkdirSync } from "node:fs";
import { locateProgram } from "../../../../src/support/programs.ts";

/** One server of a cluster, with its folder and addresses. */
export interface Member {
  readonly id: string;
  readonly folder: string;
  /** `HOST:PORT` for clients. */
  readonly address: string;
  /** A second address: for HTTP in Lockstep, and for Raft in the others. */
  readonly secondAddress: string;
}

/** A program from which a cluster can be started. */
export interface Peer {
  readonly name: string;
  /** Its name for the load generator. */
  readonly load: string;
  readonly program: string;
  /** The arguments of one server, in a cluster that begins with the founders. */
  args(member: Member, founders: readonly Member[]): readonly string[];
}

/** Lockstep's own server. One that is not a founder waits to be added. */
export function lockstepPeer({ isTraced = false, hasHttp = false } = {}): Peer {
  const main = locateProgram("src/cli/main.ts");
  return {
    name: isTraced ? "lockstep, traced" : "lockstep",
    load: "lockstep",
    program: process.execPath,
    args: (member, founders) => [
      main,
      "serve",
      "--founding",
      "--id",
      member.id,
      "--cluster",
      "bench",
      "--folder",
      member.folder,
      ...(founders.includes(member)
        ? founders.map(({ id, address }) => `--server=${id}=${address}`)
        : ["--join", "--listen", member.address]),
      ...(hasHttp ? founders.map(({ id, secondAddress }) => `--http=${id}=${secondAddress}`) : []),
      ...(isTraced ? ["--trace", `${member.folder}.ndjson`] : []),
      "--log-level=warn",
    ],
  };
}

/**
 * hashicorp/raft with raft-wal: see tools/bench/programs/hashicorp-raft.
 *
 * @param electionMilliseconds its election timeout, in place of its default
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
      const servers = founders.map((each) => `${each.id}=${each.secondAddress}`).join(",");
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
    args: ({ id, folder, address, secondAddress }, founders) => {
      const cluster = founders.map((each) => `${each.id}=http://${each.secondAddress}`).join(",");
      const [clients, raft] = [`http://${address}`, `http://${secondAddress}`];
      return [
        "--name",
        id,
        "--data-dir",
        folder,
        "--initial-cluster",
        cluster,
        "--initial-advertise-peer-urls",
        raft,
        "--listen-peer-urls",
        raft,
        "--listen-client-urls",
        clients,
        "--advertise-client-urls",
        clients,
        "--logger",
        "zap",
        "--log-level",
        "error",
      ];
    },
  };
}
