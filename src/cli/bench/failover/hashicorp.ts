import { connect, type Socket } from "node:net";
import { setTimeout as wait } from "node:timers/promises";
import type { Cluster } from "../cluster/processes.ts";
import type { WrittenCluster } from "./pause.ts";

/** What a server answers: see test/cli/bench/hashicorp-raft/clients.go. */
const EXECUTED = 0;
const ANSWER_BYTES = 5;

/** How long a client waits until it asks all servers again, and how often it does. */
const AGAIN_MILLISECONDS = 5;
const MOST_TIMES = 10_000;

/** One request at a time to one server. */
class Door {
  readonly #address: string;
  #socket: Socket | null = null;
  #answer: (status: number | null) => void = () => undefined;

  constructor(address: string) {
    this.#address = address;
  }

  /** @returns what it answers; null where it does not */
  ask(command: Buffer): Promise<number | null> {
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
    socket.on("data", (bytes) => {
      read += bytes.length;
      if (read < ANSWER_BYTES) return;
      read = 0;
      this.#answer(bytes.at(-1) ?? null);
    });
    socket.on("error", () => undefined);
    socket.on("close", () => {
      this.#socket = null;
      this.#answer(null);
    });
    return socket;
  }
}

/** A cluster of hashicorp/raft. */
export class HashicorpCluster implements WrittenCluster {
  readonly #doors: readonly Door[];
  #last = 0;

  constructor({ founders }: Cluster) {
    this.#doors = founders.map(({ address }) => new Door(address));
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
    return this.#last;
  }

  async isBack(server: number): Promise<boolean> {
    if ((await this.#doors[server]?.ask(Buffer.alloc(0))) === null) return false;
    // It listens before it has what it missed: a few small entries.
    await wait(500);
    return true;
  }

  close(): void {
    for (const door of this.#doors) door.close();
  }

  async #askLeader(command: Buffer): Promise<void> {
    for (let times = 0; times < MOST_TIMES; times++) {
      for (const _ of this.#doors) {
        if ((await this.#doors[this.#last]?.ask(command)) === EXECUTED) return;
        this.#last = (this.#last + 1) % this.#doors.length;
      }
      await wait(AGAIN_MILLISECONDS);
    }
    throw new Error("the servers of hashicorp/raft have no leader");
  }
}
