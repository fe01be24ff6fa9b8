import { connect, type Socket } from "node:net";
import { setTimeout as wait } from "node:timers/promises";
import type { Cluster } from "../cluster/processes.ts";
import type { ClusterWriter } from "./pause.ts";

/** What a server answers: see tools/bench/programs/hashicorp-raft/clients.go. */
const EXECUTED = 0;
const ANSWER_BYTES = 5;

/** How long a client waits before it tries all servers again, and how often it tries. */
const RETRY_MILLISECONDS = 5;
const MAX_RETRIES = 10_000;

/** A connection to one server, for one request at a time. */
class Connection {
  readonly #address: string;
  #socket: Socket | null = null;
  #answer: (status: number | null) => void = () => undefined;

  constructor(address: string) {
    this.#address = address;
  }

  /** @returns the status of the answer, or null if the connection closed */
  ask(command: Buffer): Promise<number | null> {
    // Four bytes for the length of the rest, four for the request's number, and then the command.
    // The number stays 0, because only one request is open.
    const frame = Buffer.alloc(8 + command.length);
    frame.writeUInt32BE(4 + command.length);
    command.copy(frame, 8);
    return new Promise((resolve) => {
      this.#answer = resolve;
      this.#socket ??= this.#connect();
      this.#socket.write(frame);
    });
  }

  close(): void {
    this.#socket?.destroy();
  }

  #connect(): Socket {
    let read = 0;
    const [host, port] = this.#address.split(":");
    const socket = connect(Number(port), host).setNoDelay(true);
    socket.on("data", (bytes: Buffer) => {
      read += bytes.length;
      if (read < ANSWER_BYTES) return;
      read = 0;
      // The status is the last byte of an answer.
      this.#answer(bytes.at(-1) ?? null);
    });
    // "close" follows every error, and ends the open request.
    socket.on("error", () => undefined);
    socket.on("close", () => {
      this.#socket = null;
      this.#answer(null);
    });
    return socket;
  }
}

/** A cluster of hashicorp/raft. */
export class HashicorpCluster implements ClusterWriter {
  readonly #connections: readonly Connection[];
  /** The index of the server to ask first. After `#askLeader` it is that of the leader. */
  #leaderGuess = 0;

  constructor({ founders }: Cluster) {
    this.#connections = founders.map(({ address }) => new Connection(address));
  }

  async put(value: string): Promise<void> {
    const key = "count";
    const length = Buffer.alloc(2);
    length.writeUInt16BE(key.length);
    await this.#askLeader(Buffer.concat([length, Buffer.from(key + value)]));
  }

  /** A request without a command asks whether this is the leader. */
  async leader(): Promise<number> {
    await this.#askLeader(Buffer.alloc(0));
    return this.#leaderGuess;
  }

  async isBack(server: number): Promise<boolean> {
    if ((await this.#connections[server]?.ask(Buffer.alloc(0))) === null) return false;
    // It listens before it has caught up on a few small entries.
    await wait(500);
    return true;
  }

  close(): void {
    for (const connection of this.#connections) connection.close();
  }

  async #askLeader(command: Buffer): Promise<void> {
    for (let times = 0; times < MAX_RETRIES; times++) {
      for (const _ of this.#connections) {
        if ((await this.#connections[this.#leaderGuess]?.ask(command)) === EXECUTED) return;
        this.#leaderGuess = (this.#leaderGuess + 1) % this.#connections.length;
      }
      await wait(RETRY_MILLISECONDS);
    }
    throw new Error("the servers of hashicorp/raft have no leader");
  }
}
